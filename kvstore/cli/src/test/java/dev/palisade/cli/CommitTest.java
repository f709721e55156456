package dev.palisade.cli;

import static dev.palisade.cli.ReplaceableNode.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.Bytes;
import dev.palisade.client.Changes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.FencedLock;
import dev.palisade.client.InvalidRequestException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.LockHandle;
import dev.palisade.client.OverQuotaException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.ReadOptions;
import dev.palisade.client.RefusedException;
import dev.palisade.client.Txn;
import dev.palisade.client.TxnResult;
import dev.palisade.client.UnknownOutcomeException;
import dev.palisade.client.WatchIterator;
import dev.palisade.client.WatchOptions;
import dev.palisade.client.WriteOptions;
import dev.palisade.proto.kv.Operation.RequestCase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A job that reads with its lock, and writes with its release, on a real node. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class CommitTest {
  private static final AcquireOptions FOR_LONG = AcquireOptions.ttl(Duration.ofHours(1));

  private final ReplaceableNode node;
  private final PalisadeClient client;
  private final PalisadeClient other;
  private final List<RequestCase> calls = new CopyOnWriteArrayList<>();

  /** Those that a transaction has ended in its own entry. */
  private final List<Long> endedLeases = new CopyOnWriteArrayList<>();

  private int tests;

  // Each test has its own.
  private String lock = "";
  private String key = "";

  CommitTest(@TempDir Path folder) throws IOException {
    node = new ReplaceableNode(folder);
    node.replaceBy("first");
    other = node.newClient();
    client =
        PalisadeClient.builder()
            .endpoints(node.endpoint)
            .timeout(PATIENCE)
            .onCalls(
                request -> {
                  calls.add(request.getRequestCase());
                  return (answer, _) -> {
                    if (answer != null && answer.getTxn().getLeaseEnded()) {
                      endedLeases.add(request.getTxn().getEndLease());
                    }
                  };
                })
            .build();
  }

  @BeforeEach
  void chooseNames() {
    lock = "lock-" + ++tests;
    key = "data-" + tests + "/key";
    other.put(key, "1");
    calls.clear();
  }

  @AfterAll
  void stop() throws IOException {
    client.close();
    other.close();
    node.stop();
  }

  static Stream<AcquireOptions> kinds() {
    return Stream.of(FOR_LONG, FOR_LONG.shared(), FOR_LONG.permits(1, 2), FOR_LONG.etcd());
  }

  private Txn put(String value) {
    return client.txn().thenPut(key, value);
  }

  private void assertEnded(LockHandle held) {
    assertThat(held.isHeld()).isFalse();
    assertThat(other.leases().state(held.lease())).isEmpty();
    other.locks().acquire(lock, FOR_LONG.wait(Duration.ZERO)).close();
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void oneEntryWritesAndReleases(AcquireOptions kind) {
    LockHandle held = client.locks().acquire(lock, kind);

    assertThat(held.commit(put("2").thenGet(key)).succeeded()).isTrue();
    held.close();

    assertThat(endedLeases).contains(held.lease());
    assertThat(other.get(key).text()).contains("2");
    assertEnded(held);
    assertThatIllegalStateException().isThrownBy(() -> held.commit(put("3")));
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void aFormerHolderWritesNothing(AcquireOptions kind) {
    LockHandle held = client.locks().acquire(lock, kind);
    other.leases().revoke(held.lease());

    assertThatExceptionOfType(FencedException.class).isThrownBy(() -> held.commit(put("2")));

    assertThat(other.get(key).text()).contains("1");
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void aFalseConditionAndARefusalReleaseToo(AcquireOptions kind) {
    LockHandle held = client.locks().acquire(lock, kind);
    assertThat(held.commit(put("2").ifAbsent(key)).succeeded()).isFalse();
    assertEnded(held);

    LockHandle refused = client.locks().acquire(lock, kind);
    assertThatExceptionOfType(InvalidRequestException.class)
        .isThrownBy(() -> refused.commit(put("2").thenPut("", "no key")));
    await().atMost(PATIENCE).untilAsserted(() -> assertEnded(refused));
    assertThat(other.get(key).text()).contains("1");
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void theTransactionKeepsItsMeaning(AcquireOptions kind) {
    Txn txn = put("2").ifValue(Bytes.of("absent"), Txn.Operator.NOT_EQUAL, Bytes.of("x"));
    try (LockHandle held = client.locks().acquire(lock, kind)) {
      if (held.token().isOfEtcdLock()) {
        assertThatIllegalArgumentException().isThrownBy(() -> held.commit(txn));
        assertThat(held.isHeld()).isTrue();
      } else {
        assertThat(held.commit(txn).succeeded()).isTrue();
      }
    }
  }

  @Test
  void theTokenProvesTheWriteAndItsHolderSawItLast() {
    client.locks().acquire(lock, FOR_LONG).close();
    other.fences().protect(key, lock);
    LockHandle held = client.locks().acquire(lock, FOR_LONG);
    FenceToken token = held.token();

    held.commit(put("2"));
    other.locks().run(lock, FOR_LONG, next -> next.commit(other.txn().thenPut(key, "3")));

    assertThat(other.get(key, ReadOptions.linearizable().asOfToken(token)).text()).contains("2");
  }

  @Test
  void theKeysOfTheLeaseEndInTheSameEntryAfterTheWrite() {
    LockHandle held = client.locks().acquire(lock, FOR_LONG);
    WriteOptions attached = WriteOptions.none().attachedTo(held.lease());
    client.put(key + "/old", "", attached);
    client.put(key + "/kept", "", attached);

    TxnResult done =
        held.commit(client.txn().thenPut(key + "/new", "", attached).thenPut(key + "/kept", ""));

    assertThat(endedLeases).contains(held.lease());
    KeyRange all = KeyRange.prefix(key + "/");
    assertThat(other.range(all).kvs()).map(kv -> kv.key().asText()).containsExactly(key + "/kept");
    assertThat(other.get(key + "/new", ReadOptions.linearizable().atRevision(done.revision())).kv())
        .isPresent();
  }

  @Test
  void aCommitThatItsQuotaRefusesReleases() {
    other.quotas().set(Bytes.of(key), 1_000);
    LockHandle held = client.locks().acquire(lock, FOR_LONG);

    assertThatExceptionOfType(OverQuotaException.class)
        .isThrownBy(() -> held.commit(put("x".repeat(2_000))));

    await().atMost(PATIENCE).untilAsserted(() -> assertEnded(held));
    assertThat(other.get(key).text()).contains("1");
  }

  @Test
  void aChildTokenEndsWithTheCommit() {
    LockHandle held = client.locks().acquire(lock, FOR_LONG);
    FenceToken child = other.fences().grantChild(held.token(), lock + "-task", "helper");

    held.commit(put("2"));

    assertThatExceptionOfType(FencedException.class)
        .isThrownBy(() -> other.put(key, "late", WriteOptions.fencedBy(child)));
  }

  @Test
  void aWatchGetsTheWriteWithItsTokenAndThenTheEndOfTheLeasesKeys() {
    LockHandle held = client.locks().acquire(lock, FOR_LONG);
    FenceToken token = held.token();
    long begun =
        client.put(key + "/mine", "", WriteOptions.none().attachedTo(held.lease())).revision();

    held.commit(put("2"));

    try (WatchIterator watch =
        other.watch(KeyRange.prefix(key), WatchOptions.after(begun)).iterator()) {
      Changes write = watch.poll(PATIENCE).orElseThrow();
      assertThat(write.tokens()).map(Changes.CarriedToken::token).containsExactly(token);
      assertThat(write.changes()).singleElement().matches(change -> !change.isDeletion());
      assertThat(watch.poll(PATIENCE).orElseThrow().changes())
          .singleElement()
          .matches(Changes.Change::isDeletion);
    }
  }

  @Test
  void aLeaseThatTheEntryCannotEndIsRevoked() {
    LockHandle held = client.locks().acquire(lock, FOR_LONG);
    client.put(key + "/mine", "", WriteOptions.none().attachedTo(held.lease()));

    held.commitAsync(put("2").thenDelete(KeyRange.prefix("nothing/"))).join();

    assertEnded(held);
    assertThat(other.get(key + "/mine").kv()).isEmpty();
  }

  @Test
  void aWaiterGetsWhatItsPredecessorHasCommittedWithoutACall() {
    LockHandle first = other.locks().acquire(lock, FOR_LONG);
    CompletableFuture<LockHandle> next =
        client.locks().acquireAsync(lock, FOR_LONG.reading(key, "absent"));
    await().atMost(PATIENCE).until(() -> other.locks().queue(lock).waiting() == 1);

    first.commit(other.txn().thenPut(key, "2"));

    try (LockHandle held = next.join()) {
      assertThat(held.read(key).text()).contains("2");
      assertThat(held.read("absent").kv()).isEmpty();
    }
    assertThat(calls).doesNotContain(RequestCase.GET);
  }

  @Test
  void aReadFollowsEveryWriteOfItsHolder() {
    AcquireOptions reading = FOR_LONG.reading(key);
    try (LockHandle held = client.locks().acquire(lock, reading)) {
      client.put("another key", "");
      assertThat(held.read(key).text()).contains("1");
      assertThat(calls).doesNotContain(RequestCase.GET);
      client.put(key, "2");
      assertThat(held.read(key).text()).contains("2");
    }
    try (LockHandle held = client.locks().acquire(lock, reading)) {
      other.put(key, "3", WriteOptions.fencedBy(held));
      assertThat(held.read(key).text()).contains("3");
    }
    try (LockHandle held = client.locks().acquire(lock, reading)) {
      client.txn().thenDelete(KeyRange.prefix("data-" + tests + "/")).commit();
      assertThat(held.read(key).kv()).isEmpty();
    }
  }

  @Test
  void aValueThatDidNotComeIsReadWithTheToken() {
    other.put(key, "x".repeat(20_000));
    LockHandle held = client.locks().acquire(lock, FOR_LONG.reading(key, "small"));

    assertThat(held.read("small").kv()).isEmpty();
    assertThat(calls).doesNotContain(RequestCase.GET);
    assertThat(held.read(key).text().orElseThrow()).hasSize(20_000);

    held.close();
    assertThatExceptionOfType(FencedException.class).isThrownBy(() -> held.read("small"));
  }

  @Test
  void badKeysToReadAreRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> FOR_LONG.reading(key).permits(1, 2));
    assertThatIllegalArgumentException().isThrownBy(() -> FOR_LONG.permits(1, 2).reading(key));
    String[] many = IntStream.range(0, 17).mapToObj(Integer::toString).toArray(String[]::new);
    assertThatExceptionOfType(RefusedException.class)
        .isThrownBy(() -> client.locks().acquire(lock, FOR_LONG.reading(many)))
        .withMessageContaining("17 keys to read with a lock; give at most 16");
    assertThatExceptionOfType(RefusedException.class)
        .isThrownBy(() -> client.locks().acquire(lock, FOR_LONG.reading("")))
        .withMessageContaining("has 0 bytes");
  }

  /** Also with two locks in turn, where a grant may come before the previous job's write. */
  @Test
  void loopsThatOverlapTheirCommitsLoseNoCount() {
    try (var threads = Executors.newFixedThreadPool(4)) {
      IntStream.range(0, 4).forEach(_ -> threads.execute(() -> count(List.of(lock))));
    }
    count(List.of(lock, lock + "-b"));

    assertThat(other.get(key).text()).contains("251");
  }

  private void count(List<String> locks) {
    CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    for (int i = 0; i < 50; i++) {
      LockHandle held = client.locks().acquire(locks.get(i % locks.size()), FOR_LONG.reading(key));
      last.join();
      long count = Long.parseLong(held.read(key).text().orElseThrow());
      last = held.commitAsync(put(Long.toString(count + 1)));
    }
    last.join();
  }

  @Test
  void neitherCancellingNorClosingStopsACommit() {
    PalisadeClient closing = node.newClient();
    LockHandle held = closing.locks().acquire(lock, FOR_LONG);

    held.commitAsync(closing.txn().thenPut(key, "2")).cancel(true);
    closing.close();

    assertThat(other.get(key).text()).contains("2");
    assertEnded(held);
  }

  @Test
  void anInterruptStopsNeitherTheWriteNorTheRelease() {
    LockHandle held = client.locks().acquire(lock, FOR_LONG);

    Thread.currentThread().interrupt();
    try {
      held.commit(put("2"));
    } catch (UnknownOutcomeException interruptedBeforeItsAnswer) {
      held.close();
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }

    assertEnded(held);
    assertThat(other.get(key).text()).contains("2");
  }

  @Test
  void aFencedLockCommitsOnlyItsLastHold() {
    FencedLock fenced = client.locks().get(lock, FOR_LONG.reading(key));
    fenced.lock();
    fenced.lock();
    assertThatIllegalStateException().isThrownBy(() -> fenced.commit(put("2")));
    fenced.unlock();

    fenced.commit(put(fenced.read(key).text().orElseThrow() + "2"));

    assertThat(fenced.isHeldByCurrentThread()).isFalse();
    fenced.unlock();
    assertThat(fenced.isIdle()).isTrue();
    assertThat(other.get(key).text()).contains("12");
    assertThat(fenced.tryLock()).isTrue();
    fenced.unlock();
  }
}
