package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.raft.clock.TimeSource;
import java.io.IOException;

/** Repeats one kind of work after a failure, so that it does not hold up the other kinds. */
final class Attempts {
  /** A new leader fails until it has applied what its predecessor sent. */
  private static final int QUIET_FAILURES = 3;

  private static final long PAUSE_MILLIS = 250;

  /** A copy of the cluster may be refused for months, and requests cost money. */
  private static final int QUICK_REFUSALS = 60;

  interface Work {
    /** Returns whether more is due at once. */
    boolean step() throws IOException;
  }

  private final Timer pause;
  private int failures;
  private long refusals;
  private volatile String problem = "";
  private volatile boolean isFull;

  Attempts(TimeSource time) {
    pause = new Timer(time);
  }

  /** Returns whether more is due at once. */
  boolean run(Work work) {
    if (!pause.isDue()) {
      return false;
    }
    try {
      boolean hasMore = work.step();
      reset();
      return hasMore;
    } catch (IOException e) {
      isFull = e instanceof Archive.FullException;
      failures = Math.min(failures, QUIET_FAILURES) + 1;
      refusals = e instanceof Ownership.RefusedException ? refusals + 1 : 0;
      pause.set(refusals > QUICK_REFUSALS ? Policy.INSPECT_MILLIS : failures * PAUSE_MILLIS);
      if (failures > QUIET_FAILURES) {
        problem = describe(e);
      }
      return false;
    }
  }

  void reset() {
    pause.ring();
    refusals = 0;
    failures = 0;
    problem = "";
    isFull = false;
  }

  boolean hasFailed() {
    return failures > 0;
  }

  /** Empty unless the work keeps failing. Any thread. */
  String problem() {
    return problem;
  }

  /** Whether the last attempt found no room. Any thread. */
  boolean isFull() {
    return isFull;
  }

  private static String describe(IOException failure) {
    if (failure instanceof Archive.FullException) {
      return "the target is full; give it more room, or shorten backup-keep-seconds: "
          + failure.getMessage();
    }
    return failure.getClass() == IOException.class || failure instanceof Ownership.RefusedException
        ? String.valueOf(failure.getMessage())
        : failure.toString();
  }
}
