package dev.palisade.cli.compare;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.compare.ZooKeeperContender.Client;
import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.driver.Measurement;
import dev.palisade.cli.rig.PeersModule;
import dev.palisade.cli.rig.TemporaryFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Measures all systems, one after another, in several rounds. */
final class Rounds {
  private final GlobalOptions options;
  private final DriverPlan plan;
  private final int rounds;
  private final Results results = new Results(PalisadeContender.NAME);
  private final SyncProbe syncs = new SyncProbe();
  private final Turns<ComparedSystem> turns;

  Rounds(GlobalOptions options, DriverPlan plan, int rounds) {
    this.options = options;
    this.plan = plan;
    this.rounds = rounds;
    turns = new Turns<>(options, rounds);
  }

  /** Measures Palisade and the peers that can run here. */
  Comparison run(List<Peer> peers, boolean withUnary) throws IOException, InterruptedException {
    if (withUnary) {
      turns.add(new EchoContender());
    }
    turns.add(PalisadeContender.bundled());
    if (withUnary) {
      turns.add(PalisadeContender.unary());
    }
    invite(peers);
    return measure();
  }

  /** Measures Palisade and etcd with one client of etcd's API. */
  Comparison runThroughEtcdApi() throws IOException, InterruptedException {
    EtcdApiContender.addBoth(turns);
    return measure();
  }

  /** Measures the locks of the Java client, and those of Curator on ZooKeeper. */
  Comparison runLocks() throws IOException, InterruptedException {
    turns.add(PalisadeContender.withLocks());
    Optional<PeersModule> module = PeersModule.find();
    PeersModule.whyUnusable(module, options)
        .ifPresentOrElse(
            why -> turns.leaveOut("curator", why),
            () -> {
              turns.add(new ZooKeeperContender(module.orElseThrow(), Client.RECIPE));
              turns.add(new ZooKeeperContender(module.orElseThrow(), Client.RELEASING_WRITE));
            });
    try (ShortTurns warm = new ShortTurns(options, plan)) {
      warm.start(turns.contenders(), rounds);
      return measure(round -> warm.round(round, results));
    }
  }

  private interface Round {
    void run(int number) throws IOException, InterruptedException;
  }

  private Comparison measure() throws IOException, InterruptedException {
    return measure(round -> turns.round(round, this::turn));
  }

  private Comparison measure(Round each) throws IOException, InterruptedException {
    try (TemporaryFolder folder = TemporaryFolder.create()) {
      Machine machine = Machine.here(folder.path());
      for (int round = 1; round <= rounds; round++) {
        options.progress("round " + round + " of " + rounds + ": fdatasync …");
        syncs.measure(folder.path(), probeNanos());
        each.run(round);
      }
      return new Comparison(machine, plan, rounds, turns.participants(), results, syncs);
    }
  }

  /** A tenth of what a measurement takes, at most a second. */
  private long probeNanos() {
    return Math.min(TimeUnit.SECONDS.toNanos(1), TimeUnit.SECONDS.toNanos(plan.seconds()) / 10);
  }

  private void invite(List<Peer> peers) throws IOException, InterruptedException {
    Optional<PeersModule> module = PeersModule.find();
    boolean needsModule = peers.stream().anyMatch(peer -> peer != Peer.etcd);
    Optional<String> noDrivers =
        needsModule ? PeersModule.whyUnusable(module, options) : Optional.empty();
    for (Peer peer : peers) {
      Optional<String> why = peer == Peer.etcd ? EtcdContender.unavailableReason() : noDrivers;
      if (why.isPresent()) {
        turns.leaveOut(peer.name(), why.get());
      } else {
        turns.add(
            switch (peer) {
              case etcd -> new EtcdContender();
              case zookeeper -> new ZooKeeperContender(module.orElseThrow(), Client.OWN);
              case rheakv -> new RheaKvContender(module.orElseThrow());
            });
      }
    }
  }

  private void turn(ComparedSystem contender, TemporaryFolder folder, Consumer<String> progress)
      throws IOException, InterruptedException {
    DriverPlan ownPlan = plan.only(contender.operations());
    List<String> driver = new ArrayList<>(contender.start(folder));
    driver.addAll(ownPlan.words());
    results.add(
        contender.title(),
        DriverRun.run(driver, ownPlan, folder.path(), each -> progress.accept(line(each))));
  }

  private static String line(Measurement measurement) {
    return "%s, %d in flight: %,.0f ops/s, p99 %.2f ms"
        .formatted(
            measurement.operation(),
            measurement.inFlight(),
            measurement.operationsPerSecond(),
            measurement.p99Millis());
  }
}
