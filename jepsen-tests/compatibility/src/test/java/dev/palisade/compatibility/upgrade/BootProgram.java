package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.EarlyClientProgram.PATIENCE;
import static dev.palisade.compatibility.upgrade.EarlyClientProgram.expect;
import static dev.palisade.compatibility.upgrade.EarlyClientProgram.expectRefusal;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WatchIterator;
import dev.palisade.client.WatchOptions;
import dev.palisade.client.WriteOptions;
import dev.palisade.guards.boot.FencedLeader;
import dev.palisade.guards.boot.FencedLeaders;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/** An application of Spring Boot that uses the starter's beans; it throws if one of them fails. */
@EnableAutoConfiguration
final class BootProgram {
  private BootProgram() {}

  static class Job {
    @FencedLeader("job")
    @Nullable FenceToken run() {
      return FencedLeaders.currentToken();
    }
  }

  /** Takes the properties of the starter. */
  public static void main(String[] arguments) throws Exception {
    try (ConfigurableApplicationContext context =
        new SpringApplication(BootProgram.class, Job.class).run(arguments)) {
      PalisadeClient client = context.getBean(PalisadeClient.class);
      putAndWatch(client);
      lockAndFence(client);

      Lock lock = context.getBean(LockRegistry.class).obtain("of the registry");
      expect(true, lock.tryLock());
      lock.unlock();

      Job job = context.getBean(Job.class);
      await("the only instance leads", () -> job.run() != null);
      HealthIndicator health = context.getBean("palisadeHealthIndicator", HealthIndicator.class);
      await("the store is up", () -> health.health().getStatus().equals(Status.UP));
    }
  }

  private static void putAndWatch(PalisadeClient client) {
    long before = client.put("watched", "first").revision();
    try (WatchIterator watch =
        client.watch(KeyRange.key("watched"), WatchOptions.after(before)).iterator()) {
      long written = client.put("watched", "second").revision();
      expect(written, watch.poll(PATIENCE).orElseThrow().revision());
    }
  }

  private static void lockAndFence(PalisadeClient client) {
    FenceToken token;
    try (LockHandle held = client.locks().acquire("lock", AcquireOptions.ttl(PATIENCE))) {
      token = held.token();
      client.put("locked", "in time", WriteOptions.fencedBy(held));
    }
    expectRefusal(
        FencedException.class, () -> client.put("locked", "late", WriteOptions.fencedBy(token)));
    expect(Optional.of("in time"), client.get("locked").text());
  }

  /** The class path of the application has no library for tests. */
  private static void await(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError("not within " + PATIENCE + ": " + what);
      }
      Thread.sleep(50);
    }
  }
}
