package dev.palisade.raft.detect;

import dev.palisade.raft.detect.Report.Duration;
import dev.palisade.raft.detect.Sample.Work;

/**
 * Follows one kind of work of a node from window to window, and learns how long it usually takes.
 * What is usual follows a faster pace within seconds and a slower one within a minute; a pace of
 * less than a third is learned only if it lasts for about ten minutes. Not thread-safe.
 */
final class WorkWatch {
  /** A mean needs this many pieces, unless fewer already took half a window. */
  private static final int LEAST_PIECES = 3;

  private static final long HALF_A_WINDOW_NANOS = 250_000_000;

  private static final long LONG_PENDING_NANOS = 50_000_000;

  private Work before = Work.NONE;
  private long usualMicros;
  private long lastMeanMicros;
  private long shownCount;
  private long usualEntryNanos;

  /** The window that ends now. */
  Duration next(Work now) {
    if (now.count() < before.count()) {
      before = Work.NONE; // A new leadership counts from 0.
    }
    long pieces = now.count() - before.count();
    boolean isPending = now.pendingNanos() >= LONG_PENDING_NANOS;
    boolean isBusy = now.totalNanos() - before.totalNanos() >= HALF_A_WINDOW_NANOS;
    if (pieces < LEAST_PIECES && !isPending && !isBusy) {
      return Duration.NONE; // The next window includes them.
    }
    long mean = pieces == 0 ? 0 : (now.totalNanos() - before.totalNanos()) / pieces / 1_000;
    before = now;
    long micros = Math.max(1, Math.max(mean, isPending ? now.pendingNanos() / 1_000 : 0));
    Duration window = new Duration(micros, usualMicros);
    usualMicros = learn(usualMicros, micros);
    return window;
  }

  /**
   * As {@link #next}, for a disk, which others are compared with even if it ends few writes. A long
   * write is expected to take as long as the last ones. Few writes accuse nobody, but they show
   * that the disk works as usual.
   */
  Duration nextOfDisk(Work now) {
    long pieces = now.count() - before.count();
    if (pieces > 0) {
      lastMeanMicros = (now.totalNanos() - before.totalNanos()) / pieces / 1_000;
    }
    boolean hasWritten = now.count() != shownCount;
    shownCount = now.count();
    Duration window = next(now);
    if (!window.equals(Duration.NONE)) {
      return new Duration(Math.max(window.micros(), lastMeanMicros), window.usualMicros());
    }
    return hasWritten && lastMeanMicros < 3 * usualMicros
        ? new Duration(Math.max(1, lastMeanMicros), usualMicros)
        : window;
  }

  /**
   * As {@link #next}, for work that takes longer the more entries a piece has. What is usual grows
   * with them, so a node is not slow just because it has more to do.
   */
  Duration nextBySize(Work now) {
    long pieces = now.count() - before.count();
    long entries = now.entries() - before.entries();
    long nanos = now.totalNanos() - before.totalNanos();
    Duration window = next(now);
    if (window.equals(Duration.NONE) || pieces <= 0 || entries <= 0) {
      return window;
    }
    long forThisSize = usualEntryNanos * entries / pieces / 1_000;
    usualEntryNanos = learn(usualEntryNanos, Math.max(1, nanos / entries));
    return new Duration(window.micros(), Math.max(window.usualMicros(), forThisSize));
  }

  private static long learn(long usual, long now) {
    if (usual == 0) {
      return now;
    }
    if (now < usual) {
      return usual - (usual - now) / 8;
    }
    return usual + (now <= 3 * usual ? (now - usual) / 32 : 1 + usual / 1_024);
  }
}
