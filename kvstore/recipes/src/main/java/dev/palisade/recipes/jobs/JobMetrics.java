package dev.palisade.recipes.jobs;

import dev.palisade.recipes.internal.Meters;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;

/** The figures of one worker of a job in a Micrometer registry. */
public final class JobMetrics implements MeterBinder {
  private final ScheduledJob job;

  /** The meters have the tag {@code name}, because Prometheus has its own use for {@code job}. */
  public JobMetrics(ScheduledJob job) {
    this.job = job;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    new Meters<>(registry, "palisade.jobs.", Tags.of("name", job.name()), job)
        .gauge("active", "1 on the worker that runs the job", each -> each.isActive() ? 1 : 0)
        .gauge(
            "overdue.seconds",
            "The age of the oldest due time without a record",
            each -> each.isActive() ? each.counts().overdueSeconds() : 0)
        .counter("done", "Runs that are done", each -> each.counts().done.sum())
        .counter("failed", "Runs that failed", each -> each.counts().failures.count())
        .counter("skipped", "Records of skipped times", each -> each.counts().skips.count())
        .counter("repeated", "Runs that were cut short", each -> each.counts().repeats.count())
        .counter("errors", "Calls to the store that failed", ScheduledJob::errors);
  }
}
