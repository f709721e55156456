package dev.palisade.client;

import com.google.common.util.concurrent.MoreExecutors;
import dev.palisade.client.internal.transport.WatchDispatcher;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;

/**
 * The changes of some keys. Nothing happens before {@link #subscribe} or {@link #iterator}; each of
 * them begins a watch of its own, from the same revision.
 *
 * <p>A watch delivers every change once, in the order of revisions, and all changes of a revision
 * together. It continues by itself, on another node if necessary, until it is cancelled or cannot
 * continue. Then it ends with a {@link RefusedException}; with a {@link CompactedException} if
 * changes that it has not delivered are gone, or if its position belongs to another cluster. In
 * this case read the keys again, and watch {@link WatchOptions#after after} the revision of that
 * read.
 *
 * <p>A subscriber gets as many items as it requests. Until it requests more, at most 256 KiB of
 * changes and one revision wait in the client, and the rest stays in the store.
 */
public final class Watch implements Flow.Publisher<Changes> {
  private final WatchDispatcher dispatcher;
  private final KeyRange range;
  private final WatchOptions options;
  private final Calls calls;

  Watch(WatchDispatcher dispatcher, KeyRange range, WatchOptions options, Calls calls) {
    this.dispatcher = dispatcher;
    this.range = range;
    this.options = options;
    this.calls = calls;
  }

  /**
   * Begins a watch. The subscriber is called on the client's own thread, where it must not block,
   * unless {@link PalisadeClientBuilder#callbackExecutor} says otherwise. Whatever {@code onNext}
   * throws ends the watch, and is passed to {@code onError}.
   */
  @Override
  public void subscribe(Flow.Subscriber<? super Changes> subscriber) {
    Objects.requireNonNull(subscriber, "subscriber");
    Executor callbacks = calls.callbacks();
    CallbackWatch watch = calls.watch();
    Executor executor =
        callbacks == null
            ? watch::run
            : MoreExecutors.newSequentialExecutor(task -> watch.runOn(callbacks, task));
    WatchSubscription subscription =
        new WatchSubscription(dispatcher, range, options, subscriber, executor, calls.origins());
    if (callbacks == null) {
      subscriber.onSubscribe(subscription);
    } else {
      executor.execute(subscription::subscribed);
    }
    subscription.begin();
  }

  /** Begins a watch for one thread, which waits for changes. Close it. */
  public WatchIterator iterator() {
    WatchIterator iterator = new WatchIterator(dispatcher);
    WatchSubscription subscription =
        new WatchSubscription(
            dispatcher, range, options, iterator.subscriber(), Runnable::run, calls.origins());
    iterator.subscriber().onSubscribe(subscription);
    subscription.begin();
    return iterator;
  }

  @Override
  public String toString() {
    return "watch of " + range;
  }
}
