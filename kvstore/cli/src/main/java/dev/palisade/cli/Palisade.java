package dev.palisade.cli;

import com.google.common.base.Throwables;
import dev.palisade.cli.audit.AuditCommand;
import dev.palisade.cli.auth.AuthCommand;
import dev.palisade.cli.backup.ConvertCommand;
import dev.palisade.cli.backup.RecoverCommand;
import dev.palisade.cli.backup.SnapshotCommand;
import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.CommandProvider;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.Failures;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.JsonFlag;
import dev.palisade.cli.base.Logging;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.base.Version;
import dev.palisade.cli.certs.CertsCommand;
import dev.palisade.cli.debug.DebugCommand;
import dev.palisade.cli.demo.DemoCommand;
import dev.palisade.cli.hold.ElectCommand;
import dev.palisade.cli.hold.LeaseCommand;
import dev.palisade.cli.hold.LockCommand;
import dev.palisade.cli.inspect.InspectCommand;
import dev.palisade.cli.kv.CompactCommand;
import dev.palisade.cli.kv.DeleteCommand;
import dev.palisade.cli.kv.FenceCommand;
import dev.palisade.cli.kv.FenceOptions;
import dev.palisade.cli.kv.GetCommand;
import dev.palisade.cli.kv.PutCommand;
import dev.palisade.cli.kv.QuotaCommand;
import dev.palisade.cli.kv.RangeCommand;
import dev.palisade.cli.kv.TxnCommand;
import dev.palisade.cli.kv.WatchCommand;
import dev.palisade.cli.load.BenchCommand;
import dev.palisade.cli.members.MemberCommand;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.RawText;
import dev.palisade.cli.output.ResultStream;
import dev.palisade.cli.top.TopCommand;
import dev.palisade.cli.transfer.ExportCommand;
import dev.palisade.cli.transfer.ImportCommand;
import dev.palisade.cli.transfer.RewindCommand;
import dev.palisade.client.FenceToken;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The {@code palisade} command. Runs a subcommand, and turns any failure into an exit code and at
 * most one line on standard error.
 */
@Command(
    name = "palisade",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "A replicated key-value store that enforces fencing tokens.",
      "",
      "Start with 'palisade demo', or 'palisade cluster up' and 'palisade put KEY VALUE'.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 ok, 1 error, 2 usage, 3 not found or compare failed, 4 no quorum,",
      "5 unhealthy, 6 fenced, 7 violation, 8 undecided, 9 removed, 130 interrupted."
    })
public final class Palisade implements Runnable {
  private static final int USUAL_HELP_COLUMNS = 80;

  /** Longer lines are hard to read, however wide the terminal is. */
  private static final int MOST_HELP_COLUMNS = 120;

  /** Alone, each of these needs no subcommand. */
  private static final Set<String> ABOUT_ITSELF = Set.of("--help", "-h", "help", "--version", "-V");

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private final GlobalOptions options;

  private Palisade(GlobalOptions options) {
    this.options = options;
  }

  /** Runs one command and ends the process with its exit code. */
  public static void main(String[] args) {
    Locale.setDefault(Locale.ROOT); // The same output everywhere.
    Logging.silence();
    PrivateFiles.fromNowOn();
    CommandEnvironment environment = CommandEnvironment.ofThisProcess();
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, thrown) ->
            environment
                .err()
                .println(
                    RawText.printable(
                        "palisade: " + thread.getName() + ": " + Reasons.of(thrown))));
    System.exit(run(environment, Arguments::exact, args));
  }

  /** Runs one command and returns its exit code. */
  public static int run(CommandEnvironment environment, String... args) {
    return run(environment, given -> given, args);
  }

  private static int run(
      CommandEnvironment environment, UnaryOperator<String[]> exact, String[] args) {
    GlobalOptions options = new GlobalOptions(environment);
    try {
      String first = args.length == 0 ? "" : args[0];
      if (first.equals("etcd")) {
        return written(options, runAsEtcd(options, exact.apply(args)));
      }
      boolean isAboutItself = args.length == 1 && ABOUT_ITSELF.contains(first);
      CommandLine line = isAboutItself ? overview(options) : commandLine(options, List.of(args));
      return written(options, line.execute(exact.apply(args)));
    } catch (CommandFailed failure) {
      return report(options, failure, JsonFlag.in(args));
    } catch (Error fatal) {
      return failed(options, fatal);
    }
  }

  /** It reads its own flags, and the parser is slow to load. */
  private static int runAsEtcd(GlobalOptions options, String[] args) {
    try {
      return new EtcdCommand(options, List.of(args).subList(1, args.length)).call();
    } catch (IOException | InterruptedException | RuntimeException e) {
      return failed(options, e);
    }
  }

  /** If the result cannot be written, the command fails, even if it succeeded otherwise. */
  private static int written(GlobalOptions options, int exitCode) {
    if (!(options.environment().out() instanceof ResultStream out) || out.failure().isEmpty()) {
      return exitCode;
    }
    IOException why = out.failure().get();
    if (String.valueOf(why.getMessage()).contains("Broken pipe")) {
      // The reader has closed the pipe, as head does.
      return exitCode == ExitCode.OK ? ExitCode.ERROR : exitCode;
    }
    return report(
        options,
        new CommandFailed(
            exitCode == ExitCode.OK ? ExitCode.ERROR : exitCode,
            "cannot write the result to standard output: " + Reasons.of(why)),
        options.wantsJson());
  }

  /** All commands, wired. */
  static CommandLine commandLine(GlobalOptions options) {
    return commandLine(options, List.of());
  }

  /**
   * The command for these words. If they name a subcommand, the others are left out: to describe
   * them all to the parser takes longer than most commands.
   */
  private static CommandLine commandLine(GlobalOptions options, List<String> words) {
    CommandLine root = new CommandLine(new Palisade(options));
    String first = firstAfterOptions(root.getCommandSpec(), words);
    Map<String, Function<GlobalOptions, Object>> all = subcommands();
    if (!all.containsKey(first)) {
      providers().forEach(each -> all.putAll(each.commands()));
    }
    Function<GlobalOptions, Object> only = all.get(first);
    if (only == null) {
      all.forEach((name, command) -> root.addSubcommand(name, withHelp(command.apply(options))));
      root.addSubcommand(withHelp(new CompletionCommand(options)));
      root.addSubcommand(withHelp(new ManualCommand(options)));
      root.addSubcommand(new CommandLine.HelpCommand());
    } else {
      root.addSubcommand(first, withHelp(only.apply(options)));
    }
    return wired(root, options);
  }

  /** The first word that is neither an option of all commands nor the value of one; or empty. */
  private static String firstAfterOptions(CommandSpec root, List<String> words) {
    for (int at = 0; at < words.size(); at++) {
      String word = words.get(at);
      OptionSpec option = root.optionsMap().get(word.split("=", 2)[0]);
      if (option == null || option.usageHelp() || option.versionHelp()) {
        return word;
      }
      at += word.contains("=") ? 0 : option.arity().min();
    }
    return "";
  }

  /** The command with only the summaries of its subcommands. */
  private static CommandLine overview(GlobalOptions options) {
    CommandLine root = new CommandLine(new Palisade(options));
    Set<String> names = new HashSet<>(subcommands().keySet());
    providers().forEach(each -> names.addAll(each.commands().keySet()));
    names.add("completion");
    CommandSummaries.addTo(root, names);
    root.addSubcommand(new CommandLine.HelpCommand());
    return wired(root, options);
  }

  private static CommandLine wired(CommandLine root, GlobalOptions options) {
    CommandEnvironment environment = options.environment();
    root.setOut(new PrintWriter(environment.out(), true, StandardCharsets.UTF_8));
    root.setErr(new PrintWriter(environment.err(), true, StandardCharsets.UTF_8));
    root.setColorScheme(
        CommandLine.Help.defaultColorScheme(environment.isTerminal() ? Ansi.ON : Ansi.OFF));
    root.setParameterExceptionHandler((e, args) -> usage(options, e, args));
    root.setExecutionExceptionHandler((e, line, result) -> failed(options, e));
    root.registerConverter(FenceToken.class, new FenceOptions.TokenText(environment.variables()));
    root.setCaseInsensitiveEnumValuesAllowed(true);
    root.setExpandAtFiles(false); // A key may begin with @; arguments are used unchanged.
    CommandGroup.useInHelpOf(root);
    root.setUsageHelpAutoWidth(false);
    root.setUsageHelpWidth(helpColumns(options.environment()));
    return root;
  }

  /** Gives a command and its subcommands --help and --version, unless they declare their own. */
  private static CommandLine withHelp(Object command) {
    CommandLine line = command instanceof CommandLine wired ? wired : new CommandLine(command);
    CommandSpec own = line.getCommandSpec();
    if (own.findOption("--help") == null) {
      // Not as a mixin: picocli expects that one before the parameters of a method.
      CommandSpec.create().mixinStandardHelpOptions(true).options().forEach(own::addOption);
    }
    line.getSubcommands().values().forEach(Palisade::withHelp);
    return line;
  }

  /** The subcommands of this module, by name. {@link CommandGroup} orders them for the help. */
  private static Map<String, Function<GlobalOptions, Object>> subcommands() {
    Map<String, Function<GlobalOptions, Object>> all = new LinkedHashMap<>();
    all.put("put", PutCommand::new);
    all.put("get", GetCommand::new);
    all.put("del", DeleteCommand::new);
    all.put("range", RangeCommand::new);
    all.put("watch", WatchCommand::new);
    all.put("txn", TxnCommand::new);
    all.put("compact", CompactCommand::new);
    all.put("fence", FenceCommand::new);
    all.put("quota", QuotaCommand::new);
    all.put("lease", LeaseCommand::new);
    all.put("lock", LockCommand::new);
    all.put("elect", ElectCommand::new);
    all.put("server", ServerCommand::commandLine);
    all.put("etcd", EtcdCommand::commandLine);
    all.put("cluster", ClusterCommand::new);
    all.put("member", MemberCommand::new);
    all.put("certs", CertsCommand::new);
    all.put("auth", AuthCommand::new);
    all.put("audit", AuditCommand::new);
    all.put("status", StatusCommand::new);
    all.put("health", HealthCommand::new);
    all.put("explain", ExplainCommand::new);
    all.put("top", TopCommand::commandLine);
    all.put("console", ConsoleCommand::new);
    all.put("debug", DebugCommand::commandLine);
    all.put("snapshot", SnapshotCommand::new);
    all.put("export", ExportCommand::new);
    all.put("import", ImportCommand::new);
    all.put("rewind", RewindCommand::new);
    all.put("recover", RecoverCommand::new);
    all.put("convert", ConvertCommand::new);
    all.put("inspect", InspectCommand::new);
    all.put("demo", Palisade::demo);
    all.put("bench", Palisade::bench);
    return all;
  }

  private static CommandLine demo(GlobalOptions options) {
    CommandLine demo = new CommandLine(new DemoCommand(options));
    providers().forEach(each -> each.demos(options).forEach(demo::addSubcommand));
    return demo;
  }

  private static CommandLine bench(GlobalOptions options) {
    CommandLine bench = new CommandLine(new BenchCommand(options));
    providers().forEach(each -> each.benchmarks(options).forEach(bench::addSubcommand));
    return bench;
  }

  private static ServiceLoader<CommandProvider> providers() {
    return ServiceLoader.load(CommandProvider.class);
  }

  /** The width of the terminal or in COLUMNS, limited to a readable one. */
  static int helpColumns(CommandEnvironment environment) {
    int asked = CommandEnvironment.columnsAskedFor(environment.variables());
    int columns = asked > 0 ? asked : environment.terminalColumns();
    return columns == 0 ? USUAL_HELP_COLUMNS : Math.clamp(columns, 60, MOST_HELP_COLUMNS);
  }

  /** Without a subcommand, reports a usage error. */
  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "name a command");
  }

  private static int usage(GlobalOptions options, ParameterException e, String[] args) {
    boolean wantsJson = JsonFlag.in(args); // The parser may not have reached the option.
    if (e.getCause() instanceof CommandFailed failure) {
      return report(options, failure, wantsJson);
    }
    String message = UsageHints.explain(e, List.of(args));
    return report(options, new CommandFailed(ExitCode.USAGE, message), wantsJson);
  }

  private static int failed(GlobalOptions options, Throwable e) {
    if (options.debug()) {
      options
          .environment()
          .err()
          .print(RawText.printableLines(Throwables.getStackTraceAsString(e)));
    }
    return report(options, Failures.of(e), options.wantsJson());
  }

  private static int report(GlobalOptions options, CommandFailed failure, boolean wantsJson) {
    String message = String.valueOf(failure.getMessage()).strip().replaceAll("\\s*\\R\\s*", " ");
    message = RawText.printable(message);
    options.environment().out().flush();
    if (wantsJson) {
      Json json = Json.object().put("error", message).put("exit_code", failure.exitCode());
      failure.evidence().ifPresent(evidence -> json.put("evidence", evidence));
      options.environment().err().println(json);
    } else {
      options.environment().err().println("palisade: " + message);
    }
    return failure.exitCode();
  }
}
