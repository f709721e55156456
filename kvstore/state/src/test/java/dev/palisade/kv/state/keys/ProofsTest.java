package dev.palisade.kv.state.keys;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.delete;
import static dev.palisade.kv.state.TestMachine.put;
import static dev.palisade.kv.state.TestMachine.range;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Condition.Field;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.command.Step;
import dev.palisade.raft.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What passes a protection. The lock "app/leader" protects "app/" since an older feature level. */
class ProofsTest {
  private static final String LOCK = "app/leader";

  private final TestMachine store = new TestMachine().atLevel(FeatureLevel.SAFE_DEFAULTS - 1);

  @BeforeEach
  void protect() {
    store.run(new Command.ProtectByLock(bytes("app/"), new LockKeys(bytes(LOCK))));
  }

  private void upgrade() {
    store.atLevel(FeatureLevel.SAFE_DEFAULTS);
  }

  @Test
  void noValueProvesALockEvenIfItDidBeforeTheUpgrade() {
    long created = putLeased(LOCK);
    Condition value = new Condition.Value(key(LOCK), Condition.Operator.EQUAL, bytes("v"));
    assertThat(writeIf(value)).isInstanceOf(Outcome.TxnDone.class);

    upgrade();
    store.reopen();

    assertThat(writeIf(value)).isInstanceOf(Outcome.NotHolder.class);
    assertWrites(is(LOCK, Field.CREATE_REVISION, created));
  }

  @Test
  void theCreateRevisionOfAnOverwrittenLockProvesNothing() {
    long first = putLeased(LOCK);
    long second = putLeased(LOCK);
    assertWrites(is(LOCK, Field.CREATE_REVISION, first));

    upgrade();

    assertThat(writeIf(is(LOCK, Field.CREATE_REVISION, first)))
        .isInstanceOf(Outcome.NotHolder.class);
    assertWrites(is(LOCK, Field.MOD_REVISION, second));
    store.run(delete(LOCK));
    assertWrites(is(LOCK, Field.CREATE_REVISION, putLeased(LOCK)));
  }

  @Test
  void aKeyOfAQueueStillProvesAfterItHasProclaimed() {
    upgrade();
    long lease = lease();
    String key = LOCK + "/" + Long.toHexString(lease);
    Outcome put = store.run(new Command.Put(bytes(key), bytes("v"), List.of(), false, lease));
    long created = ((Outcome.PutDone) put).revision();
    Step proclaim = new Step.Put(bytes(key), bytes("news"), null, false);

    assertThat(run(Step.Choice.of(proclaim))).isInstanceOf(Outcome.TxnDone.class);

    assertWrites(is(key, Field.CREATE_REVISION, created));
  }

  @Test
  void aKeyBelowTheLockThatPassesOnByAPutProvesOnlyByItsModRevision() {
    upgrade();
    long first = putLeased(LOCK + "/leader");
    long second = putLeased(LOCK + "/leader");

    assertThat(writeIf(is(LOCK + "/leader", Field.CREATE_REVISION, first)))
        .isInstanceOf(Outcome.NotHolder.class);
    assertWrites(is(LOCK + "/leader", Field.MOD_REVISION, second));
  }

  @ParameterizedTest
  @CsvSource({
    "app/leader, false, true",
    "app/leader, true, true",
    "app/leader/1f, true, true",
    "app/leader//1f, true, true",
    "app/leader/config, false, false",
    "app/leader/part/1f, true, false",
    "app/leaders, true, false"
  })
  void onlyAKeyThatCanHoldTheLockNeedsNoProof(String key, boolean hasLease, boolean isExempt) {
    upgrade();

    Outcome outcome =
        store.run(
            new Command.Put(bytes(key), bytes("v"), List.of(), false, hasLease ? lease() : 0));

    assertThat(outcome).isInstanceOf(isExempt ? Outcome.PutDone.class : Outcome.NotHolder.class);
    if (isExempt) {
      assertThat(store.run(delete(key))).isInstanceOf(Outcome.DeleteDone.class);
    }
  }

  @Test
  void onlyTheHolderChangesTheDataBesideTheQueue() {
    String config = LOCK + "/config";
    store.run(put(config, "kept"));
    upgrade();
    Condition holder = is(LOCK + "/1f", Field.CREATE_REVISION, putLeased(LOCK + "/1f"));
    Command deleteQueue = new Command.Delete(range(LOCK + "/", LOCK + "0"), List.of(), false);

    assertThat(
            List.of(
                store.run(new Command.Put(bytes(config), bytes("v"), List.of(), false, lease())),
                store.run(delete(config)),
                store.run(deleteQueue)))
        .hasOnlyElementsOfType(Outcome.NotHolder.class);
    assertThat(store.value(config)).isEqualTo("kept");

    run(new Step.Choice(List.of(holder), List.of(new Step.Delete(key(config), false)), List.of()));
    assertThat(((Outcome.DeleteDone) store.run(deleteQueue)).deleted()).isEqualTo(1);
  }

  @Test
  void aReadersTokenNeitherWritesNorEndsTheProtection() {
    Guard older = acquire("table", LockShare.SHARED);
    Guard newer = acquire("table", LockShare.SHARED);
    store.run(new Command.Protect(bytes("table/"), "table"));
    assertThat(store.run(put("table/row", "before", older))).isInstanceOf(Outcome.PutDone.class);

    upgrade();

    for (Guard reader : List.of(older, newer)) {
      Step write = new Step.Put(bytes("table/row"), bytes("v"), 0L, false);
      assertThat(
              List.of(
                  store.run(put("table/row", "v", reader)),
                  store.run(delete("table/row", reader)),
                  run(
                      new Step.Choice(
                          List.of(new Condition.Token(reader)), List.of(write), List.of())),
                  store.run(new Command.Unprotect(bytes("table/"), List.of(reader))),
                  replace("table/", new LockKeys(bytes(LOCK), true), reader)))
          .hasOnlyElementsOfType(Outcome.Unguarded.class);
      assertThat(store.run(put("report", "v", reader))).isInstanceOf(Outcome.PutDone.class);
    }
    assertThat(store.value("table/row")).isEqualTo("before");
  }

  @Test
  void everyHolderOfPermitsWrites() {
    upgrade();
    LockShare permit = new LockShare(LockShare.Mode.PERMITS, 1, 2);
    List<Guard> holders = List.of(acquire("pool", permit), acquire("pool", permit));
    store.run(new Command.Protect(bytes("pool/"), "pool"));

    assertThat(holders)
        .map(token -> store.run(put("pool/a", "v", token)))
        .hasOnlyElementsOfType(Outcome.PutDone.class);
  }

  @Test
  void aProtectionIsReplacedInOneRevision() {
    Guard token = new Guard("f", store.grant("f", "a"));
    assertThat(replace("app/", new Protector.Fence("f"))).isInstanceOf(Outcome.Invalid.class);
    upgrade();
    long created = putLeased(LOCK);

    assertThat(replace("app/", new Protector.Fence("absent"))).isInstanceOf(Outcome.Invalid.class);
    assertThat(replace("app/", new Protector.Fence("f")))
        .isEqualTo(new Outcome.Protected(created + 1));
    assertThat(replace("app/", new Protector.Fence("f")))
        .isEqualTo(new Outcome.Protected(created + 1));
    store.reopen();
    assertThat(writeIf(is(LOCK, Field.CREATE_REVISION, created)))
        .isInstanceOf(Outcome.Unguarded.class);

    assertThat(replace("app/", new LockKeys(bytes(LOCK), true)))
        .isInstanceOf(Outcome.Unguarded.class);
    assertThat(replace("app/", new LockKeys(bytes(LOCK), true), token))
        .isEqualTo(new Outcome.Protected(created + 2));
    assertThat(store.run(put("app/a", "v", token))).isInstanceOf(Outcome.NotHolder.class);
    assertWrites(is(LOCK, Field.CREATE_REVISION, created));
  }

  private Outcome replace(String prefix, Protector by, Guard... tokens) {
    return store.run(new Command.ReplaceProtection(bytes(prefix), by, List.of(tokens)));
  }

  private long lease() {
    return ((Outcome.LeaseGranted) store.run(new Command.GrantLease(60_000))).lease();
  }

  private Guard acquire(String lock, LockShare share) {
    Outcome place = store.run(new Command.Acquire(lock, lease(), "holder", share, true));
    return new Guard(lock, ((Outcome.Acquired) place).token());
  }

  private long putLeased(String key) {
    Outcome done = store.run(new Command.Put(bytes(key), bytes("v"), List.of(), false, lease()));
    return ((Outcome.PutDone) done).revision();
  }

  private void assertWrites(Condition proof) {
    assertThat(writeIf(proof))
        .isInstanceOfSatisfying(
            Outcome.TxnDone.class, done -> assertThat(done.root().succeeded()).isTrue());
  }

  private Outcome writeIf(Condition proof) {
    Step write = new Step.Put(bytes("app/state"), bytes("v"), 0L, false);
    return run(new Step.Choice(List.of(proof), List.of(write), List.of()));
  }

  private Outcome run(Step.Choice root) {
    return store.run(new Command.Txn(root, List.of(), Dialect.WHOLE));
  }

  private static Condition is(String key, Field field, long revision) {
    return new Condition.Number(key(key), Condition.Operator.EQUAL, field, revision);
  }

  private static KeyRange key(String key) {
    return KeyRange.ofKey(bytes(key));
  }
}
