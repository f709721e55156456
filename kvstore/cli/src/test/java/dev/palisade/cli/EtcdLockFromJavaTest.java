package dev.palisade.cli;

import static dev.palisade.cli.ReplaceableNode.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.kv.FenceOptions;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.LeaseState;
import dev.palisade.client.LockBusyException;
import dev.palisade.client.LockHandle;
import dev.palisade.client.LossReason;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.ReadOptions;
import dev.palisade.client.UnguardedException;
import dev.palisade.client.WatchOptions;
import dev.palisade.client.WriteOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The lock of etcd's clients, taken from Java. Each test has names of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class EtcdLockFromJavaTest {
  private static final AcquireOptions ETCD = AcquireOptions.ttl(Duration.ofHours(1)).etcd();

  private final Path folder;
  private final ReplaceableNode node;
  private final PalisadeClient client;

  EtcdLockFromJavaTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    node = new ReplaceableNode(folder);
    node.replaceBy("first");
    client = node.newClient();
  }

  @AfterAll
  void stop() throws IOException {
    client.close();
    node.stop();
  }

  private List<KeyValue> queue(String lock) {
    return client.range(KeyRange.prefix(lock + "/")).kvs();
  }

  private Run run(String... words) {
    return Run.in(folder).patient().palisade(List.of(words), "--endpoints", node.endpoint);
  }

  @Test
  void contendersHoldItInTheirOrderWithTheKeysOfEtcd() {
    LockHandle first = client.locks().acquire("order", ETCD.holder("a"));
    CompletableFuture<LockHandle> second = client.locks().acquireAsync("order", ETCD);
    await().atMost(PATIENCE).until(() -> queue("order").size() == 2);
    CompletableFuture<LockHandle> third = client.locks().acquireAsync("order", ETCD);
    await().atMost(PATIENCE).until(() -> queue("order").size() == 3);

    KeyValue key = queue("order").getFirst();
    assertThat(key.key().asText()).isEqualTo("order/%x", first.lease());
    assertThat(key.createRevision()).isEqualTo(first.token().token());
    for (Duration wait : List.of(Duration.ZERO, Duration.ofMillis(50))) {
      assertThatExceptionOfType(FencedException.class)
          .isThrownBy(() -> client.locks().acquire("order", ETCD.wait(wait)))
          .matches(held -> held.reason() == FencedException.Reason.HELD)
          .matches(held -> held.holder().equals("a"));
    }
    second.cancel(false);
    await().atMost(PATIENCE).until(() -> queue("order").size() == 2);
    assertThat(third).isNotDone();

    first.close();
    try (LockHandle last = third.join()) {
      assertThat(last.token().token()).isGreaterThan(first.token().token());
    }
    assertThat(queue("order")).isEmpty();
    client.locks().acquire("order", ETCD.wait(Duration.ZERO)).close();
  }

  private List<Long> leasesFor(Duration ttl) {
    return client.leases().list().stream()
        .filter(lease -> lease.ttl().equals(ttl))
        .map(LeaseState::lease)
        .toList();
  }

  /** Runs jobs until one of them gets a lease that the store had granted before it began. */
  private void loopUntilALeaseIsReady(PalisadeClient worker, Duration ttl) {
    await()
        .pollInterval(Duration.ofMillis(10))
        .atMost(PATIENCE)
        .until(
            () -> {
              List<Long> before = leasesFor(ttl);
              try (LockHandle held =
                  worker.locks().acquire("loop", AcquireOptions.ttl(ttl).etcd())) {
                return before.contains(held.lease());
              }
            });
  }

  @Test
  void aLoopGetsItsLeasesAheadAndLeavesNone() {
    Duration ttl = Duration.ofHours(2);
    loopUntilALeaseIsReady(client, ttl);
    await().atMost(PATIENCE).until(() -> leasesFor(ttl).isEmpty());

    try (PalisadeClient closing = node.newClient()) {
      loopUntilALeaseIsReady(closing, ttl);
    }
    assertThat(leasesFor(ttl)).isEmpty();
  }

  @Test
  void aLeaseThatEndedBeforeItsAttemptIsNoLoss() {
    Duration ttl = Duration.ofHours(3);
    loopUntilALeaseIsReady(client, ttl);
    leasesFor(ttl).forEach(client.leases()::revoke);

    try (LockHandle held =
        client.locks().acquire("loop", AcquireOptions.ttl(ttl).etcd().wait(Duration.ZERO))) {
      assertThat(held.isHeld()).isTrue();
    }
  }

  @Test
  void aPlainKeyInTheWayIsNamedByItsKeyAndNotByItsValue() {
    client.put("settings/password", "secret");

    assertThatExceptionOfType(LockBusyException.class)
        .isThrownBy(() -> client.locks().acquire("settings", ETCD.wait(Duration.ZERO)))
        .withMessageContaining("settings/password")
        .withMessageNotContaining("secret");
  }

  @Test
  void everyCallOfAFormerHolderIsRefused() {
    client.fences().protectByLockRevision("pay/", "locks/pay");
    LockHandle former = client.locks().acquire("locks/pay", ETCD);
    callsOf(former).forEach(Runnable::run);
    former.close();

    try (LockHandle next = client.locks().acquire("locks/pay", ETCD.holder("b"))) {
      client.put("pay/a", "current", WriteOptions.fencedBy(next));
      for (Runnable call : callsOf(former)) {
        assertThatExceptionOfType(FencedException.class)
            .isThrownBy(call::run)
            .matches(late -> late.holder().equals("b"))
            .matches(late -> late.currentToken() == next.token().token());
      }
      assertThat(client.txn().ifLive(former.token()).thenPut("pay/a", "late").commit().succeeded())
          .isFalse();
    }
    assertThat(client.get("pay/a").text()).contains("current");
    assertThatThrownBy(() -> client.put("pay/a", "bare")).isInstanceOf(UnguardedException.class);
  }

  private List<Runnable> callsOf(LockHandle held) {
    WriteOptions write = WriteOptions.fencedBy(held);
    ReadOptions read = ReadOptions.fencedBy(held);
    RangeQuery pages = RangeQuery.over(KeyRange.prefix("pay/")).limit(1);
    return List.of(
        () -> client.put("pay/a", "1", write),
        () -> client.put("pay/b", "1", WriteOptions.fencedBy(held.token())),
        () -> assertThat(client.get("pay/a", read).text()).contains("1"),
        () -> assertThat(client.rangePages(pages, read).iterator()).toIterable().hasSize(2),
        () -> client.compareAndSet(Bytes.of("pay/a"), Bytes.of("1"), Bytes.of("2"), write),
        () -> client.txn().withFence(held).ifAbsent("pay/a").orElsePut("pay/a", "3").commit(),
        () -> assertThat(client.delete(KeyRange.prefix("pay/"), write).deleted()).isEqualTo(2));
  }

  /** An external fence accepts any high number, so it would show a token that passed for native. */
  @Test
  void itsTokenNeverPassesForTheFenceOfThatName() {
    client.fences().declareExternal("twin", 1);
    client.fences().protect("of-twin/", "twin");
    try (LockHandle held = client.locks().acquire("twin", ETCD)) {
      FenceToken token = held.token();
      FenceToken passedOn = new FenceToken(token.fence(), token.token(), token.cluster());

      assertThatThrownBy(() -> client.put("of-twin/a", "1", WriteOptions.fencedBy(passedOn)))
          .isInstanceOf(UnguardedException.class);
      assertThat(run("put", "of-twin/a", "1", "--fence", FenceOptions.TokenText.of(held)).err())
          .contains("no token of that fence");
      List<ThrowingCallable> onlyNative =
          List.of(
              () -> client.fences().check(token),
              () -> client.fences().release(token),
              () -> client.fences().grantChild(token, "child", "a"),
              () -> client.fences().unprotect("of-twin/", token),
              () -> WatchOptions.fromNow().untilFenced(held));
      for (ThrowingCallable call : onlyNative) {
        assertThatIllegalArgumentException().isThrownBy(call).withMessageContaining("etcd lock");
      }
    }
  }

  @Test
  void aWaitEndsAlthoughTheCallbackOfAnotherBlocks() {
    AcquireOptions briefly = ETCD.wait(Duration.ofMillis(200));
    CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
    CompletableFuture<Boolean> blocks = new CompletableFuture<>();
    Thread caller = Thread.currentThread();
    try (LockHandle held = client.locks().acquire("busy", ETCD)) {
      var unused =
          client
              .locks()
              .acquireAsync(held.name(), briefly)
              .handle(
                  (_, _) ->
                      blocks.complete(true)
                          && !Thread.currentThread().equals(caller)
                          && mayReturn.join());
      blocks.join();

      assertThat(client.locks().acquireAsync(held.name(), briefly))
          .failsWithin(PATIENCE)
          .withThrowableOfType(ExecutionException.class);
      mayReturn.complete(true);
    }
  }

  @Test
  @Tag("long")
  void aWaiterKeepsItsKeyThroughALongWait() {
    try (LockHandle held = client.locks().acquire("slow", ETCD.holder("a"))) {
      CompletableFuture<LockHandle> next = client.locks().acquireAsync(held.name(), ETCD);
      await().atMost(PATIENCE).until(() -> queue("slow").size() == 2);
      long ticket = queue("slow").getLast().createRevision();

      assertThatExceptionOfType(LockBusyException.class)
          .isThrownBy(() -> client.locks().acquire("slow", ETCD.wait(Duration.ofSeconds(5))))
          .withMessageContaining("'a'");

      client.leases().revoke(held.lease());
      try (LockHandle second = next.join()) {
        assertThat(second.token().token()).isEqualTo(ticket);
      }
    }
  }

  @Test
  void itHasOneHolder() {
    assertThatIllegalArgumentException().isThrownBy(ETCD::shared);
    assertThatIllegalArgumentException().isThrownBy(() -> ETCD.permits(1, 2));
    assertThatIllegalArgumentException().isThrownBy(AcquireOptions.standard().shared()::etcd);
    assertThat(run("lock", "--etcd", "--shared", "job", "true").exitCode())
        .isEqualTo(ExitCode.USAGE);
  }

  @Test
  @Tag("long")
  void theCommandsProveIt() {
    client.fences().protectByLockRevision("shell/", "locks/shell");
    LockHandle held = client.locks().acquire("locks/shell", ETCD);
    String fence = "--fence=" + FenceOptions.TokenText.of(held);
    Run.ok(run("txn", "--then", "put shell/a 1; put shell/b 2", fence));
    assertThat(Run.ok(run("range", "shell/", fence))).contains("shell/a", "shell/b");
    long before = client.get("shell/a").revision();
    Run.ok(run("del", "shell/b", fence));
    Run.ok(run("rewind", "shell/", "--at-revision=" + before, "--yes", fence));
    assertThat(Run.ok(run("get", "shell/b", fence))).isEqualTo("2");
    held.close();

    assertThat(run("put", "shell/a", "late", fence).exitCode()).isEqualTo(ExitCode.FENCED);
    assertThat(run("put", "shell/a", "bare").err())
        .contains("'palisade lock --etcd'")
        .containsOnlyOnce(";");
  }

  @Test
  void itTakesTurnsWithTheNativeLockOfItsName() {
    AcquireOptions natively = AcquireOptions.ttl(Duration.ofHours(1));
    LockHandle first = client.locks().acquire("both", natively);
    assertIsHeld("both", ETCD, "native lock");
    await().atMost(PATIENCE).until(() -> waitersOf("both") == 0);
    CompletableFuture<LockHandle> second = client.locks().acquireAsync("both", ETCD);
    await().atMost(PATIENCE).until(() -> waitersOf("both") == 1);
    CompletableFuture<LockHandle> third = client.locks().acquireAsync("both", natively);
    await().atMost(PATIENCE).until(() -> waitersOf("both") == 2);

    first.close();
    assertThat(second.join().token().token()).isGreaterThan(first.token().token());
    assertIsHeld("both", natively, "etcd");
    assertThat(third).isNotDone();
    second.join().close();

    try (LockHandle last = third.join()) {
      assertThat(last.token().token()).isGreaterThan(second.join().token().token());
    }
  }

  private void assertIsHeld(String lock, AcquireOptions options, String holder) {
    for (Duration wait : List.of(Duration.ZERO, Duration.ofMillis(50))) {
      assertThatExceptionOfType(FencedException.class)
          .isThrownBy(() -> client.locks().acquire(lock, options.wait(wait)))
          .matches(held -> held.reason() == FencedException.Reason.HELD)
          .withMessageContaining(holder);
    }
  }

  private long waitersOf(String lock) {
    return client.locks().queue(lock).waiting();
  }

  @Test
  @Tag("long")
  void theHolderHearsThatItsKeyIsDeleted() {
    CompletableFuture<LossReason> loss = new CompletableFuture<>();
    try (LockHandle held = client.locks().acquire("taken", ETCD.withTtl(Duration.ofSeconds(12)))) {
      held.onLost(loss::complete);

      client.delete(KeyRange.prefix("taken/"));

      assertThat(loss).succeedsWithin(PATIENCE).isEqualTo(LossReason.TAKEN);
      assertThat(held.isHeld()).isFalse();
    }
  }

  @Test
  @Tag("long")
  void aRestoreEndsItThoughItsKeyIsStillThere(@TempDir Path other) throws IOException {
    ReplaceableNode own = new ReplaceableNode(other);
    own.replaceBy("first");
    try (PalisadeClient holder = own.newClient()) {
      CompletableFuture<LossReason> loss = new CompletableFuture<>();
      holder.locks().acquire("job", ETCD.withTtl(Duration.ofSeconds(30))).onLost(loss::complete);
      own.backUp();

      own.restore();

      assertThat(loss).succeedsWithin(PATIENCE).isEqualTo(LossReason.CLUSTER_CHANGED);
      holder.locks().acquire("job", ETCD.wait(PATIENCE)).close();
    } finally {
      own.stop();
    }
  }
}
