package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

/** Assertions that print the command that repeats a failed run. */
final class Runs {
  private Runs() {}

  static void assertClean(RunReport run) {
    assertThat(run.violation()).as(run.scenario().replayCommand()).isNull();
  }

  static void assertClean(Campaign campaign) {
    assertThat(campaign.failures()).allSatisfy(run -> assertClean(run));
  }
}
