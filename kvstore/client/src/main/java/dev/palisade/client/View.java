package dev.palisade.client;

import com.google.protobuf.ByteString;
import dev.palisade.client.internal.engine.ViewKeeper;
import dev.palisade.client.internal.engine.ViewState;
import dev.palisade.client.internal.engine.WatchEngine;
import dev.palisade.client.internal.transport.WatchDispatcher;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.WatchRevision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of some keys that follows the store. It always equals the store at one revision, so
 * it never shows half of a transaction. It continues by itself after failures of nodes, compactions
 * and restores. While it cannot follow, it keeps its last snapshot and is not {@link #isInTouch in
 * touch}. Thread-safe. Close it.
 */
public final class View implements AutoCloseable {
  private static final long FIRST_WAIT_NANOS = 5_000_000;
  private static final long LONGEST_WAIT_NANOS = 250_000_000;

  private final Calls calls;
  private final WatchDispatcher watches;
  private final KeyRange range;
  private final Executor threads;
  private final Consumer<View> whenEnded;
  private final ViewKeeper keeper;

  /** Guards the listeners and all writes below. No code of the application runs under it. */
  private final Object lock = new Object();

  private final List<ViewDelivery> deliveries = new ArrayList<>();
  private volatile ViewState state = ViewState.UNLOADED;
  private volatile @Nullable Supplier<RefusedException> end;

  /** The first listing: its revision, when its latest page arrived, and whether that was all. */
  private long firstRevision;

  private long lastPageNanos;
  private boolean isListed;

  View(
      Calls calls,
      WatchDispatcher watches,
      KeyRange range,
      long maxBytes,
      Executor threads,
      Consumer<View> whenEnded) {
    this.calls = calls;
    this.watches = watches;
    this.range = Objects.requireNonNull(range, "range");
    this.threads = threads;
    this.whenEnded = whenEnded;
    keeper =
        new ViewKeeper(
            calls.thread(),
            watches.engine(),
            maxBytes,
            calls.defaultTimeout().toNanos(),
            new Receiver());
  }

  /** The newest state that it has, even while it is out of touch. Never waits or fails. */
  public ViewSnapshot snapshot() {
    return snapshotOf(state);
  }

  /** As {@link #awaitRevision(long, Duration)}, with the client's timeout. */
  public ViewSnapshot awaitRevision(long revision) {
    return awaitRevision(revision, calls.defaultTimeout());
  }

  /**
   * Waits for a snapshot at this revision or a later one. The revision need not have changed a key
   * of the view. Listeners may get that snapshot after this call has returned.
   *
   * @throws ClusterChangedException if this client knows the revision from another cluster than the
   *     one that answers now, or a restore has dropped it
   * @throws TimedOutException if the time is up; its cause says why the view is out of touch, if it
   *     is
   * @throws RefusedException if the view or the client is closed before, or the thread is
   *     interrupted
   */
  public ViewSnapshot awaitRevision(long revision, Duration timeout) {
    if (revision < 1) {
      throw new IllegalArgumentException("revision must be at least 1, was " + revision);
    }
    requireOtherThread();
    ViewState reached = awaitState(revision, timeout);
    long origin = calls.origins().ofRevision(revision);
    if (differ(origin, reached.cluster()) && !isInherited(revision, origin, reached.cluster())) {
      throw new ClusterChangedException(
              this + ": revision " + revision + " is one of another cluster; read the keys again",
              false)
          .withStackOfCaller();
    }
    return snapshotOf(reached);
  }

  private ViewState awaitState(long revision, Duration timeout) {
    long askNanos = nowNanos();
    long deadlineNanos = askNanos + Timeouts.requirePositive(timeout).toNanos();
    long pauseNanos = FIRST_WAIT_NANOS;
    synchronized (lock) {
      // A first identity may also be that of another cluster, which only a new listing shows.
      while (state.revision() < revision || state.cluster() != calls.origins().current()) {
        long now = nowNanos();
        if (now - deadlineNanos >= 0) {
          throw notReached(revision, timeout).withStackOfCaller();
        }
        if (now - askNanos >= 0) { // Unasked, a node tells of other keys' revisions once a second.
          boolean unused = watches.run(WatchEngine::askForProgress);
          askNanos = now + pauseNanos;
          pauseNanos = Math.min(2 * pauseNanos, LONGEST_WAIT_NANOS);
        }
        awaitNews(Math.min(deadlineNanos - now, askNanos - now));
      }
      return state;
    }
  }

  /** Only the store knows whether it was restored from a backup that has this revision. */
  private boolean isInherited(long revision, long origin, long cluster) {
    if (cluster == Origins.UNKNOWN) { // It was not restored, but may have got its identity since.
      return origin == calls.origins().current();
    }
    RangeQuery first = RangeQuery.over(range).keysOnly().limit(1);
    Request<RangeResult> read =
        KvRequests.range(first, ReadOptions.linearizable().atRevision(revision, origin));
    try {
      calls.await(read);
      return read.cluster() == cluster;
    } catch (CompactedException gone) {
      return gone.compactedRevision() != 0 && calls.origins().current() == cluster;
    }
  }

  /** Any answer tells the client of another cluster, but the view must list its keys again. */
  private boolean isOfAFormerCluster(ViewState shown) {
    return differ(shown.cluster(), calls.origins().current());
  }

  /** A new cluster serves before it has an identity, but none loses its own. */
  private static boolean differ(long earlier, long later) {
    return earlier != later && earlier != Origins.UNKNOWN;
  }

  /** Whether it follows the store, and has every write that was acknowledged 5 s ago or earlier. */
  public boolean isInTouch() {
    ViewState now = state;
    return end == null && now.isInTouch(nowNanos()) && !isOfAFormerCluster(now);
  }

  /**
   * Returns the newest snapshot if the view is in touch, and otherwise says why it is not.
   *
   * @throws TimedOutException if the cluster has not confirmed it for 5 s
   * @throws ClusterChangedException until it has listed the keys of a new cluster
   * @throws TooLargeException if the pairs exceed its limit
   * @throws AccessDeniedException if the caller may no longer read and watch them
   * @throws RefusedException for any other refusal, and if the view or the client is closed
   */
  public ViewSnapshot ensureInTouch() {
    ViewState now = state;
    RefusedException problem = problemOf(now);
    if (problem != null) {
      throw problem.withStackOfCaller();
    }
    return snapshotOf(now);
  }

  /** Tells a listener the current pairs, and then their changes. */
  public void addListener(ViewListener listener) {
    ViewDelivery delivery = new ViewDelivery(Objects.requireNonNull(listener, "listener"), threads);
    synchronized (lock) {
      requireOpen();
      deliveries.add(delivery);
      delivery.offer(state, problemOf(state));
    }
  }

  /** The listener gets nothing more, except a call that is under way. */
  public void removeListener(ViewListener listener) {
    synchronized (lock) {
      for (ViewDelivery each : List.copyOf(deliveries)) {
        if (each.listener == listener) {
          each.cancel();
          deliveries.remove(each);
        }
      }
    }
  }

  /** Stops following the store, removes the listeners, and ends every wait. Never waits itself. */
  @Override
  public void close() {
    synchronized (lock) {
      deliveries.forEach(ViewDelivery::cancel);
      deliveries.clear();
      endWith(() -> new RefusedException(this + ": the view was closed"));
    }
  }

  @Override
  public String toString() {
    return "view of " + range;
  }

  /** Waits for the first snapshot. Each page has the client's timeout, and so has all the rest. */
  void load() {
    requireOtherThread();
    Duration timeout = calls.defaultTimeout();
    synchronized (lock) {
      requireOpen();
      boolean unused = calls.thread().offer(keeper::start);
      while (!state.isLoaded()) {
        Error refusal = state.refusal();
        if (refusal != null) {
          throw Refusals.refused(toString(), refusal).withStackOfCaller();
        }
        if (firstRevision != 0 && nowNanos() - lastPageNanos > timeout.toNanos()) {
          throw new TimedOutException(
                  this
                      + ": loading made no progress for "
                      + timeout.toMillis()
                      + " ms; try again, or raise the client's timeout",
                  null)
              .withStackOfCaller();
        }
        awaitNews(LONGEST_WAIT_NANOS);
      }
    }
  }

  void clientClosed() {
    endWith(() -> new ClientClosedException(this + ": the client was closed"));
  }

  private void endWith(Supplier<RefusedException> why) {
    synchronized (lock) {
      if (end == null) {
        end = why;
        boolean unused = calls.thread().offer(keeper::close);
        whenEnded.accept(this);
        announce();
      }
    }
  }

  private void announce() {
    RefusedException problem = problemOf(state);
    deliveries.forEach(each -> each.offer(state, problem));
    lock.notifyAll();
  }

  private @Nullable RefusedException problemOf(ViewState shown) {
    Supplier<RefusedException> ended = end;
    if (ended != null) {
      return ended.get();
    }
    Error refusal = shown.refusal();
    if (refusal != null) {
      return Refusals.refused(toString(), refusal);
    }
    long now = nowNanos();
    if (shown.isInTouch(now)) {
      return isOfAFormerCluster(shown)
          ? new ClusterChangedException(
              this + ": another cluster answers now; the view lists its keys again", false)
          : null;
    }
    long millis = (now - shown.confirmedNanos()) / 1_000_000;
    return new TimedOutException(
        this
            + ": the cluster has not confirmed it for "
            + millis
            + " ms, so it may be out of date; it keeps trying",
        null);
  }

  private TimedOutException notReached(long revision, Duration timeout) {
    RefusedException problem = problemOf(state);
    return new TimedOutException(
        this
            + ": revision "
            + revision
            + " did not arrive within "
            + timeout.toMillis()
            + " ms; the view is at "
            + state.revision()
            + (problem == null ? "" : " (" + problem.getMessage() + ")"),
        problem);
  }

  private void awaitNews(long nanos) {
    requireOpen();
    try {
      TimeUnit.NANOSECONDS.timedWait(lock, nanos);
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      throw new RefusedException(this + ": interrupted", interrupt).withStackOfCaller();
    }
  }

  private void requireOpen() {
    Supplier<RefusedException> ended = end;
    if (ended != null) {
      throw ended.get().withStackOfCaller();
    }
  }

  private void requireOtherThread() {
    if (!calls.mayWait()) {
      throw new IllegalStateException(
          "waiting for the "
              + this
              + " would block the client's own thread, which updates it; use another thread, or give the builder a callbackExecutor");
    }
  }

  private long nowNanos() {
    return calls.thread().timers().nanoTime();
  }

  private static ViewSnapshot snapshotOf(ViewState state) {
    return new ViewSnapshot(state.keys(), state.revision());
  }

  /** Also notes which cluster the revisions come from, so that transactions can compare them. */
  private final class Receiver implements ViewKeeper.Owner {
    @Override
    public RangeRequest pageAfter(@Nullable ByteString key) {
      RangeQuery all = RangeQuery.over(range);
      RangeQuery rest = key == null ? all : all.after(Bytes.of(key));
      return KvRequests.range(rest, ReadOptions.linearizable()).onWire().getRange();
    }

    @Override
    public void published(ViewState next) {
      synchronized (lock) {
        if (end == null) {
          state = next;
          announce();
        }
      }
    }

    @Override
    public void listed(Result page) {
      calls.origins().note(Operation::getDefaultInstance, page);
      synchronized (lock) {
        if (firstRevision == 0 || (firstRevision == page.getRange().getRevision() && !isListed)) {
          firstRevision = page.getRange().getRevision();
          lastPageNanos = nowNanos();
          isListed = !page.getRange().getMore();
        }
      }
    }

    @Override
    public void watched(long cluster, WatchRevision changes) {
      calls.origins().note(cluster, changes);
    }
  }
}
