package dev.palisade.client;

import dev.palisade.client.internal.transport.WatchDispatcher;
import java.time.Duration;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the changes of a {@link Watch}, one revision at a time. For one thread; any thread may
 * close it, which ends the iteration.
 */
public final class WatchIterator implements Iterator<Changes>, AutoCloseable {
  /** An item, or the end. */
  private record Arrival(@Nullable Changes changes, @Nullable Throwable failure) {}

  private static final Arrival CLOSED = new Arrival(null, null);

  private final WatchDispatcher dispatcher;
  private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
  private final Subscriber subscriber = new Subscriber();
  private @Nullable Arrival next;
  private boolean hasRequested;

  WatchIterator(WatchDispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  Flow.Subscriber<Changes> subscriber() {
    return subscriber;
  }

  /**
   * Waits for the next changes; false once this was closed.
   *
   * @throws RefusedException if the watch has ended; see {@link Watch}
   */
  @Override
  public boolean hasNext() {
    while (next == null) {
      await(Long.MAX_VALUE);
    }
    return isThere();
  }

  /** As {@link #hasNext}, and then returns them. */
  @Override
  public Changes next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the watch was closed");
    }
    return take();
  }

  /** The next changes; empty if none arrive within this time, or this was closed. */
  public Optional<Changes> poll(Duration timeout) {
    if (next == null) {
      await(TimeUnit.NANOSECONDS.convert(timeout));
    }
    return next != null && isThere() ? Optional.of(take()) : Optional.empty();
  }

  private boolean isThere() {
    Arrival arrival = next;
    if (arrival != null && arrival.failure instanceof PalisadeException) {
      throw ((PalisadeException) arrival.failure).withStackOfCaller();
    }
    return arrival != null && arrival.changes != null;
  }

  private Changes take() {
    Arrival arrival = next;
    if (arrival == null || arrival.changes == null) {
      throw new NoSuchElementException();
    }
    next = null;
    return arrival.changes;
  }

  private void await(long nanos) {
    if (dispatcher.isCurrent()) {
      throw new IllegalStateException(
          "waiting for changes on the client's own thread would wait for itself; use subscribe");
    }
    try {
      if (!hasRequested) {
        hasRequested = true;
        subscriber.requestOne();
      }
      next = arrivals.poll(nanos, TimeUnit.NANOSECONDS);
      hasRequested = next == null;
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      throw new RefusedException("watch: interrupted", interrupt).withStackOfCaller();
    }
  }

  /** Ends the watch, and wakes the thread that waits for changes. */
  @Override
  public void close() {
    subscriber.cancel();
    arrivals.add(CLOSED);
  }

  /** Requests one item when the iterating thread waits for one. */
  private final class Subscriber implements Flow.Subscriber<Changes> {
    private volatile Flow.@Nullable Subscription subscription;

    void requestOne() {
      Flow.Subscription to = subscription;
      if (to != null) {
        to.request(1);
      }
    }

    void cancel() {
      Flow.Subscription to = subscription;
      if (to != null) {
        to.cancel();
      }
    }

    @Override
    public void onSubscribe(Flow.Subscription to) {
      subscription = to;
    }

    @Override
    public void onNext(Changes changes) {
      arrivals.add(new Arrival(changes, null));
    }

    @Override
    public void onError(Throwable failure) {
      arrivals.add(new Arrival(null, failure));
    }

    @Override
    public void onComplete() {
      arrivals.add(CLOSED);
    }
  }
}
