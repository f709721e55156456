package dev.palisade.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoadGovernorTest {
  @Test
  void theRateFallsToAFloorWhileTimersAreLateAndThenReturns() {
    LoadGovernor governor = new LoadGovernor(300);

    assertThat(afterAMinute(governor, 40)).isEqualTo(30);
    assertThat(afterAMinute(governor, 1)).isEqualTo(300);
    assertThat(governor.note().orElseThrow()).contains("from 300 to as few as 30");
  }

  @Test
  void clientsHoldBackOnlyWhileNoMajorityAnswers() {
    LoadGovernor governor = new LoadGovernor(300);

    governor.adapt(1, false);
    assertThat(governor.perSecond()).isEqualTo(2);

    governor.adapt(1, true);
    assertThat(governor.perSecond()).isEqualTo(300);
  }

  @Test
  void duringAStarvedRecoveryTheRateFallsFurtherThoughTimersAreOnTime() {
    LoadGovernor governor = new LoadGovernor(300);
    governor.yieldWhile(() -> true);

    assertThat(afterAMinute(governor, 1)).isEqualTo(2);
    governor.yieldWhile(() -> false);
    governor.adapt(40, true);
    assertThat(governor.perSecond()).isEqualTo(30);
  }

  @Test
  void theFloorNeverRaisesTheRequestedRate() {
    LoadGovernor governor = new LoadGovernor(5);

    assertThat(afterAMinute(governor, 40)).isEqualTo(5);
    assertThat(governor.note()).isEmpty();
  }

  @Test
  void onceTheFaultsAreOverClientsGetTheFullRate() {
    LoadGovernor governor = new LoadGovernor(300);
    governor.adapt(40, false);

    governor.close();

    assertThat(governor.perSecond()).isEqualTo(300);
  }

  private static double afterAMinute(LoadGovernor governor, double lateMillis) {
    for (int second = 0; second < 60; second++) {
      governor.adapt(lateMillis, true);
    }
    return governor.perSecond();
  }
}
