package dev.palisade.cli.chaos;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Version;
import dev.palisade.harness.net.NetKind;
import dev.palisade.harness.run.ChaosOptions;
import dev.palisade.harness.workload.OrdinaryLifeWorkload;
import dev.palisade.harness.workload.Workload;
import dev.palisade.harness.workload.Workloads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of {@code chaos run}. */
final class ChaosFlags {
  private static final Duration STANDARD_DURATION = Duration.ofSeconds(60);
  private static final String STORE = "store";
  private static final int FEWEST_WORKERS = 10;
  private static final int WORKERS_EACH = 3;

  /** The systems that can be tested. */
  enum System {
    palisade,
    etcd,
    palisade_etcd;

    @Override
    public String toString() {
      return name().replace('_', '-');
    }
  }

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of nodes, 1 to 9 (default: ${DEFAULT-VALUE}).")
  private int nodes = 3;

  @Option(
      names = "--workload",
      paramLabel = "NAME,…",
      defaultValue = "register",
      description =
          "What the clients do: names from 'palisade chaos list', or all. Several workloads share"
              + " the cluster and the workers (default: ${DEFAULT-VALUE}).")
  private String workload = "register";

  @Option(
      names = "--nemesis",
      paramLabel = "NAME,…",
      defaultValue = "partition,process",
      description =
          "Which faults to inject: names of faults or of families, all, or none (default:"
              + " ${DEFAULT-VALUE}).")
  private String nemesis = "partition,process";

  @Option(names = "--minutes", paramLabel = "M", description = "Duration in minutes (default: 1).")
  private @Nullable Double minutes;

  @Option(names = "--seconds", paramLabel = "S", description = "Duration in seconds.")
  private @Nullable Double seconds;

  @Option(
      names = "--calm",
      paramLabel = "S",
      defaultValue = "0",
      description =
          "How many seconds clients work before the first fault. Latencies under attack are"
              + " compared with the latencies of this time (default: ${DEFAULT-VALUE}).")
  private double calm;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "Decides the order of operations and faults (default: random).")
  private @Nullable Long seed;

  @Option(
      names = "--net",
      paramLabel = "KIND",
      defaultValue = "proxy",
      converter = NetName.class,
      description =
          "proxy: each connection goes through a TCP proxy. netns: each node has a network"
              + " namespace; needs Linux and root (default: ${DEFAULT-VALUE}).")
  private NetKind net = NetKind.PROXY;

  @Option(
      names = "--system",
      paramLabel = "NAME",
      defaultValue = "palisade",
      description = "System under test: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  private System system = System.palisade;

  @Option(
      names = "--secure",
      description = "Use mutual TLS between the nodes, and for all clients.")
  private boolean secure;

  @Option(
      names = "--backup",
      description = "Keep an encrypted continuous backup, and check that it restores the state.")
  private boolean backup;

  @Option(
      names = "--replace-lost-members",
      description =
          "Run the nodes with names and that setting, so the fault 'replace' only wipes a disk.")
  private boolean replacesLost;

  @Option(
      names = "--check-growth",
      description =
          "Check that the memory, threads and open files of the nodes do not grow. Needs more"
              + " than ten minutes.")
  private boolean checkGrowth;

  @Option(names = "--keep", description = "Keep the data of the nodes even without a violation.")
  private boolean keep;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "300",
      description = "At most this many operations a second (default: ${DEFAULT-VALUE}).")
  private double rate = 300;

  @Option(
      names = "--workers",
      paramLabel = "N",
      description =
          "Number of concurrent clients (default: 10, or 3 for each workload if that is more).")
  private @Nullable Integer workers;

  @Option(
      names = "--lock-names",
      paramLabel = "N",
      description = "For ordinary-life: how many distinct locks are taken (default: 250000).")
  private int lockNames = OrdinaryLifeWorkload.STANDARD.names();

  @Option(
      names = "--short-clients",
      paramLabel = "N",
      description = "For ordinary-life: how many short-lived clients come (default: 1000).")
  private int shortClients = OrdinaryLifeWorkload.STANDARD.visitors();

  @Option(
      names = "--idle-clients",
      paramLabel = "N",
      description = "For ordinary-life: how many idle clients stay, at most 800 (default: 200).")
  private int idleClients = OrdinaryLifeWorkload.STANDARD.idlers();

  @Option(
      names = "--store",
      paramLabel = "FOLDER",
      defaultValue = STORE,
      description = "Where runs are stored (default: ${DEFAULT-VALUE}).")
  private String store = STORE;

  @Option(names = "--json", description = "The same as -o json.")
  private boolean json;

  /**
   * The workloads, with their sizes.
   *
   * @throws IllegalArgumentException if one is unknown, a size is invalid, or an option does not
   *     apply
   */
  List<Workload> workloads() {
    List<Workload> named = new ArrayList<>(Workloads.named(workload));
    if (hasSizes() && !Collections.replaceAll(named, OrdinaryLifeWorkload.STANDARD, sized())) {
      throw new IllegalArgumentException(
          "--lock-names, --short-clients and --idle-clients do not apply to workload "
              + workload
              + "; use them with ordinary-life");
    }
    if (secure) {
      requireOnePalisadeCluster("--secure", named);
    }
    if (backup) {
      requireOnePalisadeCluster("--backup", named);
    }
    if (replacesLost) {
      requireOnePalisadeCluster("--replace-lost-members", named);
    }
    if (checkGrowth) {
      requireOnePalisadeCluster("--check-growth", named);
    }
    return named;
  }

  /** Certificates, archives and heaps are those of one cluster of Palisade. */
  private void requireOnePalisadeCluster(String option, List<Workload> named) {
    if (system == System.etcd) {
      throw new IllegalArgumentException(
          option + " does not apply to --system etcd; use palisade or palisade-etcd");
    }
    if (named.stream().anyMatch(OrdinaryLifeWorkload.class::isInstance)) {
      throw new IllegalArgumentException(
          option + " does not apply to ordinary-life, which restores a new cluster; leave it out");
    }
  }

  private OrdinaryLifeWorkload sized() {
    return new OrdinaryLifeWorkload(lockNames, shortClients, idleClients);
  }

  private boolean hasSizes() {
    return !sized().equals(OrdinaryLifeWorkload.STANDARD);
  }

  System system() {
    return system;
  }

  boolean secure() {
    return secure;
  }

  boolean replacesLost() {
    return replacesLost;
  }

  boolean backup() {
    return backup;
  }

  boolean checkGrowth() {
    return checkGrowth;
  }

  boolean json() {
    return json;
  }

  /**
   * The options of the run.
   *
   * @throws IllegalArgumentException if the options contradict each other
   */
  ChaosOptions options(GlobalOptions global, Duration checkBudget) {
    if (minutes != null && seconds != null) {
      throw new IllegalArgumentException("--minutes and --seconds are both given; give one");
    }
    Duration duration =
        minutes != null
            ? Duration.ofMillis((long) (minutes * 60_000))
            : seconds != null ? Duration.ofMillis((long) (seconds * 1_000)) : STANDARD_DURATION;
    long chosen = seed != null ? seed : ThreadLocalRandom.current().nextLong(1_000_000_000);
    return new ChaosOptions(
        nodes,
        net,
        nemesis,
        duration,
        Duration.ofMillis((long) (calm * 1_000)),
        chosen,
        workers(),
        rate,
        global.environment().path(store),
        keep,
        checkBudget,
        command(duration, chosen),
        Version.text());
  }

  /** With a single client, a workload would have no concurrent operations. */
  private int workers() {
    int asUsual = Math.max(FEWEST_WORKERS, WORKERS_EACH * Workloads.named(workload).size());
    return workers != null ? workers : asUsual;
  }

  /** The command that repeats this run: without options at their default, but with the seed. */
  private String command(Duration duration, long chosen) {
    List<String> words = new ArrayList<>(List.of("palisade", "chaos", "run"));
    words.addAll(List.of("--nodes", Integer.toString(nodes), "--workload", workload));
    words.addAll(List.of("--nemesis", nemesis));
    words.addAll(List.of("--seconds", seconds(duration), "--seed", Long.toString(chosen)));
    words.addAll(List.of("--net", net.word()));
    if (calm > 0) {
      words.addAll(List.of("--calm", seconds(Duration.ofMillis((long) (calm * 1_000)))));
    }
    if (system != System.palisade) {
      words.addAll(List.of("--system", system.toString()));
    }
    if (secure) {
      words.add("--secure");
    }
    if (backup) {
      words.add("--backup");
    }
    if (replacesLost) {
      words.add("--replace-lost-members");
    }
    if (checkGrowth) {
      words.add("--check-growth");
    }
    if (rate != 300) {
      words.addAll(List.of("--rate", Double.toString(rate)));
    }
    if (workers != null) {
      words.addAll(List.of("--workers", Integer.toString(workers)));
    }
    if (hasSizes()) {
      words.addAll(List.of("--lock-names", Integer.toString(lockNames)));
      words.addAll(List.of("--short-clients", Integer.toString(shortClients)));
      words.addAll(List.of("--idle-clients", Integer.toString(idleClients)));
    }
    return String.join(" ", words);
  }

  private static String seconds(Duration duration) {
    return duration.toMillis() % 1_000 == 0
        ? Long.toString(duration.toSeconds())
        : String.format(Locale.ROOT, "%.3f", duration.toMillis() / 1_000.0);
  }

  /** Reads the kind of a network. */
  static final class NetName implements ITypeConverter<NetKind> {
    @Override
    public NetKind convert(String name) {
      return Arrays.stream(NetKind.values())
          .filter(kind -> kind.word().equals(name.toLowerCase(Locale.ROOT)))
          .findFirst()
          .orElseThrow(
              () ->
                  new TypeConversionException(
                      "invalid network '%s'; expected one of %s"
                          .formatted(
                              name,
                              Arrays.stream(NetKind.values())
                                  .map(NetKind::word)
                                  .collect(Collectors.joining(", ")))));
    }
  }
}
