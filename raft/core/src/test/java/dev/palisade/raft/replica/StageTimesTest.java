package dev.palisade.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.core.Event;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.replica.spi.ReplicaListener;
import dev.palisade.raft.replica.spi.TracedEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class StageTimesTest implements TimeSource {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId SLOW = new NodeId(3);
  private static final Event SYNCED = new Event.Persisted(7);
  private static final Event ANSWERED = new Event.Received(SLOW, new Message.AppendReply(4, 42));

  private final AppendTimes appends = new AppendTimes(this);
  private final StageTimes times =
      new StageTimes(
          SELF, this, appends, new TracedEntries(SELF, (_, _) -> {}, new ReplicaListener() {}));
  private long now = 10;

  @Test
  void theFollowerWhoseDiskCompletesTheMajorityIsNamed() {
    ProposalStages stages = times.proposed(42, 1);
    now = 11;
    times.stepped(SYNCED, 42, 41, _ -> true);
    assertThat(stages.committedNanos()).isEqualTo(ProposalStages.NEVER);
    now = 311;
    times.stepped(ANSWERED, 42, 42, _ -> true);

    assertThat(stages.proposedNanos()).isEqualTo(10);
    assertThat(stages.durableNanos()).isEqualTo(11);
    assertThat(stages.committedNanos()).isEqualTo(311);
    assertThat(stages.decidedBy()).isEqualTo(SLOW);
    assertThat(times.isWaiting()).isFalse();
  }

  @Test
  void theLeadersOwnDiskIsNamedIfItIsTheSlowOne() {
    ProposalStages stages = times.proposed(42, 1);
    times.stepped(ANSWERED, 41, 41, _ -> true);
    now = 500;
    times.stepped(SYNCED, 42, 42, _ -> true);

    assertThat(stages.durableNanos()).isEqualTo(500);
    assertThat(stages.decidedBy()).isEqualTo(SELF);
  }

  @Test
  void proposalsThatOneSyncMakesDurableShareItsNumber() {
    ProposalStages first = times.proposed(1, 3);
    ProposalStages second = times.proposed(4, 2);
    ProposalStages later = times.proposed(6, 1);
    times.stepped(SYNCED, 5, 0, _ -> true);
    times.stepped(SYNCED, 6, 0, _ -> true);

    assertThat(second.sync()).isEqualTo(first.sync());
    assertThat(later.sync()).isNotEqualTo(first.sync());
    assertThat(count(times.toDurable())).as("each command counts").isEqualTo(6);
  }

  @Test
  void aProposalIsAppendedByTheFirstLaterBatchThatReachesIt() {
    appends.appended(9); // Entries of an earlier leader.
    now = 20;
    ProposalStages stages = times.proposed(5, 1);
    for (long lastIndex = 4; lastIndex <= 6; lastIndex++) {
      now += 10;
      appends.appended(lastIndex);
    }
    times.stepped(SYNCED, 5, 0, _ -> true);
    assertThat(stages.appendedNanos()).isEqualTo(40);
  }

  @Test
  void proposalsThatAnotherLeaderDecidesDoNotCount() {
    times.proposed(1, 1);
    times.leadershipLost();
    times.stepped(SYNCED, 1, 1, _ -> true);
    assertThat(count(times.toCommitted())).isZero();
  }

  @Test
  void aFollowerDoesNotTakeTheEntryOfAnEarlierLeaderForTheTracedOne() {
    List<Long> took = new ArrayList<>();
    ReplicaListener listener =
        new ReplicaListener() {
          @Override
          public void tracedEntryDurable(TracedEntry entry, long tookNanos) {
            took.add(tookNanos);
          }
        };
    StageTimes follower =
        new StageTimes(SELF, this, appends, new TracedEntries(SELF, (_, _) -> {}, listener));
    EntryId traced = new EntryId(45, 4);
    follower.follow(new TracedEntry(traced, "0".repeat(TracedEntry.TRACE_PARENT_LENGTH)));
    follower.stepped(SYNCED, 50, 40, new EntryId(45, 3)::equals);
    now += 300;
    follower.stepped(SYNCED, 45, 40, traced::equals);
    assertThat(took).containsExactly(300L);
  }

  private static long count(DurationCounts counts) {
    return Arrays.stream(counts.coarse()).sum();
  }

  @Override
  public long wallMillis() {
    return 0;
  }

  @Override
  public long monotonicNanos() {
    return now;
  }
}
