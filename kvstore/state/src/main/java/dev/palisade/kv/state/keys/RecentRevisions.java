package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.keys.Revision.CarriedToken;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The newest revisions in memory, so that watches which keep up need not read the store. It keeps
 * nothing until {@link #open}, and then a limited number of bytes: the oldest go first. A revision
 * appears here once it is in the store. The applying thread writes; any thread may read.
 */
public final class RecentRevisions {
  private static final long MOST_BYTES = 1 << 20;

  /** While previous versions are kept: the largest value and the one that it replaces fit. */
  private static final long MOST_BYTES_WITH_PREVIOUS = 4 << 20;

  // Of the applying thread: the revisions of the current batch, unless they are too many.
  private List<Revision> gathered = new ArrayList<>();
  private List<Revision.Change> changes = new ArrayList<>();
  private long gatheredBytes;
  private long lastGathered;
  private long mostBytes = MOST_BYTES;

  private volatile @Nullable Runnable news;
  private volatile @Nullable Predicate<byte[]> withPrevious;

  // Guarded by this.
  private final ArrayDeque<Revision> kept = new ArrayDeque<>();
  private long keptBytes;
  private long newest;

  /** Every revision after this one is kept. */
  private long completeAfter;

  RecentRevisions() {}

  public boolean isOpen() {
    return news != null;
  }

  /**
   * Keeps every revision from now on. Called by the applying thread, between batches.
   *
   * @param revision the newest one of the state
   * @param listener is called by the applying thread after each batch with new revisions
   */
  public synchronized void open(long revision, Runnable listener) {
    kept.clear();
    keptBytes = 0;
    newest = revision;
    completeAfter = revision;
    news = listener;
  }

  /**
   * Later changes of these keys come with the versions that they replace, as far as those fit. Each
   * costs the applying thread a read.
   *
   * @param keys is called by the applying thread; null for no key
   */
  public void keepPreviousOf(@Nullable Predicate<byte[]> keys) {
    withPrevious = keys;
  }

  /** Stops keeping revisions. */
  public synchronized void close() {
    news = null;
    withPrevious = null;
    kept.clear();
    keptBytes = 0;
    completeAfter = Long.MAX_VALUE;
  }

  /** The newest revision that was kept, or with which it was opened. */
  public synchronized long newest() {
    return newest;
  }

  /** Every revision after this one is kept at the moment. */
  public synchronized long completeAfter() {
    return completeAfter;
  }

  /** All revisions after this one, oldest first; null if some are no longer kept. */
  public synchronized @Nullable List<Revision> after(long revision) {
    if (revision < completeAfter) {
      return null;
    }
    List<Revision> found = new ArrayList<>();
    for (Iterator<Revision> each = kept.descendingIterator(); each.hasNext(); ) {
      Revision next = each.next();
      if (next.number() <= revision) {
        break;
      }
      found.add(next);
    }
    return found.reversed();
  }

  void begin(long revision, long hlc, List<CarriedToken> tokens) {
    if (isOpen()) {
      if (gatheredBytes == 0) {
        mostBytes = withPrevious == null ? MOST_BYTES : MOST_BYTES_WITH_PREVIOUS;
      }
      lastGathered = revision;
      changes = new ArrayList<>(1);
      gather(new Revision(revision, hlc, tokens, changes));
    }
  }

  /**
   * An epoch begins with this revision. Watches then read the store, which tells those that come
   * from a lost history.
   */
  public void jumpTo(long revision) {
    if (isOpen()) {
      lastGathered = revision;
      gatheredBytes = mostBytes + 1;
    }
  }

  private void gather(Revision revision) {
    gatheredBytes += Revision.OVERHEAD_BYTES;
    if (gatheredBytes <= mostBytes) {
      gathered.add(revision);
    }
  }

  /** Whether the change that replaces this version should come with it. */
  boolean wantsPrevious(Version replaced) {
    Predicate<byte[]> keys = withPrevious;
    return keys != null
        && gatheredBytes + replaced.valueBytes() <= mostBytes
        && keys.test(replaced.key());
  }

  void change(Version version, byte[] value, boolean replaces, @Nullable KeyValue previous) {
    if (isOpen()) {
      Revision.Change change = new Revision.Change(version.pair(value), replaces, previous);
      gatheredBytes += change.bytes();
      if (gatheredBytes <= mostBytes) {
        changes.add(change);
      } else {
        gathered.clear();
      }
    }
  }

  /** The gathered revisions are in the store. */
  void publish() {
    Runnable listener = news;
    if (gatheredBytes == 0) {
      return;
    }
    if (listener != null) {
      keep();
      listener.run();
    }
    gathered = new ArrayList<>();
    gatheredBytes = 0;
  }

  private synchronized void keep() {
    if (gatheredBytes > mostBytes) {
      kept.clear();
      keptBytes = 0;
      newest = lastGathered;
      completeAfter = lastGathered;
      return;
    }
    for (Revision revision : gathered) {
      kept.addLast(revision);
      keptBytes += revision.bytes();
      newest = revision.number();
      while (keptBytes > mostBytes) {
        Revision oldest = kept.removeFirst();
        keptBytes -= oldest.bytes();
        completeAfter = oldest.number();
      }
    }
  }
}
