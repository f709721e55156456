package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.palisade.sim.fault.Fault.Family;
import dev.palisade.sim.fault.Profile;
import java.util.function.Consumer;

/** Assertions that print the command that repeats a failed run. */
final class Runs {
  private static final int MOST_FURTHER_SEEDS = 300;

  private Runs() {}

  /**
   * Runs these seeds, and then further ones until the totals pass the assertions of {@code
   * coverage}. So a change of the simulator may move a rare event to another seed, but cannot
   * remove it.
   */
  static void assertCleanAndCovered(
      Profile profile, long from, int seeds, Consumer<Totals> coverage)
      throws InterruptedException {
    Campaign campaign = new Campaign(profile);
    long end = from + seeds;
    campaign.run(from, end, Runtime.getRuntime().availableProcessors(), () -> false);
    // In one thread, so that every build runs the same seeds.
    campaign.run(
        end,
        end + MOST_FURTHER_SEEDS,
        1,
        () -> catchThrowable(() -> coverage.accept(campaign.totals())) == null);
    assertClean(campaign);
    coverage.accept(campaign.totals());
  }

  /** Each family of the profile's faults has happened, and leaders were replaced. */
  static void assertDisturbed(Profile profile, Totals totals) {
    for (Family family : profile.families()) {
      assertThat(totals.faults(family)).as("faults of %s", family).isPositive();
    }
    if (!profile.families().isEmpty()) {
      assertThat(totals.leaders()).as("terms with a leader").isGreaterThan(totals.seeds());
    }
  }

  static void assertClean(RunReport run) {
    assertThat(run.violation()).as(run.scenario().replayCommand()).isNull();
  }

  static void assertClean(Campaign campaign) {
    assertThat(campaign.failures()).allSatisfy(run -> assertClean(run));
  }
}
