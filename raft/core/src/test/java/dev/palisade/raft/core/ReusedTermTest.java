package dev.palisade.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower starts with the entries 3 to 5 of term 2, and meets a leader of that term. */
class ReusedTermTest {
  private static final NodeId LEADER = new NodeId(1);
  private static final NodeId SELF = new NodeId(2);
  private static final EntryId BEFORE_TERM = new EntryId(2, 1);
  private static final EntryId LAST = new EntryId(5, 2);
  private static final Message FIRST_HEARTBEAT = new Message.Heartbeat(2, 0, 1, EntryId.ZERO, LAST);
  private static final Message FIRST_OF_TERM =
      new Message.Append(2, BEFORE_TERM, EntryIds.ofTerm(3, 2, new int[] {100}), 5);

  private final CoreConfig config = CoreConfig.ofDefaults(SELF, 8);
  private final TestReplica follower =
      TestReplica.withLog(
          config,
          Membership.ofVoters(List.of(LEADER, SELF, new NodeId(3)))
              .atFeatureLevel(FeatureLevel.ANY_NODE),
          new long[] {1, 1, 2, 2, 2},
          2,
          1);
  private long nowNanos;

  @BeforeEach
  void start() {
    step(new Event.Started());
    hear(FIRST_HEARTBEAT);
  }

  @Test
  void anEmptyProbeGetsNoAcknowledgementOfThem() {
    assertThat(answersTo(probeAt(LAST)))
        .containsExactly(new Message.AppendRefused(2, LAST, BEFORE_TERM));

    answersTo(FIRST_OF_TERM);

    assertThat(answersTo(probeAt(LAST))).containsExactly(new Message.AppendReply(2, 5));
  }

  @Test
  void aLeaderThatHasTheirAcknowledgementSendsNothingTwice() {
    hear(new Message.Heartbeat(2, 3, 2, new EntryId(3, 2), LAST));

    assertThat(answersTo(probeAt(LAST))).containsExactly(new Message.AppendReply(2, 5));
  }

  @Test
  void afterASilenceEvenCommittedEntriesAreNotAcknowledged() {
    hear(new Message.Heartbeat(2, 5, 2, LAST, LAST));
    assertThat(follower.status().commitIndex()).isEqualTo(5);

    nowNanos += config.timeouts().electionNanos();

    assertThat(answersTo(probeAt(BEFORE_TERM))).containsExactly(new Message.AppendReply(2, 2));
  }

  @Test
  void aReadWaitsUntilAnEntryWasCompared() {
    Message.ReadIndexRequest request =
        (Message.ReadIndexRequest) sentIn(step(new Event.FollowerReadRequested(7, 0))).getFirst();
    Message reply = new Message.ReadIndexReply(2, request.id(), 5);

    assertThat(hear(reply)).noneMatch(Effect.AnswerRead.class::isInstance);
    hear(FIRST_OF_TERM);
    assertThat(hear(reply)).contains(new Effect.AnswerRead(7, 5));
  }

  private static Message probeAt(EntryId base) {
    return new Message.Append(2, base, EntryIds.none(base.index() + 1), 0);
  }

  private List<Message> answersTo(Message message) {
    return sentIn(hear(message));
  }

  private List<Effect> hear(Message message) {
    return step(new Event.Received(LEADER, message));
  }

  private List<Effect> step(Event event) {
    List<Effect> effects = new ArrayList<>(follower.step(event, nowNanos));
    while (follower.hasUnsynced()) {
      effects.addAll(follower.sync(follower.unsyncedCount(), nowNanos));
    }
    return effects;
  }

  private static List<Message> sentIn(List<Effect> effects) {
    return effects.stream()
        .filter(Effect.Send.class::isInstance)
        .map(effect -> ((Effect.Send) effect).message())
        .toList();
  }
}
