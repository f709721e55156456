package dev.palisade.raft.replica;

import dev.palisade.raft.Entry;
import dev.palisade.raft.Origin;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The commands that this replica looks for in what it applies, by their {@link Origin}. Each is
 * removed once, under the lock, and ended outside of it. Thread-safe.
 *
 * @param <R> the state machine's result
 */
public final class AwaitedEntries<R> {
  private record Awaited<R>(long term, AwaitedEntry<R> entry) {}

  private final long run;
  private final AtomicLong lastNumber = new AtomicLong();

  // Guarded by this.
  private final LinkedHashMap<Origin, Awaited<R>> awaited = new LinkedHashMap<>();
  private long appliedTerm;

  /**
   * @param run random, and different for each replica and each of its starts
   */
  AwaitedEntries(long run) {
    this.run = run;
  }

  /** A mark that no other command has, with a higher number than all before it. */
  public Origin newOrigin() {
    return new Origin(run, lastNumber.incrementAndGet());
  }

  /**
   * Looks for a command. Call it before this replica can have applied it.
   *
   * @param term the only one in which a leader appends it
   */
  public void await(Origin origin, long term, AwaitedEntry<R> entry) {
    synchronized (this) {
      if (term >= appliedTerm) {
        awaited.put(origin, new Awaited<>(term, entry));
        return;
      }
    }
    entry.lost();
  }

  /** Nobody waits for this command any longer. */
  public synchronized void forget(Origin origin) {
    awaited.remove(origin);
  }

  synchronized boolean isEmpty() {
    return awaited.isEmpty();
  }

  /** These entries were applied with these results. */
  void applied(List<Entry> entries, List<R> results) {
    List<Runnable> endings = new ArrayList<>();
    synchronized (this) {
      for (int i = 0; i < entries.size() && !awaited.isEmpty(); i++) {
        Origin origin = entries.get(i).origin();
        Awaited<R> found = origin == null ? null : awaited.remove(origin);
        if (found != null) {
          R result = results.get(i);
          endings.add(() -> found.entry().applied(result));
        }
      }
      long term = entries.getLast().id().term();
      if (term > appliedTerm) {
        appliedTerm = term;
        takeLost(endings);
      }
    }
    endings.forEach(Runnable::run);
  }

  private void takeLost(List<Runnable> endings) {
    for (Iterator<Awaited<R>> each = awaited.values().iterator(); each.hasNext(); ) {
      Awaited<R> next = each.next();
      if (next.term() < appliedTerm) {
        each.remove();
        endings.add(next.entry()::lost);
      }
    }
  }

  /** This replica will not see all further entries. */
  void skipped() {
    List<Awaited<R>> all;
    synchronized (this) {
      all = List.copyOf(awaited.values());
      awaited.clear();
    }
    all.forEach(each -> each.entry().untraceable());
  }
}
