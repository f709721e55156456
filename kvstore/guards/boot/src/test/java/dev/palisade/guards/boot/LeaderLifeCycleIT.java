package dev.palisade.guards.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.FenceToken;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import dev.palisade.test.Palisade;
import dev.palisade.test.TestCluster;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** What happens to a method that runs while its instance loses the leadership, or shuts down. */
@Palisade(nodes = 1)
@Timeout(180)
@Tag("long")
class LeaderLifeCycleIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final TestCluster cluster;
  private final CountDownLatch mayGoOn = new CountDownLatch(1);

  LeaderLifeCycleIT(TestCluster cluster) {
    this.cluster = cluster;
  }

  static class Jobs {
    @FencedLeader("job")
    public <T> T run(Callable<T> work) throws Exception {
      return work.call();
    }

    @FencedLeader(value = "job", interrupt = false)
    public <T> T runToItsEnd(Callable<T> work) throws Exception {
      return work.call();
    }
  }

  private ApplicationContextRunner application() {
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(PalisadeAutoConfiguration.class, AopAutoConfiguration.class))
        .withPropertyValues("palisade.endpoints=" + cluster.endpoints().get(0))
        .withBean(Jobs.class);
  }

  private static Jobs onceItLeads(ApplicationContext context) {
    Jobs jobs = context.getBean(Jobs.class);
    await("it leads").atMost(PATIENCE).until(() -> jobs.run(() -> true) != null);
    return jobs;
  }

  private static <T> FutureTask<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    new Thread(task).start();
    return task;
  }

  @Test
  void aLossInterruptsOnlyAMethodThatRunsAndAcceptsIt() {
    application()
        .run(
            context -> {
              Jobs jobs = onceItLeads(context);
              CountDownLatch running = new CountDownLatch(2);
              Callable<Boolean> untilInterrupted =
                  () -> {
                    running.countDown();
                    while (!Thread.currentThread().isInterrupted()) {
                      LockSupport.park();
                    }
                    return true;
                  };
              Callable<String> untilAllowed =
                  () -> {
                    running.countDown();
                    mayGoOn.await();
                    return "finished";
                  };
              FutureTask<Boolean> flagAfterwards =
                  inBackground(() -> jobs.run(untilInterrupted) && Thread.interrupted());
              Callable<String> outer =
                  () -> jobs.runToItsEnd(untilAllowed) + " " + Thread.interrupted();
              FutureTask<String> declining = inBackground(() -> jobs.run(outer));
              running.await();

              cluster.endLeases();

              assertThat(flagAfterwards).succeedsWithin(PATIENCE).isEqualTo(false);
              onceItLeads(context);
              mayGoOn.countDown();
              assertThat(declining).succeedsWithin(PATIENCE).isEqualTo("finished true");
            });
  }

  @Test
  void anInstanceThatShutsDownLeadsUntilItsMethodsAndTheirFuturesHaveEnded() {
    application()
        .run(
            context -> {
              Jobs jobs = onceItLeads(context);
              PalisadeClient client = context.getBean(PalisadeClient.class);
              FenceToken token = jobs.run(FencedLeaders::currentToken);
              CompletableFuture<String> rest = jobs.run(CompletableFuture::new);
              CountDownLatch running = new CountDownLatch(1);
              Callable<Long> lastWrite =
                  () -> {
                    running.countDown();
                    mayGoOn.await();
                    return client.put("a", "1", WriteOptions.fencedBy(token)).revision();
                  };
              FutureTask<Long> method = inBackground(() -> jobs.run(lastWrite));
              running.await();

              Thread closing = new Thread(context::close);
              closing.start();
              await("it stops").atMost(PATIENCE).until(() -> jobs.run(() -> true) == null);
              mayGoOn.countDown();

              assertThat(method).succeedsWithin(PATIENCE);
              client.put("a", "2", WriteOptions.fencedBy(token));
              rest.complete("");
              closing.join();
              assertThat(cluster.client().elections().leader("job")).isEmpty();
            });
  }

  @Test
  void anInstanceThatIsStoppedAndStartedLeadsAgain() {
    application()
        .run(
            context -> {
              Jobs jobs = onceItLeads(context);

              context.stop();
              assertThat(jobs.run(() -> true)).isNull();
              assertThat(cluster.client().elections().leader("job")).isEmpty();

              context.start();
              onceItLeads(context);
            });
  }
}
