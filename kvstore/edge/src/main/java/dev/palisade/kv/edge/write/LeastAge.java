package dev.palisade.kv.edge.write;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Query;
import dev.palisade.raft.clock.Hlc;
import dev.palisade.raft.clock.TimeSource;
import java.util.ArrayDeque;

/**
 * Knows which revisions are too young for automatic compaction. Thread-safe.
 *
 * <p>Timestamps do not tell an age: a clock that is ahead once makes all earlier entries look old,
 * and then time seems to stand still. So each node notes by its monotonic clock when it saw a
 * timestamp, also while it follows.
 */
final class LeastAge {
  /**
   * What a node finds at its start counts as new. After this long, its clock is trusted to tell
   * that age, or nodes that restart more often than the history is long would never compact.
   */
  private static final long TRUST_CLOCK_AFTER_MILLIS = 3_600_000;

  /** A search reads about twenty rows, so the limit moves no more often than this. */
  private static final long LEAST_STEP_MILLIS = 100;

  private static final long MOST_SAMPLES = 6_000;
  private static final byte[] ANY_KEY = {0};

  private record Sample(long uptimeMillis, long appliedHlc) {}

  private final long keepMillis;
  private final long stepMillis;
  private final TimeSource time;
  private final long startedNanos;

  // Of the thread that ticks.
  private final ArrayDeque<Sample> young = new ArrayDeque<>();
  private long nextSampleMillis;

  /** Entries up to this timestamp are old enough. */
  private volatile long oldHlc;

  // Of the applying thread.
  private long searchedHlc;
  private long oldRevision;

  /**
   * Creates it for this age.
   *
   * @param keepSeconds for how long a revision stays readable after the next one; 0 for no time
   */
  LeastAge(long keepSeconds, TimeSource time) {
    this.time = time;
    keepMillis = keepSeconds * 1_000;
    stepMillis = Math.max(LEAST_STEP_MILLIS, keepMillis / MOST_SAMPLES);
    startedNanos = time.monotonicNanos();
  }

  /** Notes the timestamp of the last applied entry. One caller at a time. */
  void tick(long nowNanos, long appliedHlc) {
    long uptimeMillis = (nowNanos - startedNanos) / 1_000_000;
    if (keepMillis == 0 || uptimeMillis < nextSampleMillis) {
      return;
    }
    nextSampleMillis = uptimeMillis + stepMillis;
    young.add(new Sample(uptimeMillis, appliedHlc));
    long old = oldHlc;
    while (young.getFirst().uptimeMillis() <= uptimeMillis - keepMillis) {
      old = Math.max(old, young.removeFirst().appliedHlc());
    }
    if (uptimeMillis >= TRUST_CLOCK_AFTER_MILLIS && uptimeMillis < keepMillis) {
      long nowMillis = Math.min(time.wallMillis(), Hlc.millis(appliedHlc));
      long byClock = Hlc.of(Math.max(0, nowMillis - keepMillis), 0);
      old = Math.max(old, Math.min(byClock, young.getFirst().appliedHlc()));
    }
    oldHlc = old;
  }

  /** Whether the entry with this timestamp is old enough. */
  boolean isOld(long hlc) {
    return hlc <= oldHlc;
  }

  /** The highest revision that is old enough; 0 if none is. Called by the applying thread. */
  long mostToCompact(KvStateMachine machine) {
    if (keepMillis == 0) {
      return machine.revision();
    }
    long hlc = oldHlc;
    if (hlc != searchedHlc) {
      searchedHlc = hlc;
      // The revisions from etcd have no times, so they are as old as the move.
      if (!machine.isBeforeMove(hlc)
          && machine.read(new Query.Get(ANY_KEY, new Query.At.Hlc(hlc)))
              instanceof Query.Answer.Got got) {
        // One before the newest of that time: clients of etcd cannot read the compacted revision.
        oldRevision = machine.revisionOf(machine.ordinalOf(got.revision()) - 1);
      }
    }
    return oldRevision;
  }
}
