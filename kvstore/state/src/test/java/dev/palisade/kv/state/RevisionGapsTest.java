package dev.palisade.kv.state;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.guard;
import static dev.palisade.kv.state.TestMachine.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Lineage;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.clock.Hlc;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where gaps land, and what they leave as it is. */
class RevisionGapsTest {
  private static final long START = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
  private static final long LINE_AT_START = 4_253_111_627_776L;
  private static final long HOUR = 3_600_000;

  private final TestMachine state = new TestMachine();
  private long nowMillis = START;

  @Test
  void aNewStoreCountsFromOneUntilItsFirstToken() {
    raise(FeatureLevel.SAFE_DEFAULTS);
    gap();
    run(put("a", "1"));
    assertThat(revision()).isEqualTo(2);

    assertThat(grant()).isEqualTo(LINE_AT_START + 1);
    nowMillis += HOUR;
    assertThat(grant()).isEqualTo(LINE_AT_START + 2);
  }

  @ParameterizedTest
  @CsvSource({
    "job/2a, true",
    "job/002a, true",
    "/locks/job, true",
    "db/leader, true",
    "job/2b, false"
  })
  void theKeyOfALockIsAToken(String key, boolean isToken) {
    raise(FeatureLevel.SAFE_DEFAULTS);
    run(new Command.GrantLeaseAs(0x2a, 60_000));

    run(new Command.Put(bytes(key), bytes(""), List.of(), false, 0x2a));

    assertThat(revision()).isEqualTo(isToken ? LINE_AT_START + 1 : 2);
  }

  @Test
  void aProtectionByALockKeyMakesRevisionsTokens() {
    raise(FeatureLevel.SAFE_DEFAULTS);

    run(new Command.ProtectByLock(bytes("app/"), new LockKeys(bytes("lock"), true)));

    assertThat(revision()).isGreaterThan(LINE_AT_START);
  }

  @Test
  void anOlderLevelLeavesNoGap() {
    raise(FeatureLevel.SPARE_LEASES);
    assertThat(grant()).isEqualTo(2);

    assertThat(gap()).isEqualTo(2);
  }

  @Test
  void aGapEndsNoTokenLeaseOrSessionAndKeepsTheIdentity() {
    raise(FeatureLevel.SAFE_DEFAULTS);
    long token = grant();
    long session = ((Outcome.SessionOpened) run(new Command.OpenSession(60_000))).session();
    run(new Command.GrantLeaseAs(7, 60_000));
    Lineage lineage = state.machine.lineage();
    nowMillis += 60_000;

    assertThat(gap()).isEqualTo(LINE_AT_START + 6_000_000);
    state.reopen();

    assertThat(run(put("a", "1", guard("job", token)))).isInstanceOf(Outcome.PutDone.class);
    assertThat(state.machine.hasSession(session)).isTrue();
    assertThat(state.machine.ownership().lease(7)).isNotNull();
    assertThat(state.machine.lineage()).isEqualTo(lineage);
    assertThat(state.value("a", new Query.At.Token(guard("job", token)))).isEqualTo("1");
  }

  @Test
  void anEmptyStoreThatIsNoLongerNewRepeatsNoSessionId() {
    raise(FeatureLevel.SAFE_DEFAULTS);
    nowMillis += HOUR;
    gap();

    var opened = (Outcome.SessionOpened) run(new Command.OpenSession(60_000));

    assertThat(opened.session()).isGreaterThan(LINE_AT_START);
  }

  @Test
  void gapsDoNotAddUpWhetherClocksAreAheadOrBehind() {
    raise(FeatureLevel.SAFE_DEFAULTS);
    grant();

    for (int restart = 1; restart <= 500; restart++) {
      long before = revision();
      nowMillis = START + restart * 1_000L + (restart % 2 == 0 ? 5_000 : -5_000);
      assertThat(gap()).isGreaterThanOrEqualTo(before + RevisionGaps.MIN_GAP);
    }

    assertThat(revision()).isEqualTo(LINE_AT_START + 505_000 * 100);
  }

  @Test
  void aClockDecadesAheadSpendsNoDigit() {
    raise(FeatureLevel.SAFE_DEFAULTS);
    long token = grant();
    nowMillis = Instant.parse("2099-01-01T00:00:00Z").toEpochMilli();

    assertThat(gap()).isEqualTo(token + RevisionGaps.MIN_GAP);
  }

  @ParameterizedTest
  @CsvSource({"NEW_EPOCH, 100", "LARGE_JUMP, 1000"})
  void aGapStaysOnTheLineOfTheLastRestore(Continuation continuation, long perMilli) {
    raise(FeatureLevel.SAFE_DEFAULTS);
    grant();
    nowMillis -= 1_000; // The restore adds a leap.
    restore(continuation);
    long restored = revision();
    nowMillis += HOUR;

    assertThat(gap()).isEqualTo(restored + HOUR * perMilli);
  }

  @Test
  void keptRevisionsOmitOnlyTheFirstGap() {
    raise(FeatureLevel.SAFE_DEFAULTS);
    run(put("a", "1"));
    restore(Continuation.KEPT_REVISIONS);

    assertThat(gap()).isEqualTo(2);
    state.reopen();
    assertThat(gap()).isEqualTo(LINE_AT_START);
  }

  @Test
  void aReadInAGapEndsAsCompactedAndACompactionThereRoundsDown() {
    raise(FeatureLevel.SAFE_DEFAULTS);
    run(put("a", "1"));
    run(put("a", "2"));
    long gap = gap();

    assertThat(state.machine.read(new Query.Get(bytes("a"), new Query.At.Revision(4))))
        .isEqualTo(new Query.Answer.Refused(new Outcome.RevisionCompacted(gap)));
    assertThat(state.value("a", new Query.At.Revision(gap))).isEqualTo("2");
    assertThat(run(new Command.Compact(gap - 1_000))).isEqualTo(new Outcome.Compacted(3));
  }

  @Test
  void aCompactionJoinsOldGapsAndChangesNoCount() {
    raise(FeatureLevel.SAFE_DEFAULTS);
    for (int election = 0; election < 20; election++) {
      run(put("a", "v" + election));
      nowMillis += 1_000;
      gap();
    }
    run(put("a", "last"));
    long ordinal = state.machine.ordinalOf(revision());

    run(new Command.Compact(revision()));
    state.reopen();

    assertThat(rowsOfEpochs()).isEqualTo(1);
    assertThat(state.machine.ordinalOf(revision())).isEqualTo(ordinal);
    assertThat(state.machine.revisionOf(ordinal)).isEqualTo(revision());
  }

  private int rowsOfEpochs() {
    int count = 0;
    byte[] from = {Layout.EPOCHS};
    try (Store.Cursor rows =
        state.store.scan(from, Layout.endOf(Layout.EPOCHS), Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        count++;
      }
    }
    return count;
  }

  private void restore(Continuation continuation) {
    state.machine.forgetMembership();
    state.machine.continueIn(continuation);
    state.reopen();
    noOp(ByteBuffer.allocate(Long.BYTES).putLong(0, nowMillis));
  }

  private void raise(int level) {
    apply(TestMachine.membership(nextIndex(), Hlc.of(nowMillis, 0), level));
  }

  private long grant() {
    return ((Outcome.Granted) run(new Command.Grant("job", "worker", false))).token();
  }

  private long gap() {
    noOp(Entry.gap(nowMillis));
    return revision();
  }

  private void noOp(ByteBuffer payload) {
    apply(new Entry(new EntryId(nextIndex(), 1), EntryKind.NO_OP, Hlc.of(nowMillis, 0), payload));
  }

  private Outcome run(Command command) {
    return apply(TestMachine.entry(nextIndex(), Hlc.of(nowMillis, 0), new Request(null, command)));
  }

  private Outcome apply(Entry entry) {
    Outcome outcome = state.machine.apply(List.of(entry)).getFirst();
    assertThat(state.machine.stateHash()).isEqualTo(state.machine.recomputeHash());
    return outcome;
  }

  private long nextIndex() {
    return state.machine.appliedIndex() + 1;
  }

  private long revision() {
    return state.machine.revision();
  }
}
