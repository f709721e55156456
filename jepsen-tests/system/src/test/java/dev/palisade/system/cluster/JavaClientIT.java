package dev.palisade.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.QueueingSubscriber;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.Changes;
import dev.palisade.client.ClientClosedException;
import dev.palisade.client.ElectionListener;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.Leader;
import dev.palisade.client.Leadership;
import dev.palisade.client.LockHandle;
import dev.palisade.client.LossReason;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.client.Watch;
import dev.palisade.client.WatchIterator;
import dev.palisade.client.WatchOptions;
import dev.palisade.client.WriteOptions;
import dev.palisade.system.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The publishers of the Java client, against real nodes. */
@Timeout(400)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ResourceLock(ProcessCluster.SHARED)
@Tag("long")
class JavaClientIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final ProcessCluster nodes = ProcessCluster.shared();
  private final PalisadeClient client;

  JavaClientIT() throws Exception {

    client = settings().build();
  }

  private PalisadeClientBuilder settings() {
    return PalisadeClient.builder().endpoints(nodes.endpoints()).timeout(PATIENCE);
  }

  @AfterAll
  void end() {
    client.close();
  }

  @Test
  void aSubscriberGetsOnlyAsManyChangesAsItRequests() throws Exception {
    long first = client.put("demand/a", "1").revision();
    Watch watch = client.watch(KeyRange.prefix("demand/"), WatchOptions.fromRevision(first));
    QueueingSubscriber<Changes> slow = QueueingSubscriber.of(watch);
    QueueingSubscriber<Changes> fast = QueueingSubscriber.of(watch);
    assertThat(slow.next().revision()).isEqualTo(first);
    long second = client.put("demand/b", "2").revision();
    long third = client.put("demand/c", "3").revision();
    fast.next();
    fast.next();
    assertThat(fast.next().revision()).isEqualTo(third);

    assertThat(slow.items).isEmpty();
    assertThat(slow.next().revision()).isEqualTo(second);
    fast.subscription.join().request(0);
    assertThat(fast.failure.get()).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aWatchWithUnreadChangesEndsWithItsClient() throws Exception {
    WatchOptions all = WatchOptions.fromRevision(client.put("unread/a", "1").revision());
    PalisadeClient other = settings().build();
    Watch watch = other.watch(KeyRange.prefix("unread/"), all);
    QueueingSubscriber<Changes> idle = QueueingSubscriber.of(watch);
    try (WatchIterator changes = watch.iterator()) {
      QueueingSubscriber.of(watch).next(); // On the same stream, after the other two.
      other.close();
      assertThatThrownBy(() -> changes.poll(PATIENCE)).isInstanceOf(ClientClosedException.class);
    }
    assertThat(idle.failure).succeedsWithin(PATIENCE).isInstanceOf(ClientClosedException.class);
  }

  @Test
  void aSubscriberThatThrowsGetsNoChangeThatWaitedInItsExecutor() {
    WatchOptions all = WatchOptions.fromRevision(client.put("thrown/a", "1").revision());
    client.put("thrown/b", "2");
    BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    try (PalisadeClient other = settings().callbackExecutor(tasks::add).build()) {
      Watch watch = other.watch(KeyRange.prefix("thrown/"), all);
      Throwing subscriber = new Throwing();
      watch.subscribe(subscriber);
      tasks.remove().run();
      try (WatchIterator later = watch.iterator()) {
        later.next();
        later.next(); // By now, both changes wait for the subscriber.
      }
      await().atMost(Duration.ofSeconds(50)).until(() -> !tasks.isEmpty());
      tasks.remove().run();
      assertThat(subscriber.heard).containsExactly("next", "error");
    }
  }

  @Test
  void aWatchCanLeaveOutPutsOrDeletions() {
    long put = client.put("filtered", "1").revision();
    long deleted = client.delete("filtered").revision();
    long again = client.put("filtered", "2").revision();
    WatchOptions all = WatchOptions.fromRevision(put);
    KeyRange key = KeyRange.prefix("filtered");
    try (WatchIterator puts = client.watch(key, all.withoutDeletions()).iterator();
        WatchIterator deletions = client.watch(key, all.withoutPuts()).iterator()) {
      assertThat(List.of(puts.next(), puts.next(), deletions.next()))
          .extracting(Changes::revision)
          .containsExactly(put, again, deleted);
    }
  }

  @Test
  void aWatchUntilFencedEndsWithItsLock() throws Exception {
    QueueingSubscriber<Changes> subscriber;
    try (LockHandle held = client.locks().acquire("shard", AcquireOptions.standard().holder("a"))) {
      long written = client.put("shard/1", "x", WriteOptions.fencedBy(held)).revision();
      subscriber =
          QueueingSubscriber.of(
              client.watch(
                  KeyRange.prefix("shard/"), WatchOptions.fromRevision(written).untilFenced(held)));
      assertThat(subscriber.next().tokens())
          .containsExactly(new Changes.CarriedToken(held.token(), "a"));
    }
    assertThat(subscriber.failure.get()).isInstanceOf(FencedException.class);
  }

  @Test
  void aCandidateObservesItselfAndThenThatNobodyLeads() throws Exception {
    CompletableFuture<FenceToken> elected = new CompletableFuture<>();
    ElectionListener listener =
        new ElectionListener() {
          @Override
          public void onElected(FenceToken token) {
            elected.complete(token);
          }

          @Override
          public void onRevoked(LossReason reason) {}
        };
    QueueingSubscriber<Optional<Leader>> observer;
    try (Leadership leadership = client.elections().join("scheduler", "node-7", listener)) {
      FenceToken token = elected.get();
      observer = QueueingSubscriber.of(leadership.observe());
      assertThat(observer.next().map(Leader::token)).contains(token);
    }
    assertThat(observer.next()).isEmpty();
  }

  @Test
  void aLockRefusesToWaitOnTheThreadThatWouldReceiveIt() {
    LockHandle first = client.locks().acquire("outer", AcquireOptions.standard());
    CompletableFuture<Boolean> inCallback =
        client
            .locks()
            .acquireAsync("outer", AcquireOptions.standard())
            .thenApply(_ -> client.locks().get("inner").tryLock());
    CompletableFuture<String> message = inCallback.handle((_, failure) -> String.valueOf(failure));
    var unused = first.closeAsync();
    assertThat(message).succeedsWithin(PATIENCE).asString().contains("would wait for itself");
  }

  /** Asks for everything, and fails on each item. */
  private static final class Throwing implements Flow.Subscriber<Changes> {
    final List<String> heard = new ArrayList<>();

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Changes changes) {
      heard.add("next");
      throw new IllegalStateException("a defect of the subscriber");
    }

    @Override
    public void onError(Throwable failure) {
      heard.add("error");
    }

    @Override
    public void onComplete() {
      heard.add("complete");
    }
  }
}
