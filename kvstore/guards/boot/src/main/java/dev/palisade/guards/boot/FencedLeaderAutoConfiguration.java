package dev.palisade.guards.boot;

import dev.palisade.client.PalisadeClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Carries out {@link FencedLeader} and {@link FencedSchedule}. It has no condition: without it,
 * such a method would run on every instance, or on none.
 */
@AutoConfiguration
@EnableConfigurationProperties(PalisadeProperties.class)
public class FencedLeaderAutoConfiguration {

  /** Runs methods with {@link FencedLeader} on one instance. */
  @Bean
  static FencedLeaders palisadeFencedLeaders(
      ObjectProvider<PalisadeClient> client,
      ObjectProvider<PalisadeProperties> properties,
      Environment environment) {
    return new FencedLeaders(
        client,
        () -> PalisadeAutoConfiguration.options(properties.getObject()),
        new UnguardedMethods(allowsUnguarded(environment)));
  }

  /** Runs methods with {@link FencedSchedule}. */
  @Bean
  FencedSchedules palisadeFencedSchedules(
      ConfigurableListableBeanFactory beans,
      PalisadeProperties properties,
      Environment environment) {
    return new FencedSchedules(beans, properties, allowsUnguarded(environment));
  }

  private static boolean allowsUnguarded(Environment environment) {
    return environment.getProperty(UnguardedMethods.PROPERTY, Boolean.class, false);
  }
}
