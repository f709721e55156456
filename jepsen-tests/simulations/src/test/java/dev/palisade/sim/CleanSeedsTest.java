package dev.palisade.sim;

import static dev.palisade.sim.Runs.SEEDS;
import static dev.palisade.sim.Runs.assertClean;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.Fault;
import dev.palisade.sim.fault.Plan;
import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.world.Pins;
import dev.palisade.sim.world.ServerSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The unchanged product violates no guarantee, whatever goes wrong. */
class CleanSeedsTest {
  private static final int JOBS = Math.max(1, Runtime.getRuntime().availableProcessors());

  /** A run with many faults may end few operations, and then gives the oracles little to judge. */
  private static final int LEAST_OPERATIONS = 400;

  private static final Pins UNPACED_AND_FIXED =
      Pins.parse("pace-millis=0,max-election-timeout-millis=0,keep-revisions=0,detectors=0");

  @Test
  @Tag("long")
  void nothingBreaksUnderEverything() {
    Runs.assertCleanAndCovered(
        Profile.EVERYTHING,
        SEEDS,
        totals -> {
          Runs.assertDisturbed(Profile.EVERYTHING, totals);
          assertThat(totals.seeds()).isGreaterThanOrEqualTo(SEEDS);
          assertThat(totals.faults()).containsOnlyKeys(Fault.Kind.values());
          assertThat(totals.membershipsChanged()).as("completed changes of members").isPositive();
          assertThat(totals.lossesRepaired()).as("repaired losses").isPositive();
          assertThat(totals.unknown()).as("calls of unknown outcome").isPositive();
          assertThat(totals.operationKinds())
              .containsKeys("unprotect", "delete range", "read as of", "stale read", "transaction")
              .containsKeys("open session", "keep alive", "close session")
              .containsKey("etcd Lock");
        });
  }

  /** The excluded profiles have tests of their own. */
  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {
        "EVERYTHING",
        "FORWARDING",
        "ETCD",
        "ETCD_OPERATIONS",
        "GRAY",
        "LASTING",
        "MEMORY",
        "STARVED",
        "ZONES",
        "ENDURANCE",
        "STORM",
        "ORDINARY_LIFE",
        "APPLICATIONS",
        "SPARES",
        "ROLLBACK",
        "LOST_DISKS"
      })
  void nothingBreaksUnderOneKindOfFault(Profile profile) {
    assertCleanInAFewRuns(profile);
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = {"APPLICATIONS", "SPARES", "ROLLBACK", "LOST_DISKS"})
  void nothingBreaksUnderFaultsThatNeedMoreRuns(Profile profile) {
    assertCleanInAFewRuns(profile);
  }

  private static void assertCleanInAFewRuns(Profile profile) {
    Runs.assertCleanAndCovered(
        profile,
        SEEDS / 20,
        totals -> {
          Runs.assertDisturbed(profile, totals);
          assertThat(totals.operations())
              .isGreaterThan(profile == Profile.FOUNDING ? 0 : LEAST_OPERATIONS);
          switch (profile) {
            case LEASES ->
                assertThat(totals.zombies()).as("holders that wrote too late").isPositive();
            case VIEWS ->
                assertThat(totals.operationKinds())
                    .containsKeys(
                        "compact",
                        "restore",
                        "page of a reload",
                        "view out of touch",
                        "view too large");
            case LOST_PAST ->
                assertThat(totals.leaders()).as("terms").isGreaterThan(3 * totals.seeds());
            case HOLDERS -> assertThat(totals.leaseHours()).as("hours of leases").isPositive();
            case OLD_COPIES -> assertThat(totals.lossesRepaired()).as("repairs").isPositive();
            case MEMBERSHIP, LOST_DISKS ->
                assertThat(totals.membershipsChanged()).as("changes of members").isPositive();
            default -> {}
          }
        });
  }

  /** The first seed has roles and a restore; the next ones have all faults. */
  @Test
  @Tag("long")
  void nothingBreaksWhileClientsStayOnOneNode() throws InterruptedException {
    Campaign campaign = new Campaign(Profile.FORWARDING);
    campaign.run(9, 10 + SEEDS / 20, JOBS, () -> false);
    assertClean(campaign);
    assertThat(campaign.totals().operations()).isPositive();
  }

  /**
   * In this run a follower loses uncommitted entries, and only its own client writes afterwards.
   */
  @Test
  @Tag("long")
  void aRepairedFollowerForwardsInAnIdleCluster() throws InterruptedException {
    Campaign campaign = new Campaign(Profile.FORWARDING, UNPACED_AND_FIXED);
    campaign.run(1_285, 1_286, 1, () -> false);
    assertClean(campaign);
  }

  /** Such a run is long, because a new leader does not hand over for a minute. */
  @Test
  @Tag("long")
  void nothingBreaksWhileNodesFailPartially() {
    assertCleanInLongRuns(Profile.GRAY);
  }

  @ParameterizedTest
  @EnumSource(names = {"STARVED", "ZONES"})
  @Tag("long")
  void aSlowClusterSurvivesFaultsAndIsCalmWithoutThem(Profile profile) {
    assertCleanInLongRuns(profile);
  }

  private static void assertCleanInLongRuns(Profile profile) {
    Runs.assertCleanAndCovered(
        profile, Math.ceilDiv(SEEDS, 100), totals -> Runs.assertDisturbed(profile, totals));
  }

  /** In this run the verdict on a slow disk ends because the disk is idle. */
  @Test
  @Tag("slow")
  void aLeaderDoesNotHandOverToASlowDiskThatIsIdle() {
    Pins pins = Pins.parse("defaults,keep-revisions=0");
    assertClean(Simulation.run(Scenario.of(20_000, Profile.GRAY, pins), null));
  }

  /** In this run a message is retransmitted for longer than a connection waits for a ping. */
  @Test
  @Tag("long")
  void aClientReplacesAConnectionThatIsStuck() throws InterruptedException {
    Campaign campaign = new Campaign(Profile.EVERYTHING, UNPACED_AND_FIXED);
    campaign.run(2_281, 2_282, 1, () -> false);
    assertClean(campaign);
  }

  @Test
  void aClockThatFollowsTheMajorityMayFallBehindItsOwnTimestamps() {
    assertClean(Simulation.run(new Scenario(67, Profile.EVERYTHING, ServerSettings.DEFAULT), null));
  }

  @Test
  @Tag("long")
  void soMayTheClockOfAMachineThatWasSuspended() {
    assertClean(Simulation.run(Scenario.of(770_109_685, Profile.EVERYTHING, Pins.NONE), null));
  }

  @Test
  @Tag("long")
  void aVerdictCountsOnlyWhenABatchGetsAsFarAsIt() {
    assertClean(Simulation.run(Scenario.of(770_102_376, Profile.EVERYTHING, Pins.NONE), null));
  }

  @Test
  void aFetchBeginsAgainIfAFileOfItsSenderEndsEarly() {
    assertClean(Simulation.run(Scenario.of(820_102_968, Profile.EVERYTHING, Pins.NONE), null));
  }

  /** In this run the leader is paused with a request to add a member when the faults end. */
  @Test
  void theInstallerStartsAMemberThatIsAddedAfterTheFaults() {
    Scenario scenario = Scenario.of(755_262_422_749L, Profile.INSTALLER, Pins.parse("defaults"));
    assertClean(Simulation.run(scenario, null));
  }

  /** With the faults of a short run, in place of an hour. */
  @Test
  @Tag("long")
  void nothingBreaksWithManyLeases() {
    Scenario scenario = Scenario.of(2, Profile.ENDURANCE, Pins.NONE);
    RunReport run = Simulation.run(scenario, Plan.of(2, Profile.HOLDERS), null);
    assertThat(run.violation()).isNull();
    assertThat(run.leaseNanos()).isPositive();
  }

  @Test
  @Tag("slow")
  void nothingBreaksWithManyLeasesForAnHour() {
    assertClean(Simulation.run(1, Profile.ENDURANCE, null));
  }

  @Test
  @Tag("long")
  void nothingBreaksInAStorm() {
    assertClean(Simulation.run(2, Profile.STORM, null));
  }
}
