package dev.palisade.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.replica.spi.ReplicaListener;
import dev.palisade.raft.replica.spi.TracedEntry;
import dev.palisade.raft.replica.spi.Transport;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TracedEntriesTest {
  private static final String PARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
  private static final List<NodeId> MEMBERS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

  private final List<String> told = new ArrayList<>();
  private final TracedEntries entries =
      new TracedEntries(
          new NodeId(1),
          new Transport() {
            @Override
            public void send(NodeId to, Message message) {}

            @Override
            public void trace(NodeId to, TracedEntry entry) {
              told.add(to + " " + entry.entry());
            }
          },
          new ReplicaListener() {
            @Override
            public void tracedEntryDurable(TracedEntry entry, long tookNanos) {
              told.add(entry.entry() + " took " + tookNanos);
            }
          });

  @Test
  void aLeaderTellsTheOthersOfTracedEntriesAlone() {
    RecordedProposal plain = new RecordedProposal(1, Long.MAX_VALUE);
    RecordedProposal traced = new RecordedProposal(1, Long.MAX_VALUE);
    traced.traceParent = PARENT;
    entries.proposed(new EntryId(42, 4), List.of(plain, traced, plain), MEMBERS);
    assertThat(told).containsExactly("n2 43@4", "n3 43@4");
  }

  @Test
  void aFollowerMeasuresUntilItsOwnDiskHasTheEntry() {
    entries.received(new TracedEntry(new EntryId(43, 4), PARENT), 100);
    entries.durable(42, _ -> true, 200);
    assertThat(told).isEmpty();
    entries.durable(50, _ -> true, 350);
    assertThat(told).containsExactly("43@4 took 250");
    assertThat(entries.isEmpty()).isTrue();
  }

  @Test
  void entriesThatNeverArriveAreForgotten() {
    for (int i = 1; i <= 1_000; i++) {
      entries.received(new TracedEntry(new EntryId(i, 4), PARENT), 0);
    }
    entries.durable(1_000, _ -> true, 1);
    assertThat(told).hasSize(64);
  }
}
