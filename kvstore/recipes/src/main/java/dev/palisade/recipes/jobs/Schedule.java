package dev.palisade.recipes.jobs;

import com.cronutils.model.Cron;
import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.field.CronFieldName;
import com.cronutils.model.field.expression.Always;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;

/**
 * The due times of a job. It is pure.
 *
 * <p>The library finds them at a fixed offset, because it would drop a time that daylight saving
 * skips. As in Vixie cron, a job with fixed hours runs such a time at the end of the gap, and a
 * repeated time once. A job of every hour follows real time.
 */
final class Schedule {
  private static final int UNIX_FIELDS = 5;

  private final String expression;
  private final ZoneRules rules;
  private final ExecutionTime times;
  private final boolean hasFixedHours;

  /**
   * Parses an expression.
   *
   * @throws IllegalArgumentException if it is invalid, or never due
   */
  Schedule(String expression, ZoneId zone) {
    this.expression = expression;
    rules = zone.getRules();
    CronType type =
        expression.strip().split("\\s+", -1).length == UNIX_FIELDS
            ? CronType.UNIX
            : CronType.SPRING53;
    Cron cron;
    try {
      cron = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(type)).parse(expression);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "invalid schedule '%s' (%s); expected five fields, as in '30 6 * * MON-FRI', or six with the seconds first"
              .formatted(expression, e.getMessage()),
          e);
    }
    times = ExecutionTime.forCron(cron);
    hasFixedHours = !(cron.retrieve(CronFieldName.HOUR).getExpression() instanceof Always);
    Instant unused = next(Instant.EPOCH);
  }

  /** The first due time after this one. */
  Instant next(Instant after) {
    Instant from = after.truncatedTo(ChronoUnit.SECONDS);
    ZoneOffset offset = rules.getOffset(from);
    ZoneOffsetTransition change = rules.nextTransition(from);
    while (true) {
      Instant due = next(from, offset);
      if (change == null || due.isBefore(change.getInstant())) {
        if (!hasFixedHours || !isRepeated(due, offset)) {
          return due;
        }
        from = due;
      } else if (hasFixedHours && due.isBefore(change.getInstant().plus(change.getDuration()))) {
        return change.getInstant();
      } else {
        from = change.getInstant().minusSeconds(1);
        offset = change.getOffsetAfter();
        change = rules.nextTransition(change.getInstant());
      }
    }
  }

  private Instant next(Instant after, ZoneOffset offset) {
    return times
        .nextExecution(after.atZone(offset))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "the schedule '" + expression + "' is never due; check its day and month"))
        .toInstant();
  }

  private boolean isRepeated(Instant time, ZoneOffset offset) {
    ZoneOffsetTransition change = rules.getTransition(LocalDateTime.ofInstant(time, offset));
    return change != null && change.isOverlap() && !time.isBefore(change.getInstant());
  }

  /**
   * Which time runs next, if {@code due} and perhaps later ones are overdue. That is the oldest
   * that is at most {@code catchUp} late, or else the newest.
   */
  Instant firstToRun(Instant due, Instant now, Duration catchUp) {
    Instant oldest = now.minus(catchUp);
    if (!due.isBefore(oldest)) {
      return due;
    }
    Instant recent = next(oldest.minusNanos(1));
    if (!recent.isAfter(now)) {
      return recent;
    }
    // By halves, because millions of times may lie between.
    long low = due.getEpochSecond() - 1;
    for (long high = now.getEpochSecond(); high - low > 1; ) {
      long middle = (low + high) / 2;
      if (next(Instant.ofEpochSecond(middle)).isAfter(now)) {
        high = middle;
      } else {
        low = middle;
      }
    }
    return next(Instant.ofEpochSecond(low));
  }
}
