package dev.palisade.cli.chaos;

import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Op;
import dev.palisade.checker.internal.causal.HistoryStamps;
import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.ParentCommand;
import dev.palisade.cli.detect.DetectCommand;
import dev.palisade.cli.evacuate.EvacuateCommand;
import dev.palisade.cli.local.ServerProgram;
import dev.palisade.cli.storm.StormCommand;
import dev.palisade.harness.client.Target;
import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.internal.etcd.EtcdTarget;
import dev.palisade.harness.internal.etcd.PalisadeEtcdTarget;
import dev.palisade.harness.internal.palisade.PalisadeSystem;
import dev.palisade.harness.internal.palisade.PalisadeTarget;
import dev.palisade.harness.internal.report.ChaosReport;
import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.net.NetException;
import dev.palisade.harness.run.ChaosOptions;
import dev.palisade.harness.run.ChaosRun;
import dev.palisade.harness.run.RunDirectory;
import dev.palisade.harness.run.RunFile;
import dev.palisade.harness.workload.OrdinaryLifeWorkload;
import dev.palisade.harness.workload.Workload;
import dev.palisade.harness.workload.Workloads;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Tests clusters of real processes under faults, and judges what clients saw. */
@Command(
    name = "chaos",
    description = {
      "Test a cluster of real processes: partition, kill, pause and disturb its nodes while clients"
          + " work, and judge what the clients saw.",
      "",
      "Needs no preparation, and leaves only a directory with the history, the verdict and a"
          + " report. As root it can inject more faults; 'palisade chaos list' shows them."
    },
    footer = {
      "",
      "Examples:",
      "  palisade chaos run --seconds 30",
      "  palisade chaos run --workload fenced-register,bank --nemesis partition,kill,pause",
      "  palisade chaos run --nodes 5 --workload all --nemesis all --minutes 30",
      "  palisade chaos conditions --condition calm,round-trip-400ms",
      "  palisade chaos storm --trigger load,leader",
      "  palisade chaos detect --failure slow-disk,lossy-link",
      "  palisade chaos list",
      "",
      "Exit codes of run, check, conditions and storm: 0 verified, 7 violation, 8 undecided."
    })
public final class ChaosCommand extends ParentCommand {
  private static final String DIRECTORY_TEXT =
      "Directory of one run, for example store/register/2026….";
  private static final Duration STANDARD_BUDGET = Duration.ofSeconds(60);

  private final GlobalOptions options;

  private ChaosCommand(GlobalOptions options) {
    this.options = options;
  }

  /** The command with its subcommands. */
  public static CommandLine commandLine(GlobalOptions options) {
    CommandLine command = new CommandLine(new ChaosCommand(options));
    command.addSubcommand(new ConditionsCommand(options));
    command.addSubcommand(new StormCommand(options));
    command.addSubcommand(new DetectCommand(options));
    command.addSubcommand(new EvacuateCommand(options));
    return command;
  }

  @Command(
      name = "run",
      description = {
        "Run the workloads and faults once, and print the verdict.",
        "",
        "Ctrl-C heals the faults, stops the nodes and writes the results so far. --timeout limits"
            + " each search for an order of operations (default here: 60s)."
      })
  int runOnce(@Mixin ChaosFlags flags) throws IOException, InterruptedException {
    List<Workload> workloads = flags.workloads();
    ChaosOptions chosen = flags.options(options, budget());
    ResultsPrinter text;
    try (ChaosRun run = ChaosRun.prepare(target(flags, workloads), workloads, chosen)) {
      if (flags.checkGrowth()) {
        run.enableGrowthCheck();
      }
      JsonFields results;
      if (flags.json() || options.wantsJson()) {
        results = run.run();
      } else {
        try (RunProgress progress = RunProgress.of(options, run)) {
          results = run.run();
        }
      }
      text = text(run.directory(), results);
      show(text, flags.json());
    } catch (ClusterException | NetException e) {
      throw new CommandFailed(ExitCode.ERROR, String.valueOf(e.getMessage()));
    }
    return text.exitCode();
  }

  private static Target target(ChaosFlags flags, List<Workload> workloads) throws IOException {
    return switch (flags.system()) {
      case etcd -> new EtcdTarget();
      case palisade -> new PalisadeTarget(servers(flags, workloads));
      case palisade_etcd -> new PalisadeEtcdTarget(servers(flags, workloads));
    };
  }

  private static PalisadeSystem servers(ChaosFlags flags, List<Workload> workloads)
      throws IOException {
    // Otherwise resident memory rises until garbage has touched every page of the heap.
    List<String> jvm = flags.checkGrowth() ? List.of("-XX:+AlwaysPreTouch", "-Xms256m") : List.of();
    Map<String, String> settings =
        workloads.stream().anyMatch(OrdinaryLifeWorkload.class::isInstance)
            ? Map.of("max-state-bytes", Long.toString(OrdinaryLifeWorkload.STATE_BYTES))
            : Map.of();
    PalisadeSystem servers = servers(jvm, settings);
    if (flags.secure()) {
      servers.enableTls();
    }
    if (flags.backup()) {
      servers.enableBackup();
    }
    if (flags.replacesLost()) {
      servers.replaceLostMembers();
    }
    return servers;
  }

  static PalisadeSystem servers(List<String> jvmOptions, Map<String, String> settings)
      throws IOException {
    List<String> server = ServerProgram.command(jvmOptions);
    server.add("--until-stdin-closes");
    return new PalisadeSystem(
        server, ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE), settings);
  }

  @Command(
      name = "list",
      description = "List workloads and faults, and why some are not available here.")
  void list(@Option(names = "--json", description = "The same as -o json.") boolean json) {
    CommandEnvironment environment = options.environment();
    ChaosList list = ChaosList.here();
    environment.out().print(json || options.wantsJson() ? list.json() + "\n" : list.text());
    environment.out().flush();
  }

  @Command(
      name = "check",
      description = {
        "Judge a run again from its files, and draw its report again.",
        "",
        "--timeout limits each search (default here: 60s); a longer one may decide what was"
            + " undecided."
      })
  int check(
      @Parameters(paramLabel = "DIR", description = DIRECTORY_TEXT) String directory,
      @Option(names = "--json", description = "The same as -o json.") boolean json)
      throws IOException {
    RunDirectory run = RunDirectory.of(options.environment().path(directory));
    List<Workload> workloads = Workloads.named(workloads(run));
    ResultsPrinter text = text(run, ChaosRun.judgeAgain(run.path(), workloads, budget()));
    show(text, json);
    return text.exitCode();
  }

  private static String workloads(RunDirectory run) throws IOException {
    return String.join(",", RunFile.read(run.run()).workloads());
  }

  @Command(
      name = "report",
      description = "Draw the report of a run again from its files, and print its path.")
  void report(@Parameters(paramLabel = "DIR", description = DIRECTORY_TEXT) String directory)
      throws IOException {
    RunDirectory run = RunDirectory.of(options.environment().path(directory));
    Path page = ChaosReport.write(run.path());
    options.environment().out().println(page);
    options.environment().out().flush();
  }

  @Command(
      name = "trace",
      description = {
        "Print the history of a run with the Lamport stamp and the vector clock of each event.",
        "",
        "The vector has one number for each worker. An event happened before another if none of its"
            + " numbers is higher."
      })
  void trace(@Parameters(paramLabel = "DIR", description = DIRECTORY_TEXT) String directory)
      throws IOException {
    RunDirectory run = RunDirectory.of(options.environment().path(directory));
    HistoryStamps stamps = new HistoryStamps(RunFile.read(run.run()).workers());
    History history = HistoryFormat.readUnfinished(run.history());
    PrintStream out = options.environment().out();
    for (int position = 0; position < history.size(); position++) {
      Op op = history.op(position);
      out.printf(
          "%d  process %d %s %s %s %s  %s%n",
          op.index(),
          op.process(),
          op.type().name().toLowerCase(Locale.ROOT),
          op.f(),
          op.key() == null ? "-" : op.key(),
          op.value(),
          stamps.next(op.process(), op.type()));
    }
    out.flush();
  }

  private static ResultsPrinter text(RunDirectory directory, JsonFields results)
      throws IOException {
    return new ResultsPrinter(directory, RunFile.read(directory.run()), results);
  }

  private void show(ResultsPrinter text, boolean json) {
    if (json) {
      options.environment().out().println(text.json());
      options.environment().out().flush();
    } else {
      options.show(text::json, () -> text.text(options.environment().workingFolder()));
    }
  }

  /** The default of --timeout is meant for calls to a store. */
  private Duration budget() {
    boolean given = spec.root().commandLine().getParseResult().hasMatchedOption("--timeout");
    return given ? options.timeout() : STANDARD_BUDGET;
  }
}
