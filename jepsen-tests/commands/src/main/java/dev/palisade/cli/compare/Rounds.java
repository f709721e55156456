package dev.palisade.cli.compare;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.driver.Measurement;
import dev.palisade.cli.rig.TemporaryFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Measures all systems, one after another, in several rounds. */
final class Rounds {
  private final GlobalOptions options;
  private final DriverPlan plan;
  private final int rounds;
  private final Results results = new Results(PalisadeContender.NAME);
  private final SyncProbe syncs = new SyncProbe();
  private final List<ComparedSystem> contenders = new ArrayList<>();

  /** By their titles, in the order of the report. */
  private final Map<String, Participant> participants = new LinkedHashMap<>();

  Rounds(GlobalOptions options, DriverPlan plan, int rounds) {
    this.options = options;
    this.plan = plan;
    this.rounds = rounds;
  }

  /** Measures Palisade and the peers that can run here. */
  Comparison run(List<Peer> peers, boolean withUnary) throws IOException, InterruptedException {
    if (withUnary) {
      takePart(new EchoContender());
    }
    takePart(PalisadeContender.bundled());
    if (withUnary) {
      takePart(PalisadeContender.unary());
    }
    invite(peers);
    return measure();
  }

  /** Measures Palisade and etcd with one client of etcd's API. */
  Comparison runThroughEtcdApi() throws IOException, InterruptedException {
    takePart(EtcdApiContender.palisade());
    EtcdContender.unavailableReason()
        .ifPresentOrElse(
            why -> participants.put("etcd", Participant.notRun("etcd", why)),
            () -> takePart(EtcdApiContender.etcd()));
    return measure();
  }

  private Comparison measure() throws IOException, InterruptedException {
    try (TemporaryFolder folder = TemporaryFolder.create()) {
      Machine machine = Machine.here(folder.path());
      for (int round = 1; round <= rounds; round++) {
        options.progress("round " + round + " of " + rounds + ": fdatasync …");
        syncs.measure(folder.path(), probeNanos());
        // Each round starts with another system, because the disk is fastest after a pause.
        List<ComparedSystem> order = new ArrayList<>(contenders);
        Collections.rotate(order, 1 - round);
        for (ComparedSystem contender : order) {
          turn(contender, round);
        }
      }
      return new Comparison(
          machine, plan, rounds, List.copyOf(participants.values()), results, syncs);
    }
  }

  /** A tenth of what a measurement takes, at most a second. */
  private long probeNanos() {
    return Math.min(TimeUnit.SECONDS.toNanos(1), TimeUnit.SECONDS.toNanos(plan.seconds()) / 10);
  }

  private void takePart(ComparedSystem contender) {
    contenders.add(contender);
    participants.put(contender.title(), Participant.of(contender));
  }

  private void invite(List<Peer> peers) throws IOException, InterruptedException {
    Optional<PeersModule> module = PeersModule.find();
    boolean needsModule = peers.stream().anyMatch(peer -> peer != Peer.etcd);
    Optional<String> noDrivers = needsModule ? whyNoDrivers(module) : Optional.empty();
    for (Peer peer : peers) {
      Optional<String> why = peer == Peer.etcd ? EtcdContender.unavailableReason() : noDrivers;
      if (why.isPresent()) {
        participants.put(peer.name(), Participant.notRun(peer.name(), why.get()));
      } else {
        takePart(
            switch (peer) {
              case etcd -> new EtcdContender();
              case zookeeper -> new ZooKeeperContender(module.orElseThrow());
              case rheakv -> new RheaKvContender(module.orElseThrow());
            });
      }
    }
  }

  private Optional<String> whyNoDrivers(Optional<PeersModule> module)
      throws IOException, InterruptedException {
    if (module.isEmpty()) {
      return Optional.of(
          "its driver is built from the sources of Palisade, but this command does not run from"
              + " them; run ./scripts/palisade in the repository");
    }
    if (!module.get().needsBuild()) {
      return Optional.empty();
    }
    options.progress("fetching the peers and building their drivers …");
    return module.get().build();
  }

  /**
   * Measures a system once. If it fails, it gets fresh data and a second chance, because on a busy
   * machine a leader may be lost while keys are written. After a second failure it is left out.
   */
  private void turn(ComparedSystem contender, int round) throws IOException, InterruptedException {
    Optional<String> failure = attempt(contender, round);
    if (failure.isPresent()) {
      options.note(contender.title() + " failed and starts again: " + failure.get());
      failure = attempt(contender, round);
    }
    if (failure.isPresent()) {
      String how = "failed twice in round %d of %d: %s".formatted(round, rounds, failure.get());
      options.note(contender.title() + " " + how);
      contenders.remove(contender);
      participants.computeIfPresent(
          contender.title(), (title, participant) -> participant.failed(how));
    }
  }

  /** Returns why it failed, if it did. */
  private Optional<String> attempt(ComparedSystem contender, int round)
      throws IOException, InterruptedException {
    String title = contender.title();
    String prefix = "round " + round + " of " + rounds + ": " + title;
    options.progress(prefix + " …");
    TemporaryFolder folder = TemporaryFolder.create();
    DriverPlan ownPlan = plan.only(contender.operations());
    try {
      List<String> driver = new ArrayList<>(contender.start(folder));
      driver.addAll(ownPlan.words());
      results.add(
          title,
          DriverRun.run(
              driver,
              ownPlan,
              folder.path(),
              measurement -> options.progress(prefix + line(measurement))));
      return Optional.empty();
    } catch (IOException | CommandFailed e) {
      String exitReason = TiedProcesses.exitReason(folder.path());
      return Optional.of(Reasons.of(e) + (exitReason.isEmpty() ? "" : " (" + exitReason + ")"));
    } finally {
      folder.close();
    }
  }

  private static String line(Measurement measurement) {
    return ": %s, %d in flight: %,.0f ops/s, p99 %.2f ms"
        .formatted(
            measurement.operation(),
            measurement.inFlight(),
            measurement.operationsPerSecond(),
            measurement.p99Millis());
  }
}
