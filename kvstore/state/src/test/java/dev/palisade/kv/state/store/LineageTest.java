package dev.palisade.kv.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a cluster gets its identity, and what a restore does to it. */
class LineageTest {
  private static final long MONDAY = 1_770_000_000_000L << 16;
  private static final long TUESDAY = 1_770_086_400_000L << 16;
  private static final long FRIDAY = 1_770_345_600_000L << 16;

  private final MemoryStore store = new MemoryStore();
  private final KvStateMachine machine = new KvStateMachine(store);

  @Test
  void theEntryThatRaisesTheLevelGivesTheIdentityOnce() {
    atLevel(FeatureLevel.STATE_COMPARISON, MONDAY);
    assertThat(machine.lineage()).isEqualTo(Lineage.UNKNOWN);

    atLevel(FeatureLevel.DRAINING, TUESDAY);
    atLevel(FeatureLevel.DRAINING, FRIDAY);

    assertThat(machine.lineage()).isEqualTo(new Lineage(TUESDAY, List.of()));
    assertThat(new KvStateMachine(store).lineage()).isEqualTo(machine.lineage());
    assertThat(machine.recomputeHash()).isEqualTo(machine.stateHash());
  }

  @Test
  void eachRestoreGivesANewIdentityAtAnyLevel() {
    atLevel(FeatureLevel.DRAINING, MONDAY);

    restore(Continuation.NEW_EPOCH);
    assertThat(machine.lineage()).as("before its first entry").isEqualTo(Lineage.UNKNOWN);
    atLevel(FeatureLevel.OLDEST, TUESDAY);
    long lastOfTuesday = machine.revision();
    restore(Continuation.NEW_EPOCH);
    atLevel(FeatureLevel.DRAINING, FRIDAY);

    List<Lineage.Ancestor> ancestors =
        List.of(new Lineage.Ancestor(MONDAY, 1), new Lineage.Ancestor(TUESDAY, lastOfTuesday));
    assertThat(machine.lineage()).isEqualTo(new Lineage(FRIDAY, ancestors));
    assertThat(new KvStateMachine(store).lineage()).isEqualTo(machine.lineage());
  }

  @Test
  void aRestoreThatKeepsTheRevisionsKeepsTheIdentity() {
    atLevel(FeatureLevel.DRAINING, MONDAY);

    restore(Continuation.SAME_EPOCH);
    atLevel(FeatureLevel.DRAINING, TUESDAY);

    assertThat(machine.lineage().identity()).isEqualTo(MONDAY);
  }

  private void restore(Continuation continuation) {
    machine.forgetMembership();
    machine.continueIn(continuation);
  }

  /** Applies a membership of which only the head with the level is there. */
  private void atLevel(int level, long hlc) {
    EntryId next = new EntryId(machine.applied().index() + 1, 1);
    ByteBuffer payload = ByteBuffer.wrap(new byte[] {1, (byte) level});
    machine.apply(List.of(new Entry(next, EntryKind.MEMBERSHIP, hlc, payload)));
  }
}
