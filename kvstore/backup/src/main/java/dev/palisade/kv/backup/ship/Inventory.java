package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.LogPiece;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The objects of the newest moment that this node has written or found whole: a base, and the log
 * after it. Thread-safe.
 */
final class Inventory {
  /** Sixteen hours of log. A base is due after one. */
  static final int MOST_PIECES = 57_600;

  private final TreeSet<LogPiece> pieces =
      new TreeSet<>(Comparator.comparingLong(LogPiece::last).thenComparingLong(LogPiece::first));
  private @Nullable Base base;
  private Restorable restorable = Restorable.NOTHING;

  synchronized Restorable restorable() {
    return restorable;
  }

  synchronized @Nullable Base base() {
    return base;
  }

  /** By their ends. */
  synchronized List<LogPiece> pieces() {
    return List.copyOf(pieces);
  }

  /** The last of the missing entries that cut later pieces off; 0 if none are cut off. */
  synchronized long endOfGap() {
    return base == null
        ? 0
        : beyond().stream().mapToLong(piece -> piece.first() - 1).min().orElse(0);
  }

  synchronized void add(LogPiece piece) {
    pieces.add(piece);
    if (pieces.size() > MOST_PIECES) {
      pieces.pollLast();
    }
    extend();
  }

  synchronized void remove(List<LogPiece> lost) {
    lost.forEach(pieces::remove);
    restOn(base);
  }

  /** Counts from this base on. The earlier moments stay if their log reaches it. */
  synchronized void restOn(@Nullable Base whole) {
    base = whole;
    if (whole == null) {
      restorable = Restorable.NOTHING;
      return;
    }
    boolean isReached = whole.index() <= restorable.index();
    long fromHlc = isReached ? Math.min(restorable.fromHlc(), whole.hlc()) : whole.hlc();
    restorable = new Restorable(fromHlc, whole.hlc(), whole.index());
    pieces.removeIf(piece -> piece.last() <= whole.index());
    extend();
  }

  /** The moments before its base can be restored back to this one. */
  synchronized void reachesBackTo(long fromHlc) {
    if (base != null) {
      restorable =
          new Restorable(Math.min(fromHlc, base.hlc()), restorable.hlc(), restorable.index());
    }
  }

  synchronized void clear() {
    pieces.clear();
    restOn(null);
  }

  private void extend() {
    if (base == null) {
      return;
    }
    for (LogPiece piece : beyond()) {
      if (piece.first() <= restorable.index() + 1) {
        restorable = new Restorable(restorable.fromHlc(), piece.hlc(), piece.last());
      }
    }
  }

  private SortedSet<LogPiece> beyond() {
    return pieces.tailSet(new LogPiece(0, restorable.index() + 1, 0, 0, 0));
  }
}
