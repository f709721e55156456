package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.Fault;
import dev.palisade.sim.fault.Fault.Family;
import dev.palisade.sim.fault.Profile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The unchanged product violates no guarantee, whatever goes wrong. */
class CleanSeedsTest {
  private static final int JOBS = Math.max(1, Runtime.getRuntime().availableProcessors());
  private static final int SEEDS = Integer.getInteger("sim.seeds", 60);

  /** The 60 seeds from here on have faults of every kind, also the rare replacement of a voter. */
  private static final int FIRST_SEED = 50;

  @Test
  void nothingBreaksUnderEverything() throws InterruptedException {
    Campaign campaign = new Campaign(Profile.EVERYTHING);
    campaign.run(FIRST_SEED, FIRST_SEED + SEEDS, JOBS, () -> false);
    assertClean(campaign, Profile.EVERYTHING);
    assertThat(campaign.totals().seeds()).isEqualTo(SEEDS);
    for (Family family : Family.values()) {
      assertThat(campaign.totals().faults(family)).as("faults of %s", family).isPositive();
    }
    assertThat(campaign.totals().faults()).containsOnlyKeys(Fault.Kind.values());
    assertThat(campaign.totals().operationKinds())
        .containsKeys("unprotect", "delete range", "read as of", "stale read", "transaction")
        .containsKeys("open session", "keep alive", "close session");
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "CALM",
        "ARCHIVE",
        "NETWORK",
        "DISK",
        "CLOCKS",
        "WATCHES",
        "LEASES",
        "HOLDERS",
        "APPLICATIONS",
        "TRANSACTIONS"
      })
  void nothingBreaksUnderOneKindOfFault(Profile profile) throws InterruptedException {
    Campaign campaign = new Campaign(profile);
    int first = profile == Profile.LEASES ? 7 : 1; // Only some runs have a holder that is late.
    campaign.run(first, first + SEEDS / 20, JOBS, () -> false);
    assertClean(campaign, profile);
    assertThat(campaign.totals().operations()).isPositive();
    if (profile == Profile.LEASES) {
      assertThat(campaign.totals().zombies()).as("holders that wrote too late").isPositive();
    }
  }

  /** The first seed has roles and a restore; the next ones have all faults. */
  @Test
  void nothingBreaksWhileClientsStayOnOneNode() throws InterruptedException {
    Campaign campaign = new Campaign(Profile.FORWARDING);
    campaign.run(9, 9 + SEEDS / 20, JOBS, () -> false);
    assertClean(campaign, Profile.FORWARDING);
    assertThat(campaign.totals().operations()).isPositive();
  }

  /**
   * In this run a follower loses uncommitted entries, and only its own client writes afterwards.
   */
  @Test
  void aRepairedFollowerForwardsInAnIdleCluster() throws InterruptedException {
    Campaign campaign = new Campaign(Profile.FORWARDING);
    campaign.run(1_285, 1_286, 1, () -> false);
    assertClean(campaign, Profile.FORWARDING);
  }

  /** Such a run is long, because a new leader does not hand over for a minute. */
  @Test
  void nothingBreaksWhileNodesFailPartially() throws InterruptedException {
    Campaign campaign = new Campaign(Profile.GRAY);
    campaign.run(1, 1 + Math.max(2, SEEDS / 100), JOBS, () -> false);
    assertClean(campaign, Profile.GRAY);
  }

  @ParameterizedTest
  @EnumSource(names = {"STARVED", "ZONES"})
  void aSlowClusterSurvivesFaultsAndIsCalmWithoutThem(Profile profile) throws InterruptedException {
    Campaign campaign = new Campaign(profile);

    campaign.run(1, 1 + Math.max(2, SEEDS / 100), JOBS, () -> false);

    assertClean(campaign, profile);
  }

  /** In this run the verdict on a slow disk ends because the disk is idle. */
  @Test
  @Tag("slow")
  void aLeaderDoesNotHandOverToASlowDiskThatIsIdle() {
    assertThat(Simulation.run(20_000, Profile.GRAY, null).violation()).isNull();
  }

  /** In this run a message is retransmitted for longer than a connection waits for a ping. */
  @Test
  void aClientReplacesAConnectionThatIsStuck() throws InterruptedException {
    Campaign campaign = new Campaign(Profile.EVERYTHING);
    campaign.run(2_281, 2_282, 1, () -> false);
    assertClean(campaign, Profile.EVERYTHING);
  }

  private static void assertClean(Campaign campaign, Profile profile) {
    assertThat(campaign.failures())
        .as("palisade sim replay --profile %s --seed (the seed below) --trace", profile)
        .isEmpty();
  }
}
