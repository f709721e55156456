package dev.palisade.cli.growth;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.bench.ClosedLoop;
import dev.palisade.cli.bench.KeyFill;
import dev.palisade.cli.bench.Load;
import dev.palisade.cli.bench.LoadResult;
import dev.palisade.cli.load.BenchCommand;
import dev.palisade.cli.rig.ClusterSetup;
import dev.palisade.cli.rig.ProcessUse;
import dev.palisade.cli.rig.Puts;
import dev.palisade.cli.rig.Retries;
import dev.palisade.cli.rig.RigCluster;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.OverloadedException;
import dev.palisade.client.PalisadeClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;

/** A temporary cluster, and a client that puts it under load. Not thread-safe. */
final class MeasuredCluster implements AutoCloseable {

  private static final double MIB = 1 << 20;
  private static final Retries FILLING =
      new Retries(OverloadedException.class, Duration.ofMillis(500), 10);

  private final RigCluster cluster;
  private final PalisadeClient client;
  private int writtenKeys;

  private MeasuredCluster(RigCluster cluster) {
    this.cluster = cluster;
    client = connect();
  }

  /**
   * Three nodes with a history of constant length, so that a short run measures the steady state.
   */
  static MeasuredCluster start() throws IOException, InterruptedException {
    return start(3, Map.of("keep-seconds", "0"));
  }

  /** Starts it and waits for a leader. */
  static MeasuredCluster start(int nodes, Map<String, String> settings)
      throws IOException, InterruptedException {
    return new MeasuredCluster(ClusterSetup.palisade(settings).nodes(nodes).start());
  }

  RigCluster rig() {
    return cluster;
  }

  /** A new client, which the caller closes. */
  PalisadeClient connect() {
    return cluster.client(Duration.ofSeconds(10)).build();
  }

  /** The status of each node. */
  List<NodeStatus> statuses() {
    return cluster.endpoints().stream().map(client::status).toList();
  }

  /** Writes those of the keys that it has not written before, in order. */
  void fill(Puts puts) throws InterruptedException, TimeoutException {
    IntFunction<CompletableFuture<?>> put = puts.ofKey(client);
    int first = writtenKeys;
    try {
      KeyFill.run(
          number -> FILLING.call(() -> put.apply(first + number).thenRun(() -> {})),
          puts.keys() - first,
          BenchCommand::reason);
    } catch (IllegalStateException failed) {
      throw new CommandFailed(ExitCode.ERROR, Reasons.of(failed));
    }
    writtenKeys = Math.max(first, puts.keys());
  }

  /** Starts one of these puts with each call. */
  IntFunction<CompletionStage<?>> operation(Puts puts) {
    return puts.operation(client);
  }

  /** Runs the puts without measuring the nodes. */
  LoadResult run(Puts puts, int seconds) throws InterruptedException, TimeoutException {
    return puts.run(client, TimeUnit.SECONDS.toNanos(seconds));
  }

  Point measure(Puts puts, int seconds) throws IOException, InterruptedException, TimeoutException {
    return measure(puts, seconds, operation(puts), Load.Progress.NONE);
  }

  Point measure(
      Puts puts, int seconds, IntFunction<CompletionStage<?>> operation, Load.Progress progress)
      throws IOException, InterruptedException, TimeoutException {
    long termBefore = newest().term();
    List<ProcessUse> before = uses();
    long writtenBefore = ProcessUse.writtenBytesOfAll();
    LoadResult result =
        ClosedLoop.run(
            puts.inFlight(),
            TimeUnit.SECONDS.toNanos(seconds),
            new Load(operation, BenchCommand::reason, progress));
    List<ProcessUse> after = uses();
    double written = ProcessUse.writtenBytesOfAll() - writtenBefore;
    NodeStatus status = newest();
    double done = Math.max(1, result.latencies().getTotalCount());
    double leaderNanos = 0;
    double allNanos = 0;
    long resident = 0;
    for (int i = 0; i < after.size(); i++) {
      long nanos = after.get(i).cpuNanos() - before.get(i).cpuNanos();
      leaderNanos += i + 1 == status.leader() ? nanos : 0;
      allNanos += nanos;
      resident = Math.max(resident, after.get(i).peakResidentBytes());
    }
    return new Point(
        result,
        leaderNanos / 1e3 / done,
        (allNanos - leaderNanos) / (after.size() - 1) / 1e3 / done,
        written / after.size() / done / puts.userBytes(),
        resident / MIB,
        status.term() - termBefore);
  }

  private NodeStatus newest() {
    return statuses().stream().reduce((a, b) -> b.term() > a.term() ? b : a).orElseThrow();
  }

  /** In the order of the nodes' numbers, which begin at 1. */
  private List<ProcessUse> uses() throws IOException {
    List<ProcessUse> uses = new ArrayList<>();
    for (ProcessHandle process : cluster.processes()) {
      uses.add(ProcessUse.of(process.pid()));
    }
    return uses;
  }

  @Override
  public void close() {
    client.close();
    cluster.close();
  }
}
