package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.mutant.Mutant;
import dev.palisade.sim.world.Pins;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A majority serves while bad conditions last. Each test runs seeds with which a mutant does not.
 */
class LastingProgressTest {
  @Test
  void aLeaderIsElectedAndStaysOnSlowDisks() {
    assertServedUnlike(
        "leader-gives-way-to-nobody",
        "election-overtakes-syncing-votes",
        "late-votes-do-not-count",
        "stuck-leader-keeps-its-follower");
  }

  @Test
  void aSmallCallIsAnsweredDuringALargeCompaction() {
    assertServedUnlike("compaction-in-one-step", "deletion-always-begins-short");
  }

  @Test
  void aFollowerOfFiveReadsInTimeOverLongLinks() {
    assertServedUnlike("reads-wait-for-a-slow-round");
  }

  @Test
  void aRenewedLeaseLivesBesideLongWorkAndSlowSyncs() {
    assertServedUnlike("renewals-wait-for-long-entries", "renewal-waits-for-the-leaders-sync");
  }

  @Test
  void aDeadHoldersLockPassesOnBesideWideCompares() {
    assertServedUnlike("long-work-extends-every-lease");
  }

  @Test
  void aWatcherThatKeepsUpOutlastsACleanUp() {
    assertServedUnlike("compaction-overtakes-a-watcher");
  }

  @Test
  void aWriteThatFitsIsAcceptedBesideOtherFiles() {
    assertServedUnlike(
        "space-judged-by-share", "one-full-follower-stops-puts", "full-leader-asks-one-voter");
  }

  @Test
  void aNewClientGetsInWhileANodeNeverAnswers() {
    assertServedUnlike("search-waits-for-every-node");
  }

  /** A listener must change nothing, also while time passes within a turn of the applier. */
  @Test
  @Tag("long")
  void aRunWithHeavyCallsRepeats() {
    Scenario scenario = scenarioOf("compaction-overtakes-a-watcher");
    assertThat(Simulation.run(scenario, _ -> {})).isEqualTo(Runs.of(scenario));
  }

  @Test
  void theDefaultProfileHasSuchRuns() {
    assertThat(Runs.of(34, Profile.EVERYTHING).traceHash())
        .isEqualTo(Runs.of(34, Profile.LASTING).traceHash());
  }

  private static void assertServedUnlike(String... mutants) {
    for (String name : mutants) {
      RunReport run = Runs.of(scenarioOf(name));
      Runs.assertClean(run);
      assertThat(run.scenario().profile()).isEqualTo(Profile.LASTING);
      assertThat(run.operationKinds())
          .containsKeys("etcd Put", "etcd LeaseKeepAlive", "etcd Lock", "etcd Watch", "put");
    }
  }

  private static Scenario scenarioOf(String name) {
    Mutant mutant =
        Mutant.all().stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
    return mutant.scenario(mutant.seed(), Pins.NONE);
  }
}
