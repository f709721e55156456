package dev.palisade.raft.replica.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.Eviction;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.health.FencePolicy.Result;
import dev.palisade.raft.replica.health.FencePolicy.Step;
import org.junit.jupiter.api.Test;

class FencePolicyTest {
  private static final NodeId SELF = new NodeId(1);
  private static final Eviction DECIDED = Eviction.decided(new NodeId(3), "it hangs");
  private static final Eviction OWN = DECIDED.calledBy(SELF, 7);
  private static final Eviction OF_ANOTHER = DECIDED.calledBy(new NodeId(2), 7);

  private final FencePolicy policy = new FencePolicy(SELF, 100);

  @Test
  void aLeaderGoesOnRecordAndThenCallsUntilTheCommandSucceeds() {
    assertThat(policy.next(DECIDED, Result.UNKNOWN, 7, 0)).isEqualTo(new Step.Write(OWN));
    assertThat(policy.next(OWN, Result.UNKNOWN, 8, 0)).isEqualTo(new Step.Call());
    assertThat(policy.next(OWN, Result.FAILED, 8, 0)).isEqualTo(new Step.Call());
    assertThat(policy.next(OWN, Result.SUCCEEDED, 8, 0)).isEqualTo(new Step.Write(OWN.stopped()));
    assertThat(policy.next(OWN.stopped(), Result.UNKNOWN, 8, 0)).isNull();
  }

  @Test
  void aLaterLeaderWaitsForACallThatMayStillRun() {
    assertThat(policy.next(OF_ANOTHER, Result.UNKNOWN, 8, 1_000)).isNull();
    assertThat(policy.next(OF_ANOTHER, Result.UNKNOWN, 8, 1_099)).isNull();
    assertThat(policy.next(OF_ANOTHER, Result.UNKNOWN, 8, 1_100)).isEqualTo(new Step.Write(OWN));
  }

  @Test
  void eachCallerGetsTheWholeTime() {
    assertThat(policy.next(OF_ANOTHER, Result.UNKNOWN, 8, 0)).isNull();
    assertThat(policy.next(OWN.calledBy(new NodeId(4), 8), Result.UNKNOWN, 8, 100)).isNull();
  }

  @Test
  void aLaterLeaderRecordsASuccessAndTakesOverAFailureWithTheSameNumber() {
    assertThat(policy.next(OF_ANOTHER, Result.SUCCEEDED, 8, 0))
        .isEqualTo(new Step.Write(OF_ANOTHER.stopped()));
    assertThat(policy.next(OF_ANOTHER, Result.FAILED, 8, 0)).isEqualTo(new Step.Write(OWN));
  }
}
