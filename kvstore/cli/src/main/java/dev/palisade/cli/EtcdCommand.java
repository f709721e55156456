package dev.palisade.cli;

import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Version;
import dev.palisade.cli.etcd.DryRun;
import dev.palisade.cli.etcd.EtcdFlag;
import dev.palisade.cli.etcd.EtcdFlags;
import dev.palisade.cli.etcd.GivenFlags;
import dev.palisade.cli.etcd.ReadyLines;
import dev.palisade.cli.etcd.Translation;
import dev.palisade.kv.etcd.cluster.EtcdVersion;
import dev.palisade.kv.server.Bootstrap;
import dev.palisade.kv.server.NodeSupervisor;
import dev.palisade.kv.server.bootstrap.InitialCluster;
import dev.palisade.kv.server.config.ServerConfig;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import sun.misc.Signal;

/** Runs a node in the place of etcd: with its flags, its notices to systemd and its exit codes. */
@Command(
    name = "etcd",
    description = {
      "Run one node with etcd's flags, variables or file.",
      "",
      "PALISADE_ variables give the settings that etcd does not have. --dry-run checks the flags and"
          + " certificates, and prints the settings. --help lists what becomes of each flag."
    })
final class EtcdCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");
  private static final long POLL_MILLIS = 50;

  private final CommandEnvironment environment;
  private List<String> words;

  EtcdCommand(GlobalOptions options, List<String> words) {
    this.words = words;
    environment = options.environment();
  }

  /** Go's syntax differs from picocli's, so the options here only serve completion and manuals. */
  static CommandLine commandLine(GlobalOptions options) {
    EtcdCommand command = new EtcdCommand(options, List.of());
    CommandSpec spec = CommandSpec.forAnnotatedObject(command);
    Stream.of("--dry-run", "--version", "--help")
        .forEach(name -> spec.addOption(OptionSpec.builder(name).build()));
    EtcdFlags.all()
        .filter(flag -> !flag.name().equals("debug")) // Every command has this option.
        .forEach(flag -> spec.addOption(optionOf(flag)));
    spec.preprocessor(
        (left, _, _, _) -> {
          command.words = List.copyOf(left).reversed();
          left.clear();
          return true;
        });
    return new CommandLine(spec);
  }

  private static OptionSpec optionOf(EtcdFlag flag) {
    return OptionSpec.builder(
            flag.spellings().stream().map(name -> "--" + name).toArray(String[]::new))
        .type(flag.isSwitch() ? boolean.class : String.class)
        .paramLabel("VALUE")
        .hidden(EtcdFlags.TRANSLATED.stream().noneMatch(row -> row.flags().contains(flag)))
        .build();
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    GivenFlags given = GivenFlags.read(words, environment.variables(), environment.workingFolder());
    switch (given.action()) {
      case RUN -> run(given);
      case DRY_RUN -> new DryRun(translate(given)).run(environment.out(), environment.err());
      case HELP -> printHelp();
      // Installers look for the first line.
      case VERSION ->
          environment
              .out()
              .printf(
                  "etcd Version: %s%nThis is Palisade %s, which serves the API of that version.%n",
                  EtcdVersion.OF_NODE, Version.text());
    }
    environment.out().flush();
    return ExitCode.OK;
  }

  private Translation translate(GivenFlags given) {
    return new Translation(given, environment.variables(), environment.workingFolder());
  }

  private void run(GivenFlags given) throws IOException, InterruptedException {
    // The bootstrap has nothing to hand over, and goes on after a crash at any point.
    whenAskedToStop(() -> Runtime.getRuntime().halt(ExitCode.OK));
    NodeProcess process = new NodeProcess(environment.variables());
    Translation flags = translate(given);
    Function<Map<String, String>, ServerConfig> settings =
        ids -> flags.config(ids, process.memory());
    process.begin(Bootstrap.provisional(settings), flags.warnings());
    InitialCluster initial = flags.initialCluster();
    LOG.info("Palisade {} starts as etcd's member '{}'", Version.text(), initial.name());
    flags.ignored().forEach(each -> LOG.info("ignoring {}", each));
    StartNotices notices = new StartNotices(process.service()::send);
    notices.begin();
    ServerConfig config =
        Bootstrap.run(
            initial, flags.walFolder(), settings, () -> notices.missesPeers(System.nanoTime()));

    whenAskedToStop(() -> System.exit(ExitCode.OK));
    NodeSupervisor node = process.start(config);
    notices.started(System.nanoTime(), 2 * config.timeouts().electionNanos());
    Thread.ofPlatform().daemon().name("start-notices").start(() -> follow(node, notices, config));
    if (node.await() == NodeSupervisor.End.REMOVED) {
      environment
          .err()
          .printf(
              "palisade: member '%s' was removed from its cluster. %s%n",
              initial.name(), InitialCluster.STEPS_TO_RETURN);
    }
  }

  /** etcd's units would count the JVM's own exit code, 143, as a failure. */
  private static void whenAskedToStop(Runnable exit) {
    Stream.of("TERM", "INT").forEach(name -> Signal.handle(new Signal(name), _ -> exit.run()));
  }

  private void follow(NodeSupervisor node, StartNotices notices, ServerConfig config) {
    try {
      while (!node.servesEtcdClients()) {
        notices.missesPeers(System.nanoTime());
        Thread.sleep(POLL_MILLIS);
      }

      if (LOG.isInfoEnabled()) {
        ReadyLines.of(config.listen().etcdUrls(), Instant.now())
            .forEach(environment.err()::println);
        environment.err().flush();
      }
      notices.serves();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void printHelp() {
    printWrapped("", "Usage: palisade etcd [--dry-run | --version | --help] [FLAG]...");
    Stream.of(CommandSpec.forAnnotatedObject(this).usageMessage().description())
        .forEach(line -> printWrapped("", line));
    printRows("Translated", EtcdFlags.TRANSLATED);
    printRows("Ignored", EtcdFlags.IGNORED);
    printRows("Refused", EtcdFlags.REFUSED);
  }

  private void printRows(String heading, List<EtcdFlags.Row> rows) {
    environment.out().printf("%n%s:%n", heading);
    for (EtcdFlags.Row row : rows) {
      printWrapped(
          "  ",
          row.flags().stream()
              .flatMap(flag -> flag.spellings().stream())
              .collect(
                  Collectors.joining(
                      ", --",
                      "--",
                      row.harmless().isEmpty() ? "" : ", unless it is " + row.harmless())));
      printWrapped("      ", row.plainText());
    }
  }

  private void printWrapped(String indent, String text) {
    int columns = Palisade.helpColumns(environment) - indent.length();
    environment
        .out()
        .println(text.replaceAll("(.{1," + columns + "})(?: |$)", indent + "$1\n").stripTrailing());
  }
}
