package dev.palisade.client;

import dev.palisade.client.internal.engine.WatchCall;
import dev.palisade.client.internal.transport.WatchDispatcher;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.WatchEvent;
import dev.palisade.proto.kv.WatchRevision;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Passes the changes of one watch to a subscriber, as many as it requests. Its state belongs to the
 * client's own thread; the methods of a subscription may be called from any.
 */
final class WatchSubscription extends WatchCall implements Flow.Subscription {
  /** What waits for the subscriber. */
  private record Item(Changes changes, long bytes) {}

  private final WatchDispatcher dispatcher;
  private final KeyRange range;
  private final boolean wantsProgress;
  private final Flow.Subscriber<? super Changes> subscriber;
  private final Executor callbacks;
  private final WireOrigins origins;
  private final ArrayDeque<Item> items = new ArrayDeque<>();

  /** Set by any thread: the subscriber gets nothing more, not even what waits in the executor. */
  private final AtomicBoolean isSilent = new AtomicBoolean();

  /** Until then, {@code onSubscribe} may still run on another thread. */
  private boolean isBegun;

  private long demand;
  private boolean delivering;
  private boolean over;
  private @Nullable Throwable end;

  WatchSubscription(
      WatchDispatcher dispatcher,
      KeyRange range,
      WatchOptions options,
      Flow.Subscriber<? super Changes> subscriber,
      Executor callbacks,
      WireOrigins origins) {
    super(origins.labelled(options.startOf(range)));
    this.origins = origins;
    this.dispatcher = dispatcher;
    this.range = range;
    this.wantsProgress = options.wantsProgress();
    this.subscriber = subscriber;
    this.callbacks = callbacks;
  }

  void begin() {
    boolean begun =
        dispatcher.run(
            engine -> {
              isBegun = true;
              deliver();
              if (!over) {
                engine.start(this);
              }
            });
    if (!begun) {
      isBegun = true;
      closed();
    }
  }

  @Override
  public void request(long count) {
    boolean isOpen =
        dispatcher.run(
            engine -> {
              if (count < 1) {
                engine.stop(this);
                items.clear(); // The error must not wait behind items that nobody requests.
                endWith(
                    new IllegalArgumentException(
                        "a request for " + count + " items; give at least 1"));
                return;
              }
              demand = demand + count < 0 ? Long.MAX_VALUE : demand + count;
              deliver();
            });
    if (!isOpen) { // The watch may have ended before the client did, with items left.
      signal(() -> fail(clientClosed()));
    }
  }

  @Override
  public void cancel() {
    isSilent.set(true);
    boolean unused =
        dispatcher.run(
            engine -> {
              over = true;
              items.clear();
              engine.stop(this);
            });
  }

  @Override
  protected long mostRevisionBytes() {
    return Runtime.getRuntime().maxMemory() / 2;
  }

  @Override
  protected void started(long fromRevision) {
    // The subscriber sees no difference.
  }

  @Override
  protected void received(WatchRevision revision) {
    origins.note(cluster(), revision);
    items.add(new Item(changesOf(revision), bytesOf(revision)));
    deliver();
  }

  /** Of several waiting marks, only the last one matters. */
  @Override
  protected void progressed(long revision) {
    if (!wantsProgress) {
      return;
    }
    origins.noteProgress(cluster(), revision);
    Item last = items.peekLast();
    if (last != null && last.changes.isProgress()) {
      items.removeLast();
    }
    items.add(new Item(new Changes(revision, new Hlc(0), List.of(), List.of()), 0));
    deliver();
  }

  @Override
  protected void refused(Error why) {
    endWith(Refusals.refused("watch of " + range, why));
  }

  @Override
  protected void closed() {
    items.clear(); // No thread is left that could deliver them.
    endWith(clientClosed());
  }

  private ClientClosedException clientClosed() {
    return new ClientClosedException("watch of " + range + ": the client was closed");
  }

  private void endWith(Throwable why) {
    end = why;
    deliver();
  }

  /** Delivers what was requested; a subscriber may request more in the meantime. */
  private void deliver() {
    if (delivering || !isBegun) {
      return;
    }
    delivering = true;
    while (!over && demand > 0 && !items.isEmpty()) {
      Item next = items.remove();
      demand--;
      signal(() -> pass(next));
    }
    delivering = false;
    Throwable why = end;
    if (!over && why != null && items.isEmpty()) {
      over = true;
      signal(() -> fail(why));
    }
  }

  /** An executor that was shut down ends the watch; only this thread is left to say so. */
  private void signal(Runnable call) {
    try {
      callbacks.execute(call);
    } catch (RuntimeException rejected) {
      abort(end == null ? rejected : end);
    }
  }

  /** The first signal, if it runs on an executor. */
  void subscribed() {
    try {
      subscriber.onSubscribe(this);
    } catch (Throwable thrown) {
      abort(thrown);
    }
  }

  /**
   * The node may send as much again once the subscriber has returned. A subscriber that throws gets
   * nothing more.
   */
  private void pass(Item item) {
    if (isSilent.get()) {
      return;
    }
    try {
      subscriber.onNext(item.changes);
      boolean unused = dispatcher.run(engine -> engine.consumed(this, item.bytes));
    } catch (Throwable thrown) {
      abort(thrown);
    }
  }

  private void abort(Throwable why) {
    fail(why);
    cancel();
  }

  private void fail(Throwable why) {
    if (isSilent.compareAndSet(false, true)) {
      Callbacks.run(subscriber, () -> subscriber.onError(why));
    }
  }

  private static Changes changesOf(WatchRevision revision) {
    return new Changes(
        revision.getRevision(),
        new Hlc(revision.getHlc()),
        revision.getTokensList().stream()
            .map(
                each ->
                    new Changes.CarriedToken(
                        new FenceToken(each.getFence(), each.getToken()), each.getHolder()))
            .toList(),
        revision.getEventsList().stream().map(WatchSubscription::changeOf).toList());
  }

  private static Changes.Change changeOf(WatchEvent event) {
    return new Changes.Change(
        Bytes.of(event.getKv().getKey()),
        event.getDeleted() ? Optional.empty() : Optional.of(WireResults.keyValue(event.getKv())),
        event.hasPrevious()
            ? Optional.of(WireResults.keyValue(event.getPrevious()))
            : Optional.empty(),
        event.getPreviousLeftOut());
  }
}
