package dev.palisade.kv.state.keys;

import static dev.palisade.kv.state.TestMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who may write below "data/", which the lock "job" protects. */
class LockHolderTest {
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

  @Test
  void aSettingProvesNothingWhileTheLockIsFree() {
    assertThat(writeAs("job/config", create("job/config", false)))
        .isInstanceOf(Outcome.NotHolder.class);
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

  private long create(String key, boolean hasLease) {
    long lease =
        hasLease ? ((Outcome.LeaseGranted) store.run(new Command.GrantLease(60_000))).lease() : 0;
    return ((Outcome.PutDone)
            store.run(new Command.Put(bytes(key), bytes("x"), List.of(), false, lease)))
        .revision();
  }

  private Outcome writeAs(String key, long createdAt) {
    Condition mine =
        new Condition.Number(
            KeyRange.ofKey(bytes(key)),
            Condition.Operator.EQUAL,
            Condition.Field.CREATE_REVISION,
            createdAt);
    Step put = new Step.Put(bytes("data/a"), bytes(key), 0L, false);
    return store.run(
        new Command.Txn(
            new Step.Choice(List.of(mine), List.of(put), List.of()), List.of(), Dialect.PAGED));
  }
}
