package dev.palisade.cli;

import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Version;
import dev.palisade.cli.etcd.EtcdFlag;
import dev.palisade.cli.etcd.EtcdFlags;
import dev.palisade.cli.etcd.GivenFlags;
import dev.palisade.cli.etcd.Translation;
import dev.palisade.kv.etcd.cluster.EtcdVersion;
import dev.palisade.kv.server.Bootstrap;
import dev.palisade.kv.server.NodeSupervisor;
import dev.palisade.kv.server.bootstrap.InitialCluster;
import dev.palisade.kv.server.config.ConfigKey;
import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.kv.server.config.NodeTls;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.memory.ProcessMemory;
import dev.palisade.raft.NodeId;
import dev.palisade.tls.Tls;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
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
  private List<String> words = List.of();

  private EtcdCommand(GlobalOptions options) {
    environment = options.environment();
  }

  /** Go's syntax differs from picocli's, so the options here only serve completion and manuals. */
  static CommandLine commandLine(GlobalOptions options) {
    EtcdCommand command = new EtcdCommand(options);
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
      case RUN -> run(translate(given));
      case DRY_RUN -> check(translate(given));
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

  private void run(Translation flags) throws IOException, InterruptedException {
    // The bootstrap has nothing to hand over, and goes on after a crash at any point.
    whenAskedToStop(() -> Runtime.getRuntime().halt(ExitCode.OK));
    NodeProcess process = new NodeProcess(environment.variables());
    Function<Map<String, String>, ServerConfig> settings =
        ids -> flags.config(ids, process.memory());
    InitialCluster initial = flags.initialCluster();
    process.begin(Bootstrap.provisional(settings), flags.warnings());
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
    Thread.ofPlatform().daemon().name("start-notices").start(() -> follow(node, notices));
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

  private static void follow(NodeSupervisor node, StartNotices notices) {
    try {
      while (!node.servesEtcdClients()) {
        notices.missesPeers(System.nanoTime());
        Thread.sleep(POLL_MILLIS);
      }
      notices.serves();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Touches neither the data folder nor a port, so it can run beside etcd. */
  private void check(Translation flags) throws IOException {
    InitialCluster initial = flags.initialCluster();
    // Certificates are checked against the member's own hosts.
    MemberEndpoints own =
        new MemberEndpoints(new NodeId(1), initial.ownAt(initial.advertisedPeerUrls()));
    ServerConfig config =
        flags.config(
            Map.of(
                ConfigKey.CLUSTER_ID.key(),
                "1",
                ConfigKey.NODE_ID.key(),
                "1",
                ConfigKey.MEMBERS.key(),
                MemberEndpoints.format(List.of(own))),
            ProcessMemory.ofThisJvm());
    List<String> warnings = new ArrayList<>(flags.warnings());
    for (Tls tls : NodeTls.open(config).all()) {
      try (tls) {
        tls.problem(Instant.now()).ifPresent(warnings::add);
      }
    }
    PrintStream out = environment.out();
    out.printf(
        "# member '%s' at %s; with an empty folder it %s %s%n",
        initial.name(),
        String.join(",", initial.advertisedPeerUrls()),
        initial.isExisting() ? "joins" : "founds",
        initial.initialCluster());
    flags.settings().forEach((name, value) -> out.println(name + "=" + value));
    out.flush();
    flags.ignored().forEach(each -> environment.err().println("ignoring " + each));
    Stream.of(warnings, config.warnings(), config.memory().warnings())
        .flatMap(List::stream)
        .forEach(each -> environment.err().println("warning: " + each));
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
