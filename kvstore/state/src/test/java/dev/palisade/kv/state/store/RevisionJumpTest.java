package dev.palisade.kv.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.ForeignState;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the revisions of a restored state begin. */
class RevisionJumpTest {
  private static final long NOW = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
  private static final long HOUR = 3_600_000;
  private static final long YEAR = 8_766 * HOUR;
  private static final long FIFTEEN_DIGITS = 100_000_000_000_000L;

  @ParameterizedTest
  @CsvSource({
    "5, NEW_EPOCH, 1798761600000000, 11",
    "5, LARGE_JUMP, 1798761600000000, 11",
    "5, SMALL_JUMP, 4253111627776, 12",
    "1, SMALL_JUMP, 4253111627776, 12",
    "6, NEW_EPOCH, 4253111627776, 12",
    "6, LARGE_JUMP, 1798761600000000, 12",
    "6, SAME_EPOCH, 1, 12"
  })
  void onlyAStateThatOlderVersionsRefuseMakesASmallJump(
      int level, Continuation continuation, long revision, int format) {
    TestMachine state = new TestMachine().atLevel(level);

    assertThat(restore(state, continuation, NOW)).isEqualTo(revision);
    assertThat(StateFormat.of(state.store)).hasValue(format);
  }

  @Test
  void theFormatRisesWithTheLevel() {
    TestMachine state = new TestMachine().atLevel(FeatureLevel.ONE_TRANSACTION);
    assertThat(StateFormat.of(state.store)).hasValue(11);

    assertThat(StateFormat.of(state.atLevel(FeatureLevel.ONE_HISTORY).store)).hasValue(12);
    assertThat(StateFormat.of(state.atLevel(FeatureLevel.TRAILING_SLASH).store)).hasValue(12);
    assertThat(StateFormat.of(state.atLevel(FeatureLevel.SWEEP_IN_STEPS).store)).hasValue(13);
  }

  @Test
  void aLevelThatAnOlderVersionPassedOnDoesNotCount() {
    TestMachine state = new TestMachine().atLevel(FeatureLevel.OLDEST);
    Batch recovered = new Batch();
    recovered.put(Layout.INHERITED_LEVEL_KEY, new byte[] {FeatureLevel.ONE_HISTORY});
    state.store.write(recovered);

    state.reopen();

    assertThat(state.machine.featureLevel()).isEqualTo(FeatureLevel.ANY_NODE);
  }

  @Test
  void aStateWithLargeRevisionsJumpsToTheMicrosecondsAgain() {
    TestMachine state = new TestMachine().atLevel(FeatureLevel.ONE_TRANSACTION);
    restore(state, Continuation.NEW_EPOCH, NOW);
    state.atLevel(FeatureLevel.ONE_HISTORY);

    assertThat(restore(state, Continuation.NEW_EPOCH, NOW + HOUR)).isEqualTo((NOW + HOUR) * 1_000);
  }

  @Test
  void aTimestampFarInTheFutureDoesNotMoveTheJump() {
    TestMachine state = new TestMachine();
    state.machine.apply(
        List.of(TestMachine.membership(1, (NOW + 70 * YEAR) << 16, FeatureLevel.ONE_HISTORY)));

    assertThat(restore(state, Continuation.NEW_EPOCH, NOW)).isEqualTo(4_253_111_627_776L);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1_798_750_000_000L})
  void twoRestoresWithAClockBehindTheBackupPassItAndDiffer(long wallMillis) {
    Backup backup = new Backup(5, NOW - HOUR).restoredAt(NOW);

    long first = backup.restoredAt(wallMillis).revision();

    assertThat(first).isBetween(backup.revision() + (1L << 40), backup.revision() + (1L << 41));
    assertThat(backup.restoredAt(wallMillis + 60_000).revision()).isEqualTo(first + 6_000_000);
  }

  @Test
  void aRestoreAfterOneWithAClockAheadStillPassesItsCluster() {
    Backup ahead = new Backup(5, NOW).restoredAt(NOW + YEAR);

    assertThat(ahead.restoredAt(NOW + HOUR).revision())
        .isGreaterThan(ahead.revision() + HOUR * 100);
  }

  @Test
  void aBackupAboveTheClockIsPassedByWhatItsClusterCanHaveMadeSince() {
    Backup high = new Backup(50_000_000_000_000L, NOW);

    long first = high.restoredAt(NOW + YEAR).revision();

    assertThat(first).isBetween(high.revision() + YEAR * 100, FIFTEEN_DIGITS);
    assertThat(high.restoredAt(NOW + YEAR + 1_000).revision()).isEqualTo(first + 100_000);
  }

  @Test
  void aStateFromEtcdMakesASmallJump() {
    TestMachine state = new TestMachine();
    new ForeignState(state.store, 81_201, 81_201).finish();
    state.reopen();

    assertThat(restore(state, Continuation.NEW_EPOCH, NOW)).isEqualTo(4_253_111_627_776L);
  }

  /** Each cluster starts from any earlier backup, and works at up to the assumed rate. */
  @ParameterizedTest
  @ValueSource(longs = {1, 900_000_000, 4_000_000_000_000L})
  void forDecadesEachRestoreStartsAboveAllBeforeItAndHasFourteenDigits(long revision) {
    Random random = new Random(revision);
    List<Backup> backups = new ArrayList<>(List.of(new Backup(revision, NOW)));
    for (long now = NOW + 1; now < NOW + 30 * YEAR; now++) {
      Backup start = backups.get(random.nextInt(backups.size())).restoredAt(now);
      assertThat(start.revision()).isStrictlyBetween(backups.getLast().revision(), FIFTEEN_DIGITS);

      long millis = random.nextLong(random.nextBoolean() ? 1_000 : YEAR);
      now += millis;
      backups.add(new Backup(start.revision() + millis * random.nextInt(101), now));
    }
  }

  private record Backup(long revision, long millis) {
    Backup restoredAt(long wallMillis) {
      AppliedPosition position = new AppliedPosition();
      position.revision = revision;
      position.lastHlc = millis << 16;
      long stamped = Math.max(millis, wallMillis);
      long first = RevisionJump.SMALL.firstRevision(position, stamped << 16, wallMillis);
      return new Backup(first, stamped);
    }
  }

  private static long restore(TestMachine state, Continuation continuation, long wallMillis) {
    byte[] content = state.machine.contentHash();
    state.machine.forgetMembership();
    state.machine.continueIn(continuation);
    state.reopen();
    assertThat(state.machine.stateHash()).isEqualTo(content);
    ByteBuffer payload =
        state.machine.needsWallClock()
            ? ByteBuffer.allocate(Long.BYTES).putLong(0, wallMillis)
            : ByteBuffer.allocate(0);
    EntryId next = new EntryId(state.machine.appliedIndex() + 1, 2);
    state.machine.apply(List.of(new Entry(next, EntryKind.NO_OP, wallMillis << 16, payload)));
    assertThat(state.machine.recomputeHash()).isEqualTo(state.machine.stateHash());
    return state.machine.revision();
  }
}
