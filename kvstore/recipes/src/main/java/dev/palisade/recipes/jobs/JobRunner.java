package dev.palisade.recipes.jobs;

import dev.palisade.client.GetResult;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.RefusedException;
import dev.palisade.client.Txn;
import dev.palisade.client.TxnResult;
import dev.palisade.client.TxnStep;
import dev.palisade.client.WriteOptions;
import dev.palisade.recipes.internal.Loop;
import dev.palisade.recipes.internal.StoredForm;
import dev.palisade.recipes.internal.UserCode;
import dev.palisade.recipes.jobs.JobRecord.Outcome;
import dev.palisade.recipes.jobs.JobState.Attempt;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs a job while this worker holds its lock. Only the job's thread calls it.
 *
 * <ol>
 *   <li>Each write carries the lock's token, and compares the state that it replaces.
 *   <li>The state moves past a due time only together with that time's record.
 *   <li>A time is due once both the store's clock and this worker's have reached it. So neither
 *       clock can record the future by being ahead.
 * </ol>
 */
final class JobRunner {
  private static final Duration SHORTEST_SLEEP = Duration.ofMillis(10);

  /** The clocks are read again after this time, in case one was set. */
  private static final Duration LONGEST_SLEEP = Duration.ofMinutes(10);

  private static final int MAX_ERROR_CHARACTERS = 1_000;
  private static final int MAX_PRUNED_AT_ONCE = 1_000;

  private final PalisadeClient client;
  private final JobKeys keys;
  private final JobOptions options;
  private final Schedule schedule;
  private final JobHandler handler;
  private final JobCounts counts;
  private final Loop loop;
  private final LockHandle held;
  private final UserCode code = new UserCode();
  private long stateRevision;

  JobRunner(
      PalisadeClient client,
      JobKeys keys,
      JobOptions options,
      JobHandler handler,
      JobCounts counts,
      Loop loop,
      LockHandle held) {
    this.client = client;
    this.keys = keys;
    this.options = options;
    this.handler = handler;
    this.counts = counts;
    this.loop = loop;
    this.held = held;
    schedule = options.schedule();
  }

  /** Returns when the lock is lost, or the job is closed. */
  void serve() {
    counts.dueIn(Duration.ZERO);
    held.onLost(
        reason -> {
          code.interrupt();
          loop.wake();
        });
    while (held.isHeld() && !loop.isStopping()) {
      step();
    }
  }

  /** For any thread. */
  boolean isHeld() {
    return held.isHeld();
  }

  /** Releases the lock, so that nothing records the run as failed. For any thread. */
  void giveUp() {
    held.close();
  }

  private void step() {
    // It goes through the log, so that it has the store's time.
    TxnResult read = client.txn().withFence(held).thenGet(keys.state()).commit();
    Instant now = earlier(read.hlc().instant(), options.clock.instant());
    Optional<KeyValue> stored = ((GetResult) read.results().get(0)).kv();
    stateRevision = stored.map(KeyValue::modRevision).orElse(0L);
    if (stored.isEmpty()) {
      save(JobState.of(options, now));
      return;
    }
    JobState state = StoredForm.read(stored.get(), JobState.class);
    Attempt cutShort = state.running();
    if (cutShort != null) {
      counts.dueIn(Duration.between(now, cutShort.due()));
      run(state, new Attempt(cutShort.due(), options.worker, now, cutShort.attempt() + 1));
    } else if (state.follows(options)) {
      follow(state, now);
    } else {
      changeSchedule(state, now);
    }
  }

  private void follow(JobState state, Instant now) {
    Instant due = schedule.next(state.through());
    counts.dueIn(Duration.between(now, due));
    if (due.isAfter(now)) {
      Duration left = Duration.between(now, earlier(due, now.plus(LONGEST_SLEEP)));
      loop.await(left.compareTo(SHORTEST_SLEEP) < 0 ? SHORTEST_SLEEP : left);
      return;
    }
    Instant first = schedule.firstToRun(due, now, options.catchUp);
    if (first.equals(due)) {
      run(state, new Attempt(due, options.worker, now, 1));
    } else {
      skip(due, first, now, state.settle(first.minusSeconds(1)));
    }
  }

  /** The new schedule begins now. What the old one has left overdue is skipped. */
  private void changeSchedule(JobState old, Instant now) {
    Schedule former = new Schedule(old.cron(), ZoneId.of(old.zone()));
    Instant due = former.next(old.through());
    if (due.isAfter(now)) {
      save(JobState.of(options, now.isAfter(old.through()) ? now : old.through()));
    } else {
      skip(due, now.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1), now, JobState.of(options, now));
    }
  }

  private void skip(Instant due, Instant before, Instant now, JobState next) {
    JobRecord record =
        new JobRecord(due, Outcome.SKIPPED, options.worker, now, now, 0, null, before);
    if (save(next, put(record))) {
      counts.skips.report("skipped the due times from " + due + " to before " + before, null);
    }
  }

  private void run(JobState state, Attempt attempt) {
    if (!save(state.begin(attempt))) {
      return;
    }
    JobRun run = new JobRun(attempt.due(), attempt.attempt(), held.token());
    long beganNanos = System.nanoTime();
    Optional<Throwable> thrown =
        code.run(
            () -> {
              held.ensureHeld();
              handler.run(run);
            });
    TxnStep[] writes = run.end();
    Instant ended = attempt.started().plusMillis((System.nanoTime() - beganNanos) / 1_000_000);
    if (!held.isHeld()) {
      counts.repeats.report("lost its lock, so the run of " + attempt.due() + " is repeated", null);
    } else if (thrown.isEmpty()) {
      finish(state, attempt, ended, writes);
    } else if (thrown.get() instanceof PalisadeException failure && Loop.isOutage(failure)) {
      counts.repeats.report("repeats the run of " + attempt.due() + " after: " + failure, null);
      loop.await(Duration.ofSeconds(1));
    } else {
      fail(state, attempt, ended, thrown.get());
    }
    prune();
  }

  private void finish(JobState state, Attempt attempt, Instant ended, TxnStep[] writes) {
    TxnStep[] steps = Arrays.copyOf(writes, writes.length + 1);
    steps[writes.length] = put(recordOf(attempt, ended, null));
    try {
      if (save(state.settle(attempt.due()), steps)) {
        counts.done.increment();
      }
    } catch (RefusedException | IllegalArgumentException refusal) {
      if (Loop.isOutage(refusal) || !held.isHeld()) {
        throw refusal;
      }
      fail(state, attempt, ended, refusal); // If the lock is the reason, that is refused too.
    }
  }

  private void fail(JobState state, Attempt attempt, Instant ended, Throwable failure) {
    String error = failure.toString();
    String shown = error.substring(0, Math.min(error.length(), MAX_ERROR_CHARACTERS));
    if (save(state.settle(attempt.due()), put(recordOf(attempt, ended, shown)))) {
      counts.failures.report("the run of " + attempt.due() + " failed", failure);
    }
  }

  private static JobRecord recordOf(Attempt attempt, Instant ended, @Nullable String error) {
    Outcome outcome = error == null ? Outcome.DONE : Outcome.FAILED;
    return new JobRecord(
        attempt.due(),
        outcome,
        attempt.worker(),
        attempt.started(),
        ended,
        attempt.attempt(),
        error,
        null);
  }

  private TxnStep put(JobRecord record) {
    return TxnStep.put(keys.record(record.due()), StoredForm.write(record));
  }

  /** Retries while the lock is held, so that finished work is not lost to a short outage. */
  private boolean save(JobState next, TxnStep... steps) {
    String value = StoredForm.write(next);
    while (true) {
      Txn txn =
          client.txn().whole().withFence(held).ifModRevisionEquals(keys.state(), stateRevision);
      try {
        TxnResult result =
            txn.then(steps)
                .thenPut(keys.state(), value)
                .thenGet(keys.state())
                .orElseGet(keys.state())
                .commit();
        GetResult stored = (GetResult) result.results().get(result.results().size() - 1);
        stateRevision = stored.kv().map(KeyValue::modRevision).orElse(0L);
        return stored.text().equals(Optional.of(value)); // An earlier attempt may have landed.
      } catch (PalisadeException failure) {
        if (!Loop.isOutage(failure) || !held.isHeld() || Thread.currentThread().isInterrupted()) {
          throw failure;
        }
        loop.await(loop.report(failure));
      }
    }
  }

  private void prune() {
    RangeQuery records = RangeQuery.over(KeyRange.prefix(keys.records()));
    long excess = held.isHeld() ? client.range(records.countOnly()).count() - options.keep : 0;
    if (excess > 0) {
      int count = (int) Math.min(excess, MAX_PRUNED_AT_ONCE);
      List<KeyValue> oldest = client.range(records.keysOnly().limit(count + 1)).kvs();
      if (oldest.size() > 1) {
        KeyRange range = KeyRange.between(oldest.get(0).key(), oldest.get(oldest.size() - 1).key());
        client.delete(range, WriteOptions.fencedBy(held));
      }
    }
  }

  private static Instant earlier(Instant one, Instant other) {
    return (one.isBefore(other) ? one : other).truncatedTo(ChronoUnit.MILLIS);
  }
}
