package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Base;
import dev.palisade.raft.clock.TimeSource;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads every object that the restorable moments need, slowly, from the newest base to the oldest.
 * A pass ends at the first gap, and the cluster then reports only the moments after that. Not
 * thread-safe.
 */
final class Scrub {
  /** With the next, at most ten objects and 4 MB a second. */
  private static final long MILLIS_PER_OBJECT = 100;

  private static final long BYTES_PER_MILLI = 4_000;
  private static final long WARNING_MILLIS = 3_600_000;

  /**
   * How far the passes are.
   *
   * @param passedMillis when the last one ended, by the wall clock; 0 makes the next one due
   * @param passedIndex the applied index when that one began
   * @param begunIndex the same for the current one; 0 if none runs
   * @param reachedIndex the oldest base that the current one has found whole; 0 if none
   */
  record Progress(long passedMillis, long passedIndex, long begunIndex, long reachedIndex) {}

  private final Inspection inspection;
  private final LogRepair repair;
  private final Inventory inventory;
  private final TimeSource time;
  private final Policy policy;
  private final Timer pace;
  private final Timer endOfWarning;
  private Progress progress = new Progress(0, 0, 0, 0);
  private @Nullable SpanCheck span;
  private volatile String loss = "";

  Scrub(Inspection inspection, LogRepair repair, TimeSource time, Policy policy) {
    this.inspection = inspection;
    this.repair = repair;
    this.time = time;
    this.policy = policy;
    inventory = repair.inventory();
    pace = new Timer(time);
    endOfWarning = new Timer(time);
  }

  Progress progress() {
    return progress;
  }

  /** Goes on where a leader was. */
  void adopt(Progress reported) {
    progress = reported;
    span = null;
    loss = "";
  }

  /** The archive has changed under the pass. What damaged one object may have damaged more. */
  void beginAnew() {
    progress = new Progress(0, progress.passedIndex, 0, 0);
    span = null;
  }

  /** Any thread. */
  Optional<String> warning() {
    return Optional.of(loss).filter(text -> !text.isEmpty());
  }

  /**
   * Returns true if an inspection is due.
   *
   * @param mayBegin false while a base is being sent, whose files the pass would miss
   */
  boolean step(boolean mayBegin) throws IOException {
    if (endOfWarning.isDue()) {
      loss = "";
    }
    if (policy.scrubMillis() == 0 || !pace.isDue()) {
      return false;
    }
    SpanCheck current = span;
    if (current == null) {
      if (progress.reachedIndex != 0) {
        return goOnBefore(progress.reachedIndex, List.of());
      }
      Base base = inventory.base();
      if (base != null
          && mayBegin
          && Math.abs(time.wallMillis() - progress.passedMillis) >= policy.scrubMillis()) {
        progress =
            new Progress(
                progress.passedMillis,
                progress.passedIndex,
                repair.log().source().appliedIndex(),
                0);
        span = new SpanCheck(base, inventory.restorable().index(), List.of(), repair);
      }
      return false;
    }
    if (!inspection.bases().contains(current.base())) { // It has expired meanwhile.
      return end();
    }
    pace.set(MILLIS_PER_OBJECT + current.step() / BYTES_PER_MILLI);
    return current.isDone() && judge(current);
  }

  private boolean judge(SpanCheck done) {
    boolean isWhole = done.hasWholeLog() && done.wholeFiles().isPresent();
    if (isWhole) {
      progress =
          new Progress(
              progress.passedMillis,
              progress.passedIndex,
              progress.begunIndex,
              done.base().index());
    } else if (progress.reachedIndex == 0 || !done.hasWholeLog()) {
      return end();
    }
    return goOnBefore(done.base().index(), done.wholeFiles().orElse(List.of()));
  }

  private boolean goOnBefore(long index, List<Base.StoredFile> known) {
    Base older = inspection.bases().lower(new Base(index, 0));
    if (older == null) {
      return end();
    }
    span = new SpanCheck(older, index, known, repair);
    return false;
  }

  private boolean end() {
    Base oldest = inspection.bases().ceiling(new Base(progress.reachedIndex, 0));
    if (progress.reachedIndex == 0 || oldest == null) {
      beginAnew();
      pace.set(policy.inspectMillis());
      return true;
    }
    long keptFrom = inventory.restorable().hlc() - (policy.keepMillis() << 16);
    if (oldest.hlc() > Math.max(keptFrom, inventory.restorable().fromHlc())
        && !oldest.equals(inspection.bases().first())) {
      loss =
          "the archive has lost moments before %s for good; 'palisade snapshot verify' names the objects"
              .formatted(Instant.ofEpochMilli(oldest.hlc() >>> 16));
      endOfWarning.set(WARNING_MILLIS);
    }
    inventory.reachesBackTo(oldest.hlc());
    progress = new Progress(time.wallMillis(), progress.begunIndex, 0, 0);
    span = null;
    return true;
  }
}
