package dev.palisade.kv.edge.watch;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateView;
import dev.palisade.raft.clock.TimeSource;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The compacted revisions that watches of this node still lack, in views from just before each
 * compaction. So a compaction neither waits for a watch nor overtakes it. A view keeps no rows in
 * the heap, but the store cannot free their space on the disk, so the age and the number of views
 * are limited. Thread-safe.
 */
final class HeldHistory {
  /** A client that reads nothing for this long holds no view. */
  static final int PATIENCE_SECONDS = 30;

  /** One that reads more slowly than others write would hold more and more. */
  private static final int MOST_SECONDS = 600;

  private static final int MOST_VIEWS = 1_024;

  /**
   * A view with the changes after one revision, up to the newest of its time.
   *
   * @param through the revision of the last compaction that it covers
   * @param sinceNanos the time of that compaction
   */
  private record Held(StateView view, long after, long newest, long through, long sinceNanos) {}

  private final Supplier<KvStateMachine> state;
  private final BooleanSupplier lacksSpace;
  private final TimeSource time;

  /** The oldest first. */
  private final ArrayDeque<Held> views = new ArrayDeque<>();

  /** The state of the views; null while nobody watches. */
  private @Nullable KvStateMachine owner;

  private long sharedFrom;

  HeldHistory(Supplier<KvStateMachine> state, BooleanSupplier lacksSpace, TimeSource time) {
    this.state = state;
    this.lacksSpace = lacksSpace;
    this.time = time;
  }

  /** Holds what is compacted from now on. Called by the applying thread, between batches. */
  synchronized void open() {
    follow().beforeCompaction(this::hold);
  }

  /** Nobody watches. */
  synchronized void close() {
    while (!views.isEmpty()) {
      views.removeFirst().view.close();
    }
    owner = null;
  }

  /** A snapshot replaces the store, whose views can then no longer be read. */
  private KvStateMachine follow() {
    KvStateMachine machine = state.get();
    if (machine != owner) {
      close();
      owner = machine;
    }
    return machine;
  }

  private synchronized void hold(long through) {
    if (owner == null) {
      return;
    }
    KvStateMachine machine = follow();
    long now = time.monotonicNanos();
    if (!views.isEmpty() && through <= views.getLast().newest) {
      Held last = views.removeLast();
      views.add(new Held(last.view, last.after, last.newest, through, now));
      return;
    }
    if (views.size() == MOST_VIEWS) {
      if (views.getFirst().through >= sharedFrom) {
        return; // All watches need the oldest, and may find the newest revisions in memory.
      }
      views.removeFirst().view.close();
    }
    StateView view = machine.view();
    view.idle();
    views.add(new Held(view, view.changes().compactedRevision(), machine.revision(), through, now));
  }

  /**
   * A view with the changes of this revision, or else with the next ones that are left. The caller
   * closes it. Called by the applying thread, between batches.
   */
  synchronized StateView viewFrom(long revision) {
    KvStateMachine machine = follow();
    return views.stream()
        .filter(held -> revision <= held.through)
        .findFirst()
        .map(held -> held.view.retain())
        .orElseGet(machine::view);
  }

  /** No view helps a watch that lacks this revision or an earlier one. */
  synchronized long lostRevision() {
    return views.isEmpty() ? 0 : views.getFirst().after;
  }

  /**
   * Closes the views that nobody needs, and those that are too old.
   *
   * @param shared the first revision that the watches at the shared position lack
   * @param lagging the same for the other watches whose clients read
   */
  synchronized void release(long shared, long lagging, long nowNanos) {
    sharedFrom = shared;
    while (!views.isEmpty() && !stays(views.getFirst(), lagging, nowNanos)) {
      views.removeFirst().view.close();
    }
  }

  private boolean stays(Held held, long lagging, long nowNanos) {
    long seconds = (nowNanos - held.sinceNanos) / 1_000_000_000;
    if (held.through >= sharedFrom) {
      return seconds < MOST_SECONDS;
    }
    return held.through >= lagging
        && seconds < (lacksSpace.getAsBoolean() ? PATIENCE_SECONDS : MOST_SECONDS);
  }
}
