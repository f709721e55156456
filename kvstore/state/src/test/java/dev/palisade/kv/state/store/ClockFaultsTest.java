package dev.palisade.kv.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.TestMachine;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.clock.Hlc;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the state remembers of wrong clocks. */
class ClockFaultsTest {
  private static final long HOUR = 3_600_000;

  private final TestMachine state = new TestMachine().atLevel(FeatureLevel.ONE_HISTORY);

  @Test
  void aFaultBeginsAtItsJumpDespiteManyLaterPausesAndRestarts() {
    entryAt(10 * HOUR);
    for (long millis = 12 * HOUR; millis <= 20 * HOUR; millis += 60_000) {
      entryAt(millis);
    }
    clockShows(18 * HOUR);
    assertThat(state.machine.clockFaults().isOngoing()).isTrue();
    clockShows(19 * HOUR);
    entryAt(20 * HOUR + 1);

    assertThat(state.machine.clockFaults().all())
        .containsExactly(new ClockFault(Hlc.of(10 * HOUR, 0), Hlc.of(20 * HOUR + 1, 0)));
    assertThat(state.machine.clockFaults().isOngoing()).isFalse();
  }

  @Test
  void theOldestOfManyFaultsAreJoinedAndNotForgotten() {
    for (long day = 24 * HOUR; day <= 100 * 24 * HOUR; day += 24 * HOUR) {
      entryAt(day);
      entryAt(day + HOUR);
      clockShows(day + 1);
      entryAt(day + HOUR + 1);
    }

    assertThat(state.machine.clockFaults().all()).hasSize(64);
    assertThat(state.machine.clockFaults().covering(Hlc.of(24 * HOUR + 5, 0))).isPresent();
  }

  @Test
  void aSmallCorrectionIsNotBlamedOnAnEarlierOutage() {
    entryAt(10 * HOUR);
    for (long millis = 11 * HOUR; millis <= 11 * HOUR + 60_000; millis += 4_000) {
      entryAt(millis);
    }
    clockShows(11 * HOUR + 54_000);

    assertThat(state.machine.clockFaults().all())
        .extracting(ClockFault::afterHlc)
        .containsExactly(Hlc.of(11 * HOUR + 54_000, 0));
  }

  private void entryAt(long millis) {
    apply(Hlc.of(millis, 0), ByteBuffer.allocate(0));
  }

  private void clockShows(long millis) {
    apply(state.machine.lastHlc() + 1, ByteBuffer.allocate(Long.BYTES).putLong(0, millis));
  }

  private void apply(long hlc, ByteBuffer payload) {
    state.machine.apply(
        List.of(
            new Entry(
                new EntryId(state.machine.appliedIndex() + 1, 1), EntryKind.NO_OP, hlc, payload)));
    state.reopen();
    assertThat(state.machine.recomputeHash()).isEqualTo(state.machine.stateHash());
  }
}
