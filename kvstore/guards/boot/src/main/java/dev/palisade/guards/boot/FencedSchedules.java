package dev.palisade.guards.boot;

import dev.palisade.client.PalisadeClient;
import dev.palisade.recipes.jobs.Jobs;
import dev.palisade.recipes.jobs.ScheduledJob;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/** Runs the methods with {@link FencedSchedule} while the application runs. Thread-safe. */
final class FencedSchedules implements SmartLifecycle {
  private static final System.Logger LOG = System.getLogger(FencedSchedules.class.getName());

  private final ConfigurableListableBeanFactory beans;
  private final PalisadeProperties properties;
  private final boolean mayLackClient;
  private final List<ScheduledJob> jobs = new ArrayList<>();
  private final List<Consumer<ScheduledJob>> observers = new ArrayList<>();
  private boolean isRunning;

  FencedSchedules(
      ConfigurableListableBeanFactory beans, PalisadeProperties properties, boolean mayLackClient) {
    this.beans = beans;
    this.properties = properties;
    this.mayLackClient = mayLackClient;
  }

  /** Shows an observer each job, now or when it starts. */
  synchronized void onEachJob(Consumer<ScheduledJob> observer) {
    observers.add(observer);
    jobs.forEach(observer);
  }

  @Override
  public void start() {
    // Outside the lock: these may create beans.
    Map<String, ScheduledMethods.Job> methods = ScheduledMethods.in(beans, properties);
    PalisadeClient client =
        methods.isEmpty() ? null : beans.getBeanProvider(PalisadeClient.class).getIfAvailable();
    if (client == null && !methods.isEmpty()) {
      String problem =
          "the jobs " + methods.keySet() + " cannot run without a client; set palisade.endpoints";
      if (!mayLackClient) {
        throw new IllegalStateException(
            problem + ". To start without them, set " + UnguardedMethods.PROPERTY + "=true");
      }
      LOG.log(Level.WARNING, problem);
    }
    synchronized (this) {
      isRunning = true;
      if (client != null) {
        methods.forEach(
            (name, method) -> {
              ScheduledJob job = Jobs.schedule(client, name, method.options(), method.handler());
              jobs.add(job);
              observers.forEach(observer -> observer.accept(job));
            });
      }
    }
  }

  @Override
  public void stop(Runnable stopped) {
    var unused = closeAll().whenComplete((done, failure) -> stopped.run());
  }

  @Override
  public void stop() {
    closeAll().join();
  }

  /** Side by side, because each waits for its run. */
  private synchronized CompletableFuture<Void> closeAll() {
    Executor threadEach = task -> new Thread(task, "palisade closes a job").start();
    CompletableFuture<?>[] closing =
        jobs.stream()
            .map(job -> CompletableFuture.runAsync(job::close, threadEach))
            .toArray(CompletableFuture<?>[]::new);
    jobs.clear();
    isRunning = false;
    return CompletableFuture.allOf(closing);
  }

  @Override
  public synchronized boolean isRunning() {
    return isRunning;
  }
}
