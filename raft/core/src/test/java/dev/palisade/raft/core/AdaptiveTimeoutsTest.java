package dev.palisade.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.RoleName;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One replica of three, whose peers fall silent. */
class AdaptiveTimeoutsTest {
  private static final long MILLI = 1_000_000;
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);

  private final RaftCore core =
      new RaftCore(
          new CoreConfig(
              N1, CoreConfig.Timeouts.DEFAULT.upTo(3_000 * MILLI), CoreConfig.Limits.DEFAULT, 8),
          Membership.ofVoters(List.of(N1, N2, new NodeId(3))),
          Recovered.NOTHING,
          1);
  private long now;

  @ParameterizedTest
  @CsvSource({"-5, 300", "0, 300", "700, 1000", "99000, 3000"})
  void aFollowerWaitsAsAdvisedWithinTheBounds(long extraMillis, long timeoutMillis) {
    follow(extraMillis);

    assertThat(millisAs(RoleName.FOLLOWER, 0)).isBetween(timeoutMillis, 2 * timeoutMillis);
  }

  @Test
  void aClosedPortStartsAnElectionAtOnceWhateverTheAdvice() {
    follow(2_000);
    step(new Event.PeerGone(N2));

    assertThat(millisAs(RoleName.FOLLOWER, 20)).isLessThan(50);
  }

  @Test
  void theBetterCandidateOfASplitVoteSoonTriesAgain() {
    step(new Event.Started());
    wake(0);
    step(new Event.Received(N2, new Message.PreVoteReply(1, true)));
    step(new Event.Persisted(1));

    step(new Event.Received(N2, new Message.Vote(1, EntryId.ZERO, false)));

    assertThat(millisAs(RoleName.CANDIDATE, 0)).isBetween(50L, 60L);
    assertThat(core.status().role()).isEqualTo(RoleName.PRE_CANDIDATE);
  }

  @Test
  void aVoterWithTheLongerLogCampaignsInPlaceOfTheRivalThatItRefuses() {
    lead();
    step(new Event.Persisted(2));
    millisAs(RoleName.LEADER, 0);

    step(new Event.Received(N2, new Message.PreVote(2, EntryId.ZERO)));

    assertThat(millisAs(RoleName.FOLLOWER, 0)).isBetween(10L, 20L);
  }

  @ParameterizedTest
  @CsvSource({"1, 600", "2, 900", "3, 1500", "9, 2700"})
  void electionsWithoutAWinnerBackOffUntilALeaderIsHeard(long terms, long mostMillis) {
    step(new Event.Started());
    for (long term = 1; term <= terms; term++) {
      step(new Event.Received(N2, new Message.Vote(term, EntryId.ZERO, false)));
      step(new Event.Persisted(term));
    }
    assertThat(longestTimeoutMillis()).isBetween(mostMillis * 9 / 10, mostMillis);

    step(new Event.Received(N2, Heartbeats.of(terms, 0, 1)));
    assertThat(longestTimeoutMillis()).isBetween(540L, 600L);
  }

  @Test
  void aFollowerThatStoodStillWaitsOnceMore() {
    follow(0);

    wake(10_000);
    assertThat(core.status().leader()).isEqualTo(N2);
    wake(10_000);
    assertThat(core.status().role()).isEqualTo(RoleName.PRE_CANDIDATE);
  }

  @Test
  void aLeaderWaitsForItsQuorumAsAdvised() {
    lead();
    step(new Event.TimeoutsAdvised(2_200 * MILLI)); // Beyond the fixed deadline of its disk.

    assertThat(millisAs(RoleName.LEADER, 0)).isEqualTo(2_500);
  }

  @Test
  void aLeaderThatStoodStillHasTheRestOfItsTimeout() {
    lead();

    wake(10_000);

    assertThat(millisAs(RoleName.LEADER, 0)).isEqualTo(300 - 60);
  }

  @Test
  void aLeaderThatIsAlwaysLateStillStepsDown() {
    lead();

    assertThat(millisAs(RoleName.LEADER, 100)).isBetween(301L, 1_000L);
  }

  @Test
  void aLeaderLooksForALostEntryAlthoughEachAnswerComesAfterTheNextHeartbeat() {
    lead();
    wake(0);
    List<Effect> effects = new ArrayList<>();

    for (long round = 1; round <= 10; round++) {
      wake(0);
      effects.addAll(core.step(new Event.Received(N2, new Message.HeartbeatReply(1, round)), now));
    }

    assertThat(effects).anyMatch(each -> each instanceof Effect.Send(_, Message.Append _));
  }

  private long longestTimeoutMillis() {
    long longest = 0;
    for (int attempt = 0; attempt < 100; attempt++) {
      longest = Math.max(longest, core.nextDeadlineNanos() - now);
      wake(0);
    }
    return longest / MILLI;
  }

  private void follow(long extraMillis) {
    step(new Event.Started());
    step(new Event.TimeoutsAdvised(extraMillis * MILLI));
    step(new Event.Received(N2, Heartbeats.of(1, 0, 1)));
    step(new Event.Persisted(1));
  }

  /** The write of its first entry stays pending. */
  private void lead() {
    step(new Event.Started());
    wake(0);
    step(new Event.Received(N2, new Message.PreVoteReply(1, true)));
    step(new Event.Persisted(1));
    step(new Event.Received(N2, new Message.VoteReply(1, true)));
  }

  private long millisAs(RoleName role, long lateMillis) {
    long began = now;
    for (int turns = 0; turns < 1_000 && core.status().role() == role; turns++) {
      wake(lateMillis);
    }
    return (now - began) / MILLI;
  }

  private void wake(long lateMillis) {
    now = core.nextDeadlineNanos() + lateMillis * MILLI;
    step(new Event.TimePassed());
  }

  private void step(Event event) {
    core.step(event, now);
  }
}
