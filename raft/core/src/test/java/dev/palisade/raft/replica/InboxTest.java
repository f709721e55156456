package dev.palisade.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Heartbeats;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.log.format.EntryBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class InboxTest {
  private static final int MIB = 1 << 20;

  private final Inbox<String> inbox = new Inbox<>(() -> {});

  @Test
  void whatNobodyWaitsForAnyMoreIsDroppedBeforeItIsProposed() {
    RecordedProposal late = new RecordedProposal(8, 99);
    RecordedProposal inTime = new RecordedProposal(8, 100);
    inbox.propose(List.of(late, inTime));
    assertThat(inbox.takeCalls(100)).containsExactly(inTime);
    assertThat(late.endings).containsExactly("expired");
    assertThat(inTime.endings).isEmpty();
  }

  @Test
  void callsBeyondTheBoundInBytesAreRefusedUntilOthersAreTaken() {
    List<RecordedProposal> calls = new ArrayList<>();
    for (int i = 0; i < 65; i++) {
      RecordedProposal call = new RecordedProposal(MIB, Long.MAX_VALUE);
      calls.add(call);
      inbox.propose(List.of(call));
    }
    assertThat(calls.getLast().endings).containsExactly("refused OVERLOADED");
    assertThat(calls.get(63).endings).isEmpty();

    assertThat(inbox.takeCalls(0)).as("one proposal takes about 1 MiB").hasSize(1);
    RecordedProposal another = new RecordedProposal(MIB, Long.MAX_VALUE);
    inbox.propose(List.of(another));
    assertThat(another.endings).isEmpty();
  }

  @Test
  void whatWaitsWhenTheReplicaStopsIsRefused() {
    RecordedProposal call = new RecordedProposal(8, Long.MAX_VALUE);
    inbox.propose(List.of(call));
    inbox.refuseAll();
    assertThat(call.endings).containsExactly("refused NOT_LEADER");
    assertThat(inbox.takeCalls(0)).isEmpty();
  }

  @Test
  void aPeerThatFloodsTheReplicaLosesOnlyItsOwnMessages() {
    NodeId flooding = new NodeId(2);
    EntryIds ids = EntryIds.ofTerm(1, 1, new int[] {MIB});
    EntryBatch entries = new EntryBatch(ids, List.of(ByteBuffer.allocate(0)));
    Message append = new Message.Append(1, EntryId.ZERO, ids, 0);
    for (int i = 0; i < 40; i++) {
      inbox.receive(flooding, append, entries);
    }
    for (int i = 0; i < 100_000; i++) {
      inbox.receive(flooding, Heartbeats.of(1, 0, i), EntryBatch.none(1));
    }
    NodeId other = new NodeId(3);
    inbox.receive(other, new Message.Vote(2, EntryId.ZERO, false), EntryBatch.none(1));
    inbox.receive(other, append, entries);

    List<Inbox.Input> waiting =
        Stream.generate(inbox::next).takeWhile(Objects::nonNull).map(each -> each).toList();
    assertThat(waiting)
        .filteredOn(each -> each instanceof Inbox.Input.Incoming(var from, _, _) && from == other)
        .hasSize(2);
    assertThat(waiting).as("a leader has 8 MiB in flight").hasSizeGreaterThan(16);
    assertThat(inbox.waitingMessages().bytes()).isZero();
  }
}
