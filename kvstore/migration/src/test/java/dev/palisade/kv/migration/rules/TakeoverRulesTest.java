package dev.palisade.kv.migration.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.etcd.takeover.DataDigest;
import dev.palisade.proto.etcd.takeover.FormerMember;
import dev.palisade.proto.etcd.takeover.LogEnd;
import dev.palisade.proto.etcd.takeover.StateCopy;
import dev.palisade.proto.etcd.takeover.TakeoverReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Simulates members that go back and forth between etcd and a takeover, hear late reports, are
 * killed, fill their disks, or have diverged.
 */
class TakeoverRulesTest {
  @Test
  void theAgreedCopyHasEveryAcknowledgedWrite() {
    int withWrites = 0;
    int withALaggingMember = 0;
    for (int seed = 1; seed <= 2_000; seed++) {
      Cluster cluster = new Cluster(seed);
      cluster.run();
      cluster.requireAgreement();
      withWrites += cluster.acknowledged.isEmpty() ? 0 : 1;
      withALaggingMember +=
          cluster.machines.stream().anyMatch(each -> each.log.size() < cluster.acknowledged.size())
              ? 1
              : 0;
    }
    assertThat(withWrites).isGreaterThan(1_000);
    assertThat(withALaggingMember).isGreaterThan(100);
  }

  @Test
  void nobodyBarsEtcdWhileAMemberHasNoRoom() {
    for (int seed = 1; seed <= 500; seed++) {
      Cluster cluster = new Cluster(seed);
      Machine full = cluster.any();
      full.lacksRoom = true;
      cluster.run();
      assertThat(cluster.machines).as("seed %d", seed).noneMatch(each -> each.report.getBarred());

      full.lacksRoom = false;
      cluster.settle();
      cluster.requireAgreement();
    }
  }

  @Test
  void aDivergedMemberNeverOverwritesAnotherAndOnlyItIsBlamed() {
    int blamed = 0;
    for (int seed = 1; seed <= 2_000; seed++) {
      Cluster cluster = new Cluster(seed);
      Machine odd = cluster.any();
      odd.wrongEntry = 1 + cluster.random.nextInt(4);
      odd.skipsIt = cluster.random.nextBoolean();
      cluster.run();

      String remove = "remove %x'".formatted(cluster.machines.indexOf(odd) + 1);
      assertThat(cluster.refusals)
          .as("seed %d", seed)
          .allMatch(each -> each.contains(remove) || each.contains("no majority"));
      blamed += cluster.refusals.stream().anyMatch(each -> each.contains(remove)) ? 1 : 0;
    }
    assertThat(blamed).isGreaterThan(100);
  }

  @Test
  void leasesAndUsersCountUnlessALaterEntryChangesThem() {
    TakeoverReport.Builder donor = report(2, 9, 1, 2).toBuilder();
    donor.getCopyBuilder().setSource(donor.getLog()).setLastKeylessRequest(5);
    TakeoverReport.Builder own = report(1, 5, 1, 2).toBuilder().setCopy(donor.getCopy());
    own.getOwnBuilder().setUpTo(5).setEntry(5).getDigestBuilder().setKeylessHash("one");
    own.getCopyDigestBuilder().setKeylessHash("another");
    assertThat(TakeoverRules.next(own.build(), List.of(donor.build())).toString())
        .contains("different leases, users or roles");

    own.getOwnBuilder().setEntry(4);
    assertThat(TakeoverRules.next(own.build(), List.of(donor.build())))
        .isEqualTo(new TakeoverRules.Bar());
  }

  @Test
  void theMembersAreThoseOfTheNewestLog() {
    TakeoverReport newest = report(2, 9, 1, 2, 4);

    assertThat(TakeoverRules.next(report(1, 5, 1, 2, 3), List.of(newest)))
        .isEqualTo(new TakeoverRules.Missing(List.of(FormerMember.newBuilder().setId(4).build())));
    assertThat(
            TakeoverRules.next(
                    report(3, 5, 1, 2, 3),
                    List.of(newest, report(1, 5, 1, 2, 3), report(4, 9, 1, 2, 4)))
                .toString())
        .contains("etcd has removed this member");
  }

  @Test
  void aDecisionForOlderDataIsRefused() {
    TakeoverReport.Builder decided = report(2, 5, 1, 2).toBuilder().setDecided(true);
    decided.getCopyBuilder().setSource(decided.getLog());

    assertThat(TakeoverRules.next(report(1, 6, 1, 2), List.of(decided.build())).toString())
        .contains("agreed on older data");
  }

  private static TakeoverReport report(long member, long index, long... members) {
    LogEnd.Builder log = LogEnd.newBuilder().setMember(member).setIndex(index);
    LongStream.of(members).forEach(id -> log.addMembersBuilder().setId(id));
    return TakeoverReport.newBuilder().setLog(log).build();
  }

  private static final class Machine {
    /** The term of each entry. */
    List<Integer> log = new ArrayList<>();

    final Map<Long, TakeoverReport> heard = new TreeMap<>();
    TakeoverReport report = TakeoverReport.getDefaultInstance();
    boolean runsEtcd = true;
    boolean lacksRoom;
    int committed;

    /** The entry that its database lacks, or has with another value; 0 for none. */
    int wrongEntry;

    boolean skipsIt;

    /** The value of each revision. */
    List<String> data(long upTo) {
      return IntStream.rangeClosed(1, (int) upTo)
          .filter(index -> index != wrongEntry || !skipsIt)
          .mapToObj(index -> index == wrongEntry ? "wrong" : index + "@" + log.get(index - 1))
          .toList();
    }

    int lastTerm() {
      return log.isEmpty() ? 0 : log.getLast();
    }
  }

  private static final class Cluster {
    final int seed;
    final SplittableRandom random;
    final List<Machine> machines;
    final Map<StateCopy, List<String>> copies = new HashMap<>();
    final Set<Machine> haveBuilt = new HashSet<>();
    final Set<String> refusals = new HashSet<>();
    List<String> acknowledged = List.of();
    int term;

    Cluster(int seed) {
      this.seed = seed;
      random = new SplittableRandom(seed);
      machines = Stream.generate(Machine::new).limit(1 + seed % 5).toList();
    }

    void run() {
      for (int phase = 0; phase < 3; phase++) {
        machines.forEach(each -> each.runsEtcd = !each.report.getBarred() && random.nextInt(8) > 0);
        for (int i = random.nextInt(12); i > 0; i--) {
          lead(any());
          step(any(), false);
        }
        machines.forEach(this::startTakeover);
        for (int i = random.nextInt(20 * machines.size()); i > 0; i--) {
          step(any(), false);
          if (random.nextInt(30) == 0) {
            restart(any(), random.nextBoolean());
          }
        }
      }
      settle();
    }

    void settle() {
      for (int round = 0; round < 9; round++) {
        machines.forEach(each -> step(each, true));
      }
    }

    /** After a kill, or after a full disk, which also removes the drafts. */
    void restart(Machine machine, boolean hasFailed) {
      TakeoverReport.Builder kept = machine.report.toBuilder().setBuilding(true).clearCopyDigest();
      machine.report =
          (hasFailed && !kept.getBarred() ? kept.clearCopy().clearOwn() : kept).build();
      machine.heard.clear();
    }

    void requireAgreement() {
      assertThat(refusals).as("seed %d", seed).isEmpty();
      StateCopy agreed = machines.getFirst().report.getCopy();
      assertThat(machines)
          .as("seed %d", seed)
          .allMatch(each -> each.report.getDecided() && each.report.getCopy().equals(agreed));
      assertThat(copies.get(agreed).stream().limit(acknowledged.size()).toList())
          .as("seed %d", seed)
          .isEqualTo(acknowledged);
    }

    /** One term of etcd: an election, some writes, and their replication to some of the others. */
    void lead(Machine leader) {
      List<Machine> running = machines.stream().filter(each -> each.runsEtcd).toList();
      long votes =
          running.stream()
              .filter(
                  each ->
                      each.lastTerm() < leader.lastTerm()
                          || (each.lastTerm() == leader.lastTerm()
                              && each.log.size() <= leader.log.size()))
              .count();
      if (!leader.runsEtcd || 2 * votes <= machines.size()) {
        return;
      }
      leader.log.addAll(Collections.nCopies(1 + random.nextInt(5), ++term));
      running.stream()
          .filter(_ -> random.nextBoolean())
          .forEach(each -> each.log = new ArrayList<>(leader.log));
      if (2 * running.stream().filter(each -> each.lastTerm() == term).count() > machines.size()) {
        acknowledged = leader.data(leader.log.size());
        running.stream()
            .filter(each -> each.lastTerm() == term)
            .forEach(each -> each.committed = each.log.size());
      }
    }

    void startTakeover(Machine machine) {
      machine.heard.clear();
      if (machine.runsEtcd || !machine.report.hasLog()) {
        TakeoverReport.Builder fresh =
            report(
                machines.indexOf(machine) + 1L,
                machine.log.size(),
                LongStream.rangeClosed(1, machines.size()).toArray())
                .toBuilder();
        fresh.getLogBuilder().setTerm(machine.lastTerm()).setSampleIndex(machine.committed);
        machine.report = fresh.setBuilding(true).build();
        machine.runsEtcd = false;
      }
    }

    void step(Machine machine, boolean hearsAll) {
      if (!answers(machine)) {
        return;
      }
      machines.stream()
          .filter(each -> answers(each) && (hearsAll || random.nextInt(3) > 0))
          .forEach(each -> machine.heard.put(each.report.getLog().getMember(), each.report));
      TakeoverReport.Builder next = machine.report.toBuilder();
      switch (TakeoverRules.next(machine.report, machine.heard.values())) {
        case TakeoverRules.Missing _, TakeoverRules.Wait _, TakeoverRules.Found _ -> {}
        case TakeoverRules.Refuse(var reason) -> refusals.add(reason);
        case TakeoverRules.Convert() -> {
          next.setCopy(StateCopy.newBuilder().setSource(next.getLog()).setBytes(copies.size()));
          next.setBuilding(true).clearCopyDigest().clearOwn();
          copies.put(next.getCopy(), machine.data(machine.log.size()));
        }
        case TakeoverRules.Digest(var upTo) -> {
          List<String> data = machine.data(upTo);
          next.setBuilding(true).clearCopyDigest();
          next.getOwnBuilder().setUpTo(upTo).setEntry(upTo).setDigest(digest(data, data.size()));
        }
        case TakeoverRules.Build() -> {
          if (machine.lacksRoom) {
            restart(machine, true);
            return;
          }
          haveBuilt.add(machine);
          next.setBuilding(false);
          if (next.hasOwn()) {
            next.setCopyDigest(
                digest(copies.get(next.getCopy()), next.getOwn().getDigest().getRevision()));
          }
        }
        case TakeoverRules.Fetch(var member, var copy) -> {
          Machine donor = machines.get((int) member - 1);
          next.clearCopy().setBuilding(true).clearCopyDigest();
          if (answers(donor) && donor.report.getCopy().equals(copy)) {
            next.setCopy(copy);
          }
        }
        case TakeoverRules.Bar() -> {
          assertThat(haveBuilt).as("seed %d", seed).hasSameSizeAs(machines);
          next.setBarred(true);
        }
        case TakeoverRules.Decide() -> {
          requireNothingOverwritten(copies.get(next.getCopy()));
          next.setDecided(true);
        }
      }
      machine.report = next.build();
    }

    void requireNothingOverwritten(List<String> copy) {
      for (Machine each : machines) {
        List<String> data = each.data(each.committed);
        assertThat(each.wrongEntry > 0 || Collections.indexOfSubList(copy, data) == 0)
            .as("seed %d: %s replaces %s", seed, copy, data)
            .isTrue();
      }
    }

    static DataDigest digest(List<String> data, long revision) {
      return DataDigest.newBuilder()
          .setRevision(data.size())
          .setKeysHash(revision > data.size() ? "" : data.subList(0, (int) revision).toString())
          .build();
    }

    static boolean answers(Machine machine) {
      return !machine.runsEtcd && machine.report.hasLog();
    }

    Machine any() {
      return machines.get(random.nextInt(machines.size()));
    }
  }
}
