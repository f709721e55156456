package dev.palisade.kv.backup.rehearsal;

import java.util.OptionalLong;

/**
 * When the next rehearsal is due. Times are of this node's monotonic clock. The wall clock only
 * tells the age of a report that the node did not see appear, so a wrong one moves at most one
 * rehearsal after each start.
 *
 * @param report the newest that this node knows
 * @param reportedAtMillis when it was written; without one, since when this node knows that
 */
record RehearsalSchedule(long intervalMillis, RehearsalReport report, long reportedAtMillis) {
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final long FIRST_AFTER = 5 * MINUTE;

  /** A node that has not renewed its report for so many polls no longer rehearses. */
  private static final int SILENT_POLLS = 5;

  /** How often nodes read the report, and the one that rehearses renews it. */
  long pollMillis() {
    return Math.min(intervalMillis, MINUTE);
  }

  /**
   * The schedule once this node has found a new report.
   *
   * @param mostAgeMillis the time since this node read the one before; empty if it never did
   */
  RehearsalSchedule after(
      RehearsalReport found, long nowMillis, long wallMillis, OptionalLong mostAgeMillis) {
    long age = found.equals(RehearsalReport.NONE) ? 0 : wallMillis - found.writtenMillis();
    if (age < -MINUTE) {
      age = intervalMillis; // It is unknown, and restarts must not put rehearsals off for ever.
    }
    return new RehearsalSchedule(
        intervalMillis,
        found,
        nowMillis - Math.clamp(age, 0, mostAgeMillis.orElse(Long.MAX_VALUE)));
  }

  boolean isDue(long nowMillis) {
    return nowMillis - reportedAtMillis >= waitMillis();
  }

  private long waitMillis() {
    if (report.attempts() == 0) {
      return report.success().index() == 0 ? Math.min(intervalMillis, FIRST_AFTER) : intervalMillis;
    }
    long backoff = Math.min(intervalMillis, MINUTE << Math.clamp(report.attempts() - 1L, 0, 20));
    return report.isRunning()
        ? Math.max(backoff, SILENT_POLLS * pollMillis())
        : Math.min(backoff, HOUR);
  }

  /** The last success, with its age now. */
  RehearsalReport.Success success(long nowMillis) {
    RehearsalReport.Success last = report.success();
    return new RehearsalReport.Success(
        last.index(), last.ageMillis() + nowMillis - reportedAtMillis, last.tookMillis());
  }

  /** A sentence; empty if all is well. */
  String problem(long nowMillis) {
    if (!report.failure().isEmpty()) {
      return "the last rehearsal of a restore failed: " + report.failure();
    }
    RehearsalReport.Success last = success(nowMillis);
    return last.ageMillis() > intervalMillis + 2 * last.tookMillis() + HOUR
        ? "no rehearsal of a restore has succeeded for "
            + last.ageMillis() / HOUR
            + " h; it needs a leader whose backup is current"
        : "";
  }
}
