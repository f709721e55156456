package dev.palisade.kv.state.keys;

import static dev.palisade.kv.state.TestMachine.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.raft.FeatureLevel;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may write below "data/", which the lock "job" protects. */
class LockHolderTest {

  private static final Condition VALUE =
      new Condition.Value(KeyRange.ofKey(bytes("job")), Condition.Operator.EQUAL, bytes("job"));

  private final TestMachine store = new TestMachine().atLevel(FeatureLevel.ONE_TRANSACTION);

  @BeforeEach
  void protect() {
    store.run(new Command.ProtectByLock(bytes("data/"), new LockKeys(bytes("job"))));
  }

  @ParameterizedTest
  @CsvSource({
    "job/config, false, job",
    "job/config, false, job/1f",
    "job/worker, true, job",
    "job/part/2e, true, job/1f",
    "job, false, job/1f"
  })
  void anOlderKeyNearTheLockIsNotItsHolder(String other, boolean hasLease, String holder) {
    long otherAt = create(other, hasLease);
    long heldAt = create(holder, true);

    assertThat(writeAs(other, otherAt)).isInstanceOf(Outcome.NotHolder.class);
    assertThat(writeAs(holder, heldAt)).isInstanceOf(Outcome.TxnDone.class);
    assertThat(store.value("data/a")).isEqualTo(holder);
  }

  @ParameterizedTest
  @ValueSource(strings = {"job/", "job//"})
  void aMutexWithATrailingSlashProvesTheLockFromItsLevelOn(String mutex) {
    store.atLevel(FeatureLevel.TRAILING_SLASH - 1);
    long holder = create(mutex + "/2", true);
    long waiter = create(mutex + "/1", true);
    assertThat(writeAs(mutex + "/2", holder)).isInstanceOf(Outcome.NotHolder.class);

    store.atLevel(FeatureLevel.TRAILING_SLASH);
    writeAs(mutex + "/2", holder);
    assertThat(writeAs(mutex + "/1", waiter)).isInstanceOf(Outcome.NotHolder.class);
    assertThat(store.value("data/a")).isEqualTo(mutex + "/2");

    store.run(TestMachine.delete(mutex + "/2"));
    writeAs(mutex + "/1", waiter);
    writeAs(mutex + "/2", holder);
    assertThat(store.value("data/a")).isEqualTo(mutex + "/1");
  }

  @ParameterizedTest
  @CsvSource({"job, true", "job, false", "job/1f, true", "job/, true", "job/-1f, true"})
  void theHolderOfAnEarlierLevelStaysTheOnlyOne(String holder, boolean hasLease) {
    long older = create("job//1", true);
    long heldAt = create(holder, hasLease);
    assertThat(writeAs(holder, heldAt)).isInstanceOf(Outcome.TxnDone.class);

    store.atLevel(FeatureLevel.TRAILING_SLASH);

    assertThat(writeAs("job//1", older)).isInstanceOf(Outcome.NotHolder.class);
    assertThat(writeAs(holder, heldAt)).isInstanceOf(Outcome.TxnDone.class);
  }

  @ParameterizedTest
  @CsvSource({
    "job/config, false",
    "job//config, false",
    "job/part/2e, true",
    "job//part/2e, true",
    "job/part//2e, true"
  })
  void otherKeysNeitherProveAFreeLockNorBlockAMutexWithASlash(String other, boolean hasLease) {
    store.atLevel(FeatureLevel.TRAILING_SLASH);

    assertThat(writeAs(other, create(other, hasLease))).isInstanceOf(Outcome.NotHolder.class);
    writeAs("job//1", create("job//1", true));
    assertThat(store.value("data/a")).isEqualTo("job//1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"job", "job/1", "job//1"})
  void aRestoreDoesNotPassTheLockToAMutexWithASlash(String holder) {
    store.atLevel(FeatureLevel.TRAILING_SLASH);
    long heldAt = create(holder, true);
    store.machine.continueIn(Continuation.NEW_EPOCH);

    assertThat(writeAs(holder, heldAt)).isInstanceOf(Outcome.NotHolder.class);
    assertThat(writeAs("job//2", create("job//2", true))).isInstanceOf(Outcome.NotHolder.class);
  }

  @Test
  void operatorsSeeTheHolderThatMayWriteOnce() {
    create("job//b", true);
    create("job//a", true);
    assertThat(shown("job")).isEmpty();

    store.atLevel(FeatureLevel.TRAILING_SLASH);
    assertThat(shown("job")).containsExactly("job: job//b and 1 waiting");
    assertThat(shown("job", "job/")).containsExactly("job/: job//b and 1 waiting");

    create("job/c", true);
    assertThat(shown("job")).containsExactly("job: job/c and 0 waiting");
  }

  @Test
  void aSettingProvesNothingWhileTheLockIsFree() {
    assertThat(writeAs("job/config", create("job/config", false)))
        .isInstanceOf(Outcome.NotHolder.class);
  }

  @Test
  void onlyThePrefixThatRequiresARevisionRefusesAValue() {
    Command strict = new Command.ProtectByLock(bytes("strict/"), new LockKeys(bytes("job"), true));
    assertThat(store.atLevel(FeatureLevel.REVISION_PROOFS - 1).run(strict))
        .isInstanceOf(Outcome.Invalid.class);
    store.atLevel(FeatureLevel.REVISION_PROOFS).run(strict);
    Condition revision = created("job", create("job", true));
    store.reopen();

    assertThat(run(when(VALUE, put("data/a")))).isInstanceOf(Outcome.TxnDone.class);
    assertThat(run(when(VALUE, put("data/a"), put("strict/a"))))
        .isInstanceOf(Outcome.NotHolder.class);
    assertThat(run(when(VALUE, when(revision, put("strict/a")), put("strict/b"))))
        .isInstanceOf(Outcome.NotHolder.class);
    assertThat(run(when(VALUE, put("data/a"), when(revision, put("strict/a")))))
        .isInstanceOf(Outcome.TxnDone.class);
    assertThat(run(when(revision, when(VALUE, put("data/a"), put("strict/a")))))
        .isInstanceOf(Outcome.TxnDone.class);
  }

  @Test
  void aLockOfOneKeyNeedsNoLease() {
    writeAs("job", create("job", false));

    assertThat(store.value("data/a")).isEqualTo("job");
  }

  @Test
  void noKeyFromBeforeARestoreProvesTheLock() {
    long holder = create("job/1", true);
    long waiter = create("job/2", true);
    store.machine.continueIn(Continuation.NEW_EPOCH);

    assertThat(writeAs("job/1", holder)).isInstanceOf(Outcome.NotHolder.class);
    store.run(TestMachine.delete("job/1"));
    store.reopen();
    assertThat(writeAs("job/2", waiter)).isInstanceOf(Outcome.NotHolder.class);
    store.run(TestMachine.delete("job/2"));
    writeAs("job/1", create("job/1", true));
    assertThat(store.value("data/a")).isEqualTo("job/1");
  }

  private List<String> shown(String... lockKeys) {
    List<LockKeys> known = Stream.of(lockKeys).map(key -> new LockKeys(bytes(key))).toList();
    try (StateView view = store.machine.view()) {
      return view.keyLocks().find(known, 10, 10).stream()
          .map(
              lock ->
                  "%s: %s and %d waiting"
                      .formatted(
                          new String(lock.name(), UTF_8),
                          new String(lock.first().getFirst().value(), UTF_8),
                          lock.waiting()))
          .toList();
    }
  }

  private long create(String key, boolean hasLease) {
    long lease =
        hasLease ? ((Outcome.LeaseGranted) store.run(new Command.GrantLease(60_000))).lease() : 0;
    return ((Outcome.PutDone)
            store.run(new Command.Put(bytes(key), bytes(key), List.of(), false, lease)))
        .revision();
  }

  private Outcome writeAs(String key, long createdAt) {
    return run(when(created(key, createdAt), new Step.Put(bytes("data/a"), bytes(key), 0L, false)));
  }

  private Outcome run(Step.Choice root) {
    return store.run(new Command.Txn(root, List.of(), Dialect.PAGED));
  }

  private static Condition created(String key, long revision) {
    return new Condition.Number(
        KeyRange.ofKey(bytes(key)),
        Condition.Operator.EQUAL,
        Condition.Field.CREATE_REVISION,
        revision);
  }

  private static Step.Choice when(Condition condition, Step... steps) {
    return new Step.Choice(List.of(condition), List.of(steps), List.of());
  }

  private static Step put(String key) {
    return new Step.Put(bytes(key), bytes("v"), 0L, false);
  }
}
