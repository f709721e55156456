package dev.palisade.guards.boot;

import dev.palisade.client.PalisadeClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Carries out {@link FencedLeader}. It has no condition: without it, such a method would run on
 * every instance.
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
    boolean allowsUnguarded =
        environment.getProperty(UnguardedMethods.PROPERTY, Boolean.class, false);
    return new FencedLeaders(
        client,
        () -> PalisadeAutoConfiguration.options(properties.getObject()),
        new UnguardedMethods(allowsUnguarded));
  }
}
