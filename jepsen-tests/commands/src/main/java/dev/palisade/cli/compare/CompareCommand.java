package dev.palisade.cli.compare;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.OptionRange;
import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.driver.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures Palisade and other systems alternately. */
@Command(
    name = "compare",
    description = {
      "Measure Palisade and other systems alternately, under the same load on this machine.",
      "",
      "In each round every system starts as three nodes on the loopback address, without data. The"
          + " command writes all keys, warms the system up, and measures puts and then gets at each"
          + " number of operations in flight (a closed loop). Each round also measures what"
          + " fdatasync and gRPC cost by themselves. Results are medians over the rounds. RATIO is"
          + " the throughput of Palisade divided by that of the row's system.",
      "",
      "etcd must be installed. Maven fetches ZooKeeper and RheaKV when this command first needs"
          + " them. If a system cannot run, the command says why and measures the others."
    })
public final class CompareCommand implements Callable<Integer> {
  private static final String PICTURE = "compare.svg";

  private final GlobalOptions options;

  @Option(
      names = "--peers",
      split = ",",
      paramLabel = "SYSTEM,…",
      defaultValue = "etcd,zookeeper,rheakv",
      description =
          "What to compare with: etcd, zookeeper, rheakv; or none (default: ${DEFAULT-VALUE}).")
  private List<String> peers = new ArrayList<>();

  @Option(
      names = "--etcd-api",
      description =
          "Instead of --peers: call Palisade and etcd with one etcd client, on all nodes in turn."
              + " Also measures work like that of Kubernetes: 'update' compares and puts a key, and"
              + " waits for its event and previous value from one of 100 watches; 'list' reads a"
              + " page of 500 keys, with at most 16 in flight.")
  private boolean etcdApi;

  @Option(
      names = "--locks",
      description =
          "Instead of --peers: measure the Java client beside Curator on ZooKeeper. In a 'job', a"
              + " thread takes a lock of its own, writes under it, and releases it. In 'loop', it"
              + " asks for the next lock meanwhile, and in 'queue', all threads want one lock."
              + " 'curator-txn' releases within its write, which Curator's recipe does not."
              + " These systems start once, and take turns of one measurement.")
  private boolean locks;

  @Mixin private RoundOptions run = new RoundOptions();

  @Option(
      names = "--in-flight",
      split = ",",
      paramLabel = "N,…",
      defaultValue = "1,16,64,256",
      description = "Operations in flight (default: ${DEFAULT-VALUE}).")
  private List<Integer> inFlight = new ArrayList<>();

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "10",
      description = "How long each measurement takes (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      defaultValue = "5",
      description =
          "Seconds of each operation before its first measurement (default: ${DEFAULT-VALUE}).")
  private int warmUpSeconds;

  @Option(
      names = "--put-warm-up",
      paramLabel = "S",
      description =
          "The same for puts, which come first and meet a cold JVM (default: as --warm-up).")
  private @Nullable Integer putWarmUpSeconds;

  @Option(
      names = "--skip-unary",
      description = "Save time: measure neither the gRPC echo nor Palisade without its client.")
  private boolean skipUnary;

  @Option(
      names = "--value-bytes",
      paramLabel = "B",
      defaultValue = "128",
      description = "Size of the values, up to 64 KiB (default: ${DEFAULT-VALUE}).")
  private int valueBytes;

  @Option(
      names = "--keys",
      paramLabel = "K",
      defaultValue = "100000",
      description = "Number of keys (default: ${DEFAULT-VALUE}).")
  private int keys;

  /** With the options of all commands. */
  public CompareCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<Peer> chosen = Peer.named(peers);
    inFlight.forEach(each -> OptionRange.check("--in-flight", each, 1, 4_096));
    OptionRange.check("--seconds", seconds, 1, 3_600);
    OptionRange.check("--warm-up", warmUpSeconds, 0, 3_600);
    int putWarmUp = putWarmUpSeconds == null ? warmUpSeconds : putWarmUpSeconds;
    OptionRange.check("--put-warm-up", putWarmUp, 0, 3_600);
    OptionRange.check("--value-bytes", valueBytes, 1, 64 << 10);
    OptionRange.check("--keys", keys, etcdApi ? fewestWatchedKeys() : 1, 10_000_000);
    if (locks && etcdApi) {
      throw new IllegalArgumentException("--locks and --etcd-api are two comparisons; give one");
    }
    run.prepare(options);
    DriverPlan plan =
        new DriverPlan(
            operations(),
            inFlight.stream().distinct().sorted().toList(),
            seconds,
            warmUpSeconds,
            putWarmUp,
            valueBytes,
            keys);
    Rounds all = new Rounds(options, plan, run.rounds());
    Comparison comparison =
        locks ? all.runLocks() : etcdApi ? all.runThroughEtcdApi() : all.run(chosen, !skipUnary);
    show(comparison);
    run.write(
        options,
        "compare",
        CompareMarkdown.of(comparison, PICTURE),
        CompareTable.json(comparison),
        ThroughputPicture.of(comparison));
    comparison.participants().forEach(Participant::failIfPalisadeDid);
    return ExitCode.OK;
  }

  private List<Operation> operations() {
    if (locks) {
      return Operation.OF_LOCKS;
    }
    return etcdApi ? Operation.OF_ETCD_API : List.of(Operation.put, Operation.get);
  }

  /** Each watch needs a key, and so does each update in flight. */
  private int fewestWatchedKeys() {
    return Math.max(SpreadEtcdClient.WATCHES, Collections.max(inFlight));
  }

  private void show(Comparison comparison) {
    if (run.wantsJson(options)) {
      options.environment().out().println(CompareTable.json(comparison));
    } else {
      options.environment().out().print(options.fit(CompareTable.results(comparison)));
      options.environment().out().println();
      options.environment().out().print(CompareTable.syncs(comparison).text());
      String problems = CompareTable.problems(comparison);
      if (!problems.isEmpty()) {
        options.environment().out().print("\n" + problems);
      }
    }
    options.environment().out().flush();
  }
}
