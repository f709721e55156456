package dev.palisade.recipes.jobs;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.recipes.internal.Defaults;
import dev.palisade.recipes.internal.Loop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * This process as a worker of a job, from {@link Jobs#schedule} until it is closed. One worker has
 * the job's lock and runs it; the others stand by. Thread-safe.
 */
public final class ScheduledJob implements AutoCloseable {
  private final PalisadeClient client;
  private final JobKeys keys;
  private final JobOptions options;
  private final JobHandler handler;
  private final JobCounts counts;
  private final Loop loop;
  private volatile @Nullable JobRunner runner;

  ScheduledJob(PalisadeClient client, JobKeys keys, JobOptions options, JobHandler handler) {
    this.client = client;
    this.keys = keys;
    this.options = options;
    this.handler = handler;
    counts = new JobCounts(keys.subject());
    loop = new Loop(keys.subject(), this::step);
  }

  ScheduledJob start() {
    loop.start();
    return this;
  }

  /** After a failure it queues again, because another worker may not have that problem. */
  private boolean step() {
    if (loop.isStopping()) {
      return false;
    }
    CompletableFuture<LockHandle> turn =
        client
            .locks()
            .acquireAsync(keys.lock(), AcquireOptions.ttl(options.ttl).holder(options.worker));
    var unused = turn.whenComplete((held, failure) -> loop.wake());
    while (!turn.isDone() && !loop.isStopping()) {
      loop.await(Duration.ofMinutes(1));
    }
    if (turn.cancel(false)) {
      return false;
    }
    try (LockHandle held = turn.join()) {
      JobRunner current = new JobRunner(client, keys, options, handler, counts, loop, held);
      runner = current;
      current.serve();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    } finally {
      runner = null;
    }
    return true;
  }

  /** Whether this worker is the one that runs the job now. */
  public boolean isActive() {
    JobRunner current = runner;
    return current != null && current.isHeld();
  }

  /**
   * Passes the job to another worker. It waits up to 30 s for a run that has begun. After that, it
   * interrupts the handler, and that time runs again.
   */
  @Override
  public void close() {
    loop.stop(
        Defaults.STOP_LIMIT,
        () -> {
          JobRunner current = runner;
          if (current != null) {
            current.giveUp();
          }
        });
  }

  String name() {
    return keys.name();
  }

  JobCounts counts() {
    return counts;
  }

  long errors() {
    return loop.errors();
  }
}
