package dev.palisade.recipes.jobs;

import dev.palisade.recipes.internal.Defaults;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Objects;
import java.util.function.Consumer;

/** When and how a job runs. Immutable: each method returns a changed copy. */
public final class JobOptions {
  /** The limit for the holder of a lock. */
  private static final int MAX_WORKER_BYTES = 256;

  final String cron;
  ZoneId zone = ZoneId.of("UTC");
  String worker = Defaults.processName();
  Duration ttl = Defaults.TTL;
  Duration catchUp = Duration.ofMinutes(10);
  int keep = 1_000;
  Clock clock = Clock.systemUTC();

  private JobOptions(String cron) {
    this.cron = cron;
  }

  /**
   * A job that is due at these times.
   *
   * @param expression five fields as in a crontab, or six as in Spring, with the seconds first
   * @throws IllegalArgumentException if it is invalid, or never due
   */
  public static JobOptions cron(String expression) {
    JobOptions options = new JobOptions(expression);
    Schedule unused = options.schedule();
    return options;
  }

  /** The time zone of the expression; UTC by default, so that all workers agree. */
  public JobOptions zone(ZoneId id) {
    return with(copy -> copy.zone = Objects.requireNonNull(id, "zone"));
  }

  /** The name of this process in the records; its host and process id by default. */
  public JobOptions worker(String name) {
    if (name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > MAX_WORKER_BYTES) {
      throw new IllegalArgumentException(
          "invalid name '" + name + "' of a worker; expected 1 to " + MAX_WORKER_BYTES + " bytes");
    }
    return with(copy -> copy.worker = name);
  }

  /** How long a failed worker keeps the job; 10 s by default. */
  public JobOptions ttl(Duration time) {
    return with(copy -> copy.ttl = Defaults.checkTime("ttl", time, Duration.ofSeconds(1)));
  }

  /**
   * How late a time may still begin; 10 minutes by default. Older ones are recorded as skipped,
   * except the newest that is due.
   */
  public JobOptions catchUp(Duration time) {
    return with(copy -> copy.catchUp = Defaults.checkTime("catchUp", time, Duration.ZERO));
  }

  /** How many records stay; 1,000 by default. */
  public JobOptions keep(int records) {
    if (records < 1) {
      throw new IllegalArgumentException("cannot keep " + records + " records; expected 1 or more");
    }
    return with(copy -> copy.keep = records);
  }

  /** Replaces this worker's clock, for tests. A time is due only once the store agrees. */
  public JobOptions clock(Clock own) {
    return with(copy -> copy.clock = Objects.requireNonNull(own, "clock"));
  }

  Schedule schedule() {
    return new Schedule(cron, zone);
  }

  private JobOptions with(Consumer<JobOptions> change) {
    JobOptions copy = new JobOptions(cron);
    copy.zone = zone;
    copy.worker = worker;
    copy.ttl = ttl;
    copy.catchUp = catchUp;
    copy.keep = keep;
    copy.clock = clock;
    change.accept(copy);
    return copy;
  }
}
