package dev.palisade.recipes.jobs;

import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How far a job has come.
 *
 * @param through every due time up to this one has had its record
 * @param running the attempt that has begun and has no record yet
 */
record JobState(String cron, String zone, Instant through, @Nullable Attempt running) {
  record Attempt(Instant due, String worker, Instant started, int attempt) {
    Attempt {
      Objects.requireNonNull(due, "due");
    }
  }

  JobState {
    Objects.requireNonNull(cron, "cron");
    Objects.requireNonNull(zone, "zone");
    Objects.requireNonNull(through, "through");
  }

  static JobState of(JobOptions options, Instant through) {
    return new JobState(options.cron, options.zone.getId(), through, null);
  }

  boolean follows(JobOptions options) {
    return cron.equals(options.cron) && zone.equals(options.zone.getId());
  }

  JobState begin(Attempt attempt) {
    return new JobState(cron, zone, through, attempt);
  }

  JobState settle(Instant time) {
    return new JobState(cron, zone, time, null);
  }
}
