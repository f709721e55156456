package dev.palisade.recipes.jobs;

import dev.palisade.recipes.internal.Problem;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/** What has happened to a job on this worker. Thread-safe. */
final class JobCounts {
  final LongAdder done = new LongAdder();
  final Problem failures;
  final Problem skips;
  final Problem repeats;

  /** When the oldest time without a record is or was due. */
  private volatile long dueNanos;

  JobCounts(String subject) {
    failures = new Problem(subject);
    skips = new Problem(subject);
    repeats = new Problem(subject);
  }

  void dueIn(Duration time) {
    dueNanos = System.nanoTime() + time.toNanos();
  }

  double overdueSeconds() {
    return Math.max(0, System.nanoTime() - dueNanos) / 1e9;
  }
}
