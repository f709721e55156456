package dev.palisade.guards.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import dev.palisade.test.Palisade;
import dev.palisade.test.TestCluster;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

/** The starter in a context of Spring, with a node. */
@Palisade(nodes = 1)
@Timeout(180)
@Tag("long")
class PalisadeStarterIT {
  private final TestCluster cluster;

  PalisadeStarterIT(TestCluster cluster) {
    this.cluster = cluster;
  }

  private ApplicationContextRunner application() {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(PalisadeAutoConfiguration.class))
        .withPropertyValues(
            "palisade.endpoints=" + String.join(",", cluster.endpoints()),
            "palisade.timeout=30s",
            "palisade.instance=first");
  }

  /** Writes only while its instance leads. */
  static class Reports {
    private final PalisadeClient client;

    Reports(PalisadeClient client) {
      this.client = client;
    }

    @FencedLeader("reports")
    public @Nullable FenceToken write() {
      FenceToken token = FencedLeaders.currentToken();
      client.put("report", "done", WriteOptions.fencedBy(token));
      return token;
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class Application {
    @Bean
    Reports reports(PalisadeClient client) {
      return new Reports(client);
    }
  }

  @Test
  void anApplicationHasAClientWithHealthMetricsAndLocks() {
    application()
        .run(
            context -> {
              PalisadeClient client = context.getBean(PalisadeClient.class);
              SimpleMeterRegistry meters = new SimpleMeterRegistry();
              context
                  .getBeansOfType(MeterBinder.class)
                  .values()
                  .forEach(each -> each.bindTo(meters));
              client.put("a", "1");
              assertThat(
                      meters
                          .get("palisade.client.calls")
                          .tags("operation", "put", "outcome", "ok")
                          .timer()
                          .count())
                  .isEqualTo(1);
              assertThat(
                      meters.get("palisade.client.circuits").tag("state", "closed").gauge().value())
                  .isEqualTo(1);
              assertThat(
                      Objects.requireNonNull(context.getBean(HealthIndicator.class).health())
                          .getStatus())
                  .isEqualTo(Status.UP);
              Lock lock = context.getBean(LockRegistry.class).obtain("job");
              assertThat(lock.tryLock()).isTrue();
              lock.unlock();
            });
  }

  static class Strangers {
    @FencedLeader("tokens-of-others")
    public void run() {}
  }

  @Test
  void aMethodSaysWhyItsInstanceCannotLead(PalisadeClient outside) {
    outside.fences().declareExternal("tokens-of-others", 0);
    application()
        .withBean(Strangers.class)
        .run(
            context ->
                await("it says why")
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(
                        () ->
                            assertThatThrownBy(context.getBean(Strangers.class)::run)
                                .isInstanceOf(IllegalStateException.class)
                                .hasMessageContaining("fence 'tokens-of-others' is external")));
  }

  @Test
  void oneInstanceRunsTheMethodsOfTheLeaderAndItsSuccessorFencesItOff(PalisadeClient outside) {
    ApplicationContextRunner instance = application().withUserConfiguration(Application.class);
    AtomicReference<@Nullable FenceToken> first = new AtomicReference<>();
    instance.run(
        one -> {
          Reports leading = one.getBean(Reports.class);
          await("the first instance leads")
              .atMost(Duration.ofSeconds(60))
              .until(
                  () -> {
                    first.set(leading.write());
                    return first.get() != null;
                  });
          instance.run(two -> assertThat(two.getBean(Reports.class).write()).isNull());
        });
    instance.run(
        successor -> {
          Reports leading = successor.getBean(Reports.class);
          await("the successor leads")
              .atMost(Duration.ofSeconds(60))
              .until(() -> leading.write() != null);
          FenceToken stale = Objects.requireNonNull(first.get());
          assertThatThrownBy(() -> outside.put("report", "late", WriteOptions.fencedBy(stale)))
              .isInstanceOf(FencedException.class);
        });
    assertThatThrownBy(FencedLeaders::currentToken).isInstanceOf(IllegalStateException.class);
  }
}
