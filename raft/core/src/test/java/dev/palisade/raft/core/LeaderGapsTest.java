package dev.palisade.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a leader asks for a gap, and when its calls wait. */
class LeaderGapsTest {
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final CoreConfig.Timeouts TIMEOUTS = CoreConfig.Timeouts.DEFAULT;

  private final RaftCore core =
      new RaftCore(
          new CoreConfig(N1, TIMEOUTS, CoreConfig.Limits.DEFAULT, 8),
          Membership.ofVoters(List.of(N1, N2, N3)),
          Recovered.NOTHING,
          1);
  private long now;
  private long round;

  @BeforeEach
  void leadAndCommitAGap() {
    step(new Event.Started());
    wake();
    step(new Event.Received(N2, new Message.PreVoteReply(1, true)));
    step(new Event.Persisted(1));
    step(new Event.Received(N2, new Message.VoteReply(1, true)));
    assertThat(core.gapNeed(now)).isEqualTo(GapNeed.DUE);

    step(new Event.Proposed(new int[] {8}, List.of()));
    step(new Event.GapProposed());
    assertThat(core.gapNeed(now)).isEqualTo(GapNeed.WAIT);

    step(new Event.Received(N2, new Message.AppendReply(1, 2)));
    step(new Event.Received(N3, new Message.AppendReply(1, 2)));
    assertThat(core.gapNeed(now)).isEqualTo(GapNeed.NONE);
  }

  @Test
  void aRestartLeavesNoGapIfTheOtherVotersConfirmTheLeader() {
    step(new Event.PeerRestarted(N2));
    wake();
    assertThat(core.gapNeed(now)).isEqualTo(GapNeed.WAIT);

    answer(N3);

    assertThat(core.gapNeed(now)).isEqualTo(GapNeed.NONE);
  }

  @Test
  void anAnswerFromBeforeTheRestartConfirmsNothing() {
    wake();
    step(new Event.PeerRestarted(N2));

    answer(N3);

    assertThat(core.gapNeed(now)).isEqualTo(GapNeed.WAIT);
  }

  @Test
  void aMajorityThatRestsOnARestartedVoterNeedsAGap() {
    step(new Event.PeerRestarted(N2));
    wake();
    answer(N2);
    assertThat(core.gapNeed(now)).isEqualTo(GapNeed.WAIT);

    assertThat(core.gapNeed(now + 2 * TIMEOUTS.heartbeatNanos())).isEqualTo(GapNeed.DUE);
  }

  @Test
  void aLeaderThatWakesFromAPauseNeedsAGapBeforeItHearsAnybody() {
    assertThat(core.gapNeed(now + TIMEOUTS.electionNanos() / 2)).isEqualTo(GapNeed.NONE);

    assertThat(core.gapNeed(now + 2 * TIMEOUTS.electionNanos())).isEqualTo(GapNeed.DUE);
  }

  private void answer(NodeId voter) {
    step(new Event.Received(voter, new Message.HeartbeatReply(1, round)));
  }

  private void wake() {
    now = core.nextDeadlineNanos();
    step(new Event.TimePassed());
  }

  private void step(Event event) {
    for (Effect effect : core.step(event, now)) {
      if (effect instanceof Effect.Send(_, Message.Heartbeat heartbeat)) {
        round = heartbeat.round();
      }
    }
  }
}
