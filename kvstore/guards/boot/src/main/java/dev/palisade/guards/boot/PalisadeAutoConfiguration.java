package dev.palisade.guards.boot;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.client.micrometer.PalisadeCallMetrics;
import dev.palisade.client.micrometer.PalisadeClientMetrics;
import dev.palisade.guards.spring.PalisadeLockRegistry;
import dev.palisade.recipes.jobs.JobMetrics;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.nio.file.Path;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.integration.support.locks.LockRegistry;

/** Creates a client, and the beans that use it, if {@code palisade.endpoints} is set. */
@AutoConfiguration(
    afterName = "org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration",
    beforeName = "org.springframework.boot.integration.autoconfigure.IntegrationAutoConfiguration")
@Import(FencedLeaderAutoConfiguration.class)
@EnableConfigurationProperties(PalisadeProperties.class)
public class PalisadeAutoConfiguration {

  /** Files with the certificate of an SSL bundle; they follow its changes. */
  @Bean
  @Conditional(OnEndpoints.class)
  @ConditionalOnMissingBean
  @ConditionalOnProperty("palisade.ssl-bundle")
  SslBundleFolder palisadeSslBundleFolder(PalisadeProperties properties, SslBundles bundles)
      throws IOException {
    return SslBundleFolder.of(bundles, String.valueOf(properties.sslBundle()));
  }

  /** The client of the application. */
  @Bean
  @Conditional(OnEndpoints.class)
  @ConditionalOnMissingBean
  PalisadeClient palisadeClient(
      PalisadeProperties properties,
      ObjectProvider<SslBundleFolder> bundle,
      ObjectProvider<PalisadeClientCustomizer> customizers) {
    PalisadeClientBuilder builder =
        PalisadeClient.builder().endpoints(properties.endpoints()).timeout(properties.timeout());
    if (properties.tls() != null) {
      builder.tls(Path.of(properties.tls()));
    }
    bundle.ifAvailable(folder -> builder.tls(folder.path()));
    customizers.orderedStream().forEach(each -> each.customize(builder));
    return builder.build();
  }

  static AcquireOptions options(PalisadeProperties properties) {
    AcquireOptions options = AcquireOptions.ttl(properties.lockTtl());
    return properties.instance() == null ? options : options.holder(properties.instance());
  }

  @Configuration(proxyBeanMethods = false)
  @Conditional(OnEndpoints.class)
  @ConditionalOnClass(LockRegistry.class)
  static class Locks {
    /** The locks of Spring Integration, kept in the store. */
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    PalisadeLockRegistry palisadeLockRegistry(
        PalisadeClient client, PalisadeProperties properties) {
      return new PalisadeLockRegistry(client, properties.lockPrefix(), options(properties));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @Conditional(OnEndpoints.class)
  @ConditionalOnClass(HealthIndicator.class)
  static class Health {
    /** Whether the store answers. */
    @Bean
    @ConditionalOnMissingBean(name = "palisadeHealthIndicator")
    @ConditionalOnEnabledHealthIndicator("palisade")
    PalisadeHealthIndicator palisadeHealthIndicator(PalisadeClient client) {
      return new PalisadeHealthIndicator(client);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @Conditional(OnEndpoints.class)
  @ConditionalOnClass(MeterBinder.class)
  static class Metrics {
    /** Times of the client's calls. */
    @Bean
    @ConditionalOnMissingBean
    PalisadeCallMetrics palisadeCallMetrics() {
      return new PalisadeCallMetrics();
    }

    @Bean
    PalisadeClientCustomizer palisadeCallMetricsCustomizer(PalisadeCallMetrics metrics) {
      return builder -> builder.onCalls(metrics);
    }

    /** The figures of the methods with {@link FencedSchedule}. */
    @Bean
    MeterBinder palisadeJobMetrics(FencedSchedules schedules) {
      return registry -> schedules.onEachJob(job -> new JobMetrics(job).bindTo(registry));
    }

    /** Retries, sessions and circuits of the client. */
    @Bean
    @ConditionalOnMissingBean
    PalisadeClientMetrics palisadeClientMetrics(PalisadeClient client) {
      return new PalisadeClientMetrics(client);
    }
  }
}
