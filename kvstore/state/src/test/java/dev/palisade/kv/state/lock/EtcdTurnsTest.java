package dev.palisade.kv.state.lock;

import static dev.palisade.kv.state.TestMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Acquired;
import dev.palisade.kv.state.command.Outcome.LockedNatively;
import dev.palisade.kv.state.command.Outcome.PutDone;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.raft.FeatureLevel;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The native lock {@code job}, and the etcd lock with the keys {@code job/LEASE}. */
class EtcdTurnsTest {
  private static final Command CHECK = new Command.CheckpointLeases(1, List.of());

  private TestMachine kv = new TestMachine().atLevel(FeatureLevel.SAFE_DEFAULTS);

  private long lease() {
    return ((Outcome.LeaseGranted) kv.run(new Command.GrantLease(10_000))).lease();
  }

  private static String keyOf(long lease) {
    return "job/" + Long.toHexString(lease);
  }

  private Outcome put(String key, long lease) {
    return kv.run(new Command.Put(bytes(key), bytes(""), List.of(), false, lease));
  }

  private Outcome join(long lease) {
    return put(keyOf(lease), lease);
  }

  private Acquired acquire() {
    return (Acquired) kv.run(new Command.Acquire("job", lease(), "", LockShare.EXCLUSIVE, false));
  }

  private Outcome tryAcquire() {
    return kv.run(new Command.Acquire("job", lease(), "", LockShare.EXCLUSIVE, true));
  }

  private void leave(Acquired place) {
    kv.run(new Command.Leave("job", place.ticket()));
  }

  private void revoke(long lease) {
    kv.run(new Command.RevokeLease(lease, List.of()));
  }

  private long tokenOf(Acquired place) {
    Place now = kv.machine.ownership().place("job", place.ticket());
    return now == null ? -1 : now.token();
  }

  private Outcome txn(Step... steps) {
    Step.Choice root = new Step.Choice(List.of(), List.of(steps), List.of());
    return kv.run(new Command.Txn(root, List.of(), Dialect.WHOLE));
  }

  @Test
  void theKindsTakeTurnsInTheOrderOfTheirArrivalWithRisingTokens() {
    Acquired first = acquire();
    long second = lease();
    assertThat(join(second)).isInstanceOf(LockedNatively.class);
    Acquired third = acquire();
    long fourth = lease();
    assertThat(join(fourth)).isInstanceOf(LockedNatively.class);
    Acquired fifth = acquire();

    leave(first);
    assertThat(tokenOf(third)).isZero();
    long secondToken = ((PutDone) join(second)).revision();
    assertThat(join(fourth)).isInstanceOf(LockedNatively.class);
    kv.run(TestMachine.delete(keyOf(second)));
    long thirdToken = tokenOf(third);
    assertThat(join(fourth)).isInstanceOf(LockedNatively.class);
    leave(third);
    long fourthToken = ((PutDone) join(fourth)).revision();
    assertThat(tokenOf(fifth)).isZero();
    revoke(fourth);

    assertThat(List.of(first.token(), secondToken, thirdToken, fourthToken, tokenOf(fifth)))
        .isSorted()
        .doesNotHaveDuplicates();
  }

  @Test
  void aNativeClientWaitsForEveryKeyAndHearsWhoIsInItsWay() {
    long holder = lease();
    long waiter = lease();
    join(holder);
    join(waiter);
    assertThat(((Outcome.Fenced) tryAcquire()).state().holder()).isEqualTo(Locks.ETCD_HOLDER);
    Acquired place = acquire();
    assertThat(place.state().holder()).isEqualTo(Locks.ETCD_HOLDER);
    assertThat(kv.machine.ownership().isHeld("job")).isFalse();

    assertThat(join(holder)).as("a leader proclaims").isInstanceOf(PutDone.class);
    revoke(holder);
    kv.reopen();
    kv.run(CHECK);
    assertThat(tokenOf(place)).isZero();
    put(keyOf(waiter), 0);
    assertThat(tokenOf(place)).isPositive();
  }

  @Test
  void aClaimLastsWhileItsClientAsksAndThenEnds() {
    Acquired holder = acquire();
    long contender = lease();
    join(contender);
    Acquired next = acquire();
    for (int check = 0; check < 2 * EtcdTurns.CLAIM_CHECKS; check++) {
      kv.run(CHECK);
      join(contender);
    }
    leave(holder);

    for (int check = 0; check < EtcdTurns.CLAIM_CHECKS; check++) {
      kv.reopen();
      assertThat(tokenOf(next)).isZero();
      assertThat(kv.machine.ownership().hasClaims()).isTrue();
      kv.run(CHECK);
    }

    assertThat(tokenOf(next)).isPositive();
    assertThat(kv.machine.ownership().hasClaims()).isFalse();
  }

  @Test
  void aClaimEndsWithItsLease() {
    Acquired holder = acquire();
    long contender = lease();
    join(contender);
    leave(holder);
    assertThat(tryAcquire()).isInstanceOf(Outcome.Fenced.class);

    revoke(contender);

    assertThat(((Acquired) tryAcquire()).token()).isPositive();
  }

  @ParameterizedTest
  @CsvSource({
    "job/abc, 2748, true",
    "job/0000000000000abc, 2748, true",
    "job/2748, 2748, true",
    "job/-abc, -2748, true",
    "job/fffffffffffff544, -2748, true",
    "job/-9223372036854775808, -9223372036854775808, true",
    "job/abd, 2748, false",
    "job/today, 2748, false",
    "job/, 2748, false",
    "job, 2748, false",
    "jobs/abc, 2748, false",
    "job/part/abc, 2748, false"
  })
  void onlyAKeyThatEndsWithItsOwnLeaseTakesPart(String key, long lease, boolean takesPart) {
    kv.run(new Command.GrantLeaseAs(lease, 10_000));
    Acquired holder = acquire();
    assertThat(put(key, 0)).isInstanceOf(PutDone.class);
    assertThat(put(key, lease)).isInstanceOf(takesPart ? LockedNatively.class : PutDone.class);
    leave(holder);

    assertThat(put(key, lease)).isInstanceOf(PutDone.class);
    assertThat(tryAcquire()).isInstanceOf(takesPart ? Outcome.Fenced.class : Acquired.class);
  }

  @Test
  void aFenceWithoutALeaseTakesNoPartEvenIfANativeClientWaitsForIt() {
    long winner = lease();
    join(winner);
    assertThat(txn(new Step.TakeFence("job", "winner", 0))).isInstanceOf(Outcome.TxnDone.class);
    Acquired place = acquire();
    revoke(winner);

    assertThat(join(lease())).isInstanceOf(PutDone.class);
    assertThat(tokenOf(place)).isZero();
  }

  @Test
  void aTransactionGetsNoMoreThanSingleCommands() {
    long lease = lease();
    Step key = new Step.Put(bytes(keyOf(lease)), bytes(""), lease, false);
    Step fence = new Step.TakeFence("job", "", lease);
    assertThat(txn(key, fence)).isInstanceOf(Outcome.Invalid.class);
    txn(key);
    assertThat(txn(fence)).isInstanceOf(Outcome.Fenced.class);
    kv.run(TestMachine.delete(keyOf(lease)));
    txn(fence);

    assertThat(txn(new Step.Put(bytes("data"), bytes(""), 0L, false), key))
        .isInstanceOf(LockedNatively.class);
    assertThat(kv.get("data")).isNull();
  }

  @Test
  void thoseWhoHoldBothKindsAtTheUpgradeFinishTheirTurn() {
    kv = new TestMachine().atLevel(FeatureLevel.SAFE_DEFAULTS - 1);
    long ofEtcd = lease();
    join(ofEtcd);
    Acquired holder = acquire();
    Acquired next = acquire();

    kv.atLevel(FeatureLevel.SAFE_DEFAULTS);

    assertThat(tokenOf(holder)).isPositive();
    assertThat(join(ofEtcd)).isInstanceOf(PutDone.class);
    assertThat(join(lease())).isInstanceOf(LockedNatively.class);
    leave(holder);
    assertThat(tokenOf(next)).isZero();
    revoke(ofEtcd);
    assertThat(tokenOf(next)).isPositive();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void moreNamesThanFitInMemoryStillExcludeExactlyTheirNativeLocks(boolean restarts) {
    StateSizes sizes = new StateSizes(16_000, 0, 100);
    kv.machine = new KvStateMachine(kv.store, Bounds.STANDARD, sizes);
    long holder = lease();
    join(holder);
    put("job/data", holder);
    long crowd = lease();
    kv.runTogether(
        IntStream.range(0, 4_000)
            .mapToObj(name -> bytes("other-" + name + "/" + Long.toHexString(crowd)))
            .map(key -> new Command.Put(key, bytes(""), List.of(), false, crowd))
            .toArray(Command[]::new));
    if (restarts) {
      kv.machine = new KvStateMachine(kv.store, Bounds.STANDARD, sizes);
    }

    assertThat(kv.machine.ownership().locks().queueKeys().bytes()).isLessThan(2_500);
    assertThat(txn(new Step.TakeFence("other-7", "", lease()))).isInstanceOf(Outcome.Fenced.class);
    assertThat(txn(new Step.TakeFence("free", "", lease()))).isInstanceOf(Outcome.TxnDone.class);
    Acquired place = acquire();
    assertThat(place.token()).isZero();
    Command[] attempts =
        IntStream.range(0, 100)
            .mapToObj(
                at -> new Command.Acquire("other-" + at, holder, "", LockShare.EXCLUSIVE, true))
            .toArray(Command[]::new);
    assertThat(kv.runTogether(attempts)).hasSize(100).hasOnlyElementsOfType(Outcome.Fenced.class);
    assertThat(kv.machine.ownership().locks().queueKeys().bytes()).isLessThan(2_500);
    kv.run(TestMachine.delete(keyOf(holder)));
    assertThat(tokenOf(place)).isPositive();
    revoke(crowd);
    assertThat(txn(new Step.TakeFence("other-7", "", lease()))).isInstanceOf(Outcome.TxnDone.class);
  }

  @Test
  void aRestoreEndsTheClaimsButNotTheKeys() {
    long holder = lease();
    join(holder);
    acquire();
    join(lease());

    kv.machine.continueIn(Continuation.NEW_EPOCH);
    kv.reopen();

    Acquired place = acquire();
    assertThat(kv.machine.ownership().hasClaims()).isFalse();
    assertThat(place.token()).isZero();
    revoke(holder);
    assertThat(tokenOf(place)).isPositive();
  }
}
