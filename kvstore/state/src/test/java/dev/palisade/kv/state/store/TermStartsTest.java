package dev.palisade.kv.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.TestMachine;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What the state remembers of its terms. */
class TermStartsTest {
  private final TestMachine state = new TestMachine();

  @Test
  void theTableBeginsWithTheEntryThatRaisesTheLevel() {
    state.atLevel(FeatureLevel.ONE_TRANSACTION);
    assertThat(state.machine.termStarts()).isEmpty();

    state.atLevel(FeatureLevel.ONE_HISTORY);
    applyTerms(1, 4, 4, 5);

    assertThat(state.machine.termStarts())
        .containsExactly(
            new TermStart(1, 2, 2_000), new TermStart(4, 4, 4_000), new TermStart(5, 6, 6_000));
  }

  @Test
  void theNewestTermsOutliveARestart() {
    state.atLevel(FeatureLevel.ONE_HISTORY);
    applyTerms(LongStream.rangeClosed(2, 1_030).toArray());
    List<TermStart> before = state.machine.termStarts();

    state.reopen();

    assertThat(state.machine.termStarts())
        .isEqualTo(before)
        .hasSize(1_024)
        .startsWith(new TermStart(7, 7, 7_000));
    assertThat(state.machine.recomputeHash()).isEqualTo(state.machine.stateHash());
  }

  @Test
  void aRestoredStateKeepsItsContentHashAndContinuesTheTable() {
    state.atLevel(FeatureLevel.ONE_HISTORY);
    byte[] content = state.machine.contentHash();
    state.machine.forgetMembership();
    state.machine.continueIn(Continuation.NEW_EPOCH);
    state.reopen();
    assertThat(state.machine.stateHash()).isEqualTo(content);

    applyTerms(2);

    assertThat(state.machine.termStarts())
        .containsExactly(new TermStart(1, 1, 1_000), new TermStart(2, 2, 2_000));
  }

  /** Applies one batch with an entry of each term. */
  private void applyTerms(long... terms) {
    List<Entry> entries = new ArrayList<>();
    long index = state.machine.appliedIndex();
    for (long term : terms) {
      index++;
      entries.add(
          new Entry(
              new EntryId(index, term), EntryKind.NO_OP, 1_000 * index, ByteBuffer.allocate(0)));
    }
    state.machine.apply(entries);
  }
}
