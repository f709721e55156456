package dev.palisade.client;

import com.google.protobuf.ByteString;
import dev.palisade.client.internal.engine.Platform;
import dev.palisade.client.internal.transport.WatchDispatcher;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/** Wakes the waiter of an etcd lock by a watch of the key before its own. */
record WatchedDeletions(WatchDispatcher watches, WireOrigins origins, Platform platform)
    implements LockOfKeys.Deletions {
  /** A waiter whose watch fails, for example for lack of the right, asks this often instead. */
  static final long POLL_MILLIS = 250;

  @Override
  public void await(
      ByteString key, long revision, long cluster, Duration atMost, Consumer<Boolean> then) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    WatchSubscription watch =
        new WatchSubscription(
            watches,
            KeyRange.key(Bytes.of(key)),
            WatchOptions.after(revision).ofCluster(cluster).withoutPuts(),
            new Waker(over, platform),
            Runnable::run,
            origins);
    watch.request(1);
    watch.begin();
    platform.after(atMost.toMillis(), () -> over.complete(false));
    var unused =
        over.thenAccept(
            isGone -> {
              watch.cancel();
              then.accept(isGone);
            });
  }

  private record Waker(CompletableFuture<Boolean> over, Platform platform)
      implements Flow.Subscriber<Changes> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {}

    @Override
    public void onNext(Changes deletion) {
      over.complete(true);
    }

    @Override
    public void onError(Throwable failure) {
      platform.after(POLL_MILLIS, () -> over.complete(false));
    }

    @Override
    public void onComplete() {}
  }
}
