package dev.palisade.cli.evacuate;

import com.google.protobuf.ByteString;
import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.bench.Pacer;
import dev.palisade.cli.rig.ClusterSetup;
import dev.palisade.cli.rig.MeasuredSystem;
import dev.palisade.cli.rig.PlainNodes;
import dev.palisade.cli.rig.RigCluster;
import dev.palisade.cli.rig.Times;
import dev.palisade.harness.cluster.NodeView;
import dev.palisade.harness.cluster.Preload;
import dev.palisade.harness.cluster.Preloaded.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Makes the disk of a real leader fail for 30 seconds, again and again. Measures how long the
 * leader stays, and how long the puts of that time take. Not thread-safe.
 */
final class EvacuationTrials {
  private static final long FAULT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** A new leader does not hand over for a minute. */
  private static final long MATURE_NANOS = TimeUnit.SECONDS.toNanos(62);

  private static final long MOST_MINUTES_TO_MATURE = 10;

  private static final int PUTS_PER_SECOND = 20;
  private static final long IDLE_PUT_MILLIS = 100;
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long LAST_ANSWER_SECONDS = 60;
  private static final ByteString KEY = ByteString.copyFromUtf8("trial");

  /** The systems that are compared; the names are those of the command line. */
  enum Store {
    palisade,
    /** Palisade with {@code evacuate-leader=false}. */
    passive,
    etcd;

    ClusterSetup setup() throws IOException {
      return this == etcd
          ? ClusterSetup.etcd()
          : ClusterSetup.palisade(Map.of("evacuate-leader", String.valueOf(this == palisade)))
              .light();
    }

    MeasuredSystem measured() {
      return this == etcd ? MeasuredSystem.etcd : MeasuredSystem.palisade;
    }
  }

  /** How the leader's disk fails; the names are those of the command line. */
  enum Failure {
    stalled,
    slow
  }

  /**
   * What the trials showed.
   *
   * @param replaced the times until another node led
   * @param millis of all puts that began during the faults, with their retries
   */
  record Result(Store system, Failure failure, Times replaced, Histogram millis) {}

  private final MeasuredSystem system;
  private final RigCluster cluster;
  private final PlainNodes client;
  private final Histogram millis = new ConcurrentHistogram(3);
  private long term;
  private long termSinceNanos;

  private EvacuationTrials(MeasuredSystem system, RigCluster cluster, PlainNodes client) {
    this.system = system;
    this.cluster = cluster;
    this.client = client;
  }

  /** Runs the trials in a new cluster that is removed afterwards. */
  static Result run(Store system, Failure failure, int trials, Consumer<String> progress)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    try (RigCluster cluster = system.setup().preloads(Set.of(Preload.DISK)).start();
        PlainNodes client = new PlainNodes(cluster.endpoints(), false)) {
      EvacuationTrials all = new EvacuationTrials(system.measured(), cluster, client);
      Times replaced = new Times();
      for (int trial = 0; trial < trials; trial++) {
        all.awaitLeaderOfAge(system == Store.palisade ? MATURE_NANOS : FAULT_NANOS / 6);
        replaced.add(all.trial(failure == Failure.stalled ? Disk.STALLED : Disk.SLOW));
        progress.accept("%s, %s disk: replaced in %s".formatted(system, failure, replaced));
      }
      return new Result(system, failure, replaced, all.millis);
    }
  }

  /** Also gives the disks work for at least five seconds, so that the nodes know what is usual. */
  private void awaitLeaderOfAge(long nanos) throws InterruptedException {
    cluster.awaitReady();
    long began = System.nanoTime();
    do {
      if (System.nanoTime() - began > TimeUnit.MINUTES.toNanos(MOST_MINUTES_TO_MATURE)) {
        throw new CommandFailed(
            ExitCode.UNDECIDED,
            "undecided: in %d minutes without a fault, no leader stayed for %d s; lower --jobs, or run it again when this machine is less busy"
                .formatted(MOST_MINUTES_TO_MATURE, TimeUnit.NANOSECONDS.toSeconds(nanos)));
      }
      for (int i = 0; i < 10; i++) {
        var unused = put();
        TimeUnit.MILLISECONDS.sleep(IDLE_PUT_MILLIS);
      }
      noteTerm(cluster.term());
    } while (System.nanoTime() - termSinceNanos < nanos
        || System.nanoTime() - began < FAULT_NANOS / 6);
  }

  private void noteTerm(long now) {
    if (now != term) {
      term = now;
      termSinceNanos = System.nanoTime();
    }
  }

  private OptionalLong trial(Disk disk)
      throws InterruptedException, ExecutionException, TimeoutException {
    int leader = cluster.awaitLeader();
    List<CompletableFuture<?>> puts = new ArrayList<>();
    OptionalLong replaced = OptionalLong.empty();
    Runnable heal = system.failDisk(cluster.nodes(), leader, disk);
    Pacer pacer = new Pacer(PUTS_PER_SECOND);
    for (long number = 0; number < pacer.turnsIn(FAULT_NANOS); number++) {
      long due = pacer.awaitTurn(number);
      puts.add(put().thenRun(() -> millis.recordValue((System.nanoTime() - due) / 1_000_000)));
      if (replaced.isEmpty() && puts.size() % 2 == 0 && hasSuccessor(leader)) {
        replaced = OptionalLong.of(pacer.elapsedNanos());
      }
    }
    boolean hasMetFault = system.hasMetDiskFault(cluster.nodes(), leader);
    heal.run();
    if (!hasMetFault) {
      throw new CommandFailed(
          ExitCode.UNDECIDED,
          "undecided: the fault delayed no write or sync of the leader, node %d; check that this system allows LD_PRELOAD"
              .formatted(leader));
    }
    cluster.awaitReady();
    CompletableFuture.allOf(puts.toArray(CompletableFuture<?>[]::new))
        .get(LAST_ANSWER_SECONDS, TimeUnit.SECONDS);
    return replaced;
  }

  /** Asks a healthy node, because the one whose disk hangs may not answer. */
  private boolean hasSuccessor(int leader) {
    NodeView view = cluster.nodes().observe(leader % 3 + 1);
    boolean has = view.leader() != 0 && view.leader() != leader;
    if (has) {
      noteTerm(view.term());
    }
    return has;
  }

  private CompletableFuture<?> put() {
    return client.untilItSucceeds(system.protocol().put(KEY, KEY), PATIENCE_NANOS);
  }
}
