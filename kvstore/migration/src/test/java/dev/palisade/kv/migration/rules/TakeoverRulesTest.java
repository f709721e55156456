package dev.palisade.kv.migration.rules;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Simulates members that go back and forth between etcd and a takeover, and hear late reports. */
class TakeoverRulesTest {
  @Test
  void theAgreedCopyHasEveryAcknowledgedWrite() {
    int withWrites = 0;
    int withALaggingMember = 0;
    for (int seed = 1; seed <= 2_000; seed++) {
      Cluster cluster = new Cluster(seed);
      cluster.run();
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

    int lastTerm() {
      return log.isEmpty() ? 0 : log.getLast();
    }
  }

  private static final class Cluster {
    final int seed;
    final SplittableRandom random;
    final List<Machine> machines;
    final Map<StateCopy, List<Integer>> copies = new HashMap<>();
    final Set<Machine> haveHeldACopy = new HashSet<>();
    List<Integer> acknowledged = List.of();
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
        for (int i = random.nextInt(12 * machines.size()); i > 0; i--) {
          step(any(), false);
        }
      }
      for (int round = 0; round < 6; round++) {
        machines.forEach(each -> step(each, true));
      }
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
        acknowledged = List.copyOf(leader.log);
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
        fresh.getLogBuilder().setTerm(machine.lastTerm());
        machine.report = fresh.build();
        machine.runsEtcd = false;
      }
    }

    void step(Machine machine, boolean hearsAll) {
      if (!answers(machine) || machine.report.getDecided()) {
        return;
      }
      machines.stream()
          .filter(each -> answers(each) && (hearsAll || random.nextInt(3) > 0))
          .forEach(each -> machine.heard.put(each.report.getLog().getMember(), each.report));
      TakeoverReport.Builder next = machine.report.toBuilder();
      switch (TakeoverRules.next(machine.report, machine.heard.values())) {
        case TakeoverRules.Missing _, TakeoverRules.Wait _ -> {}
        case TakeoverRules.Refuse(var reason) ->
            throw new AssertionError("seed " + seed + ": " + reason);
        case TakeoverRules.Convert() -> {
          next.setCopy(StateCopy.newBuilder().setSource(next.getLog()).setBytes(copies.size()));
          copies.put(next.getCopy(), List.copyOf(machine.log));
        }
        case TakeoverRules.Fetch(var member, var copy) -> {
          Machine donor = machines.get((int) member - 1);
          next.clearCopy();
          if (answers(donor) && donor.report.getCopy().equals(copy)) {
            next.setCopy(copy);
          }
        }
        case TakeoverRules.Bar() -> {
          assertThat(haveHeldACopy).as("seed %d", seed).hasSameSizeAs(machines);
          next.setBarred(true);
        }
        case TakeoverRules.Decide() -> next.setDecided(true);
      }
      machine.report = next.build();
      if (next.hasCopy()) {
        haveHeldACopy.add(machine);
      }
    }

    static boolean answers(Machine machine) {
      return !machine.runsEtcd && machine.report.hasLog();
    }

    Machine any() {
      return machines.get(random.nextInt(machines.size()));
    }
  }
}
