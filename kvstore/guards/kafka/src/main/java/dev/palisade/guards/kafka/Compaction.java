package dev.palisade.guards.kafka;

import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InterruptException;

/** Refuses compacted topics: the broker keeps the last record of a key, whatever its token. */
final class Compaction {
  private Compaction() {}

  static String refusal(String topic) {
    return ("topic '%s' is compacted and cannot be fenced: compaction lets a stale record replace"
            + " the valid one with the same key; use a topic with cleanup.policy=delete")
        .formatted(topic);
  }

  /** Returns only if the brokers say that the topic is not compacted. */
  static void ruleOut(Admin admin, String topic) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    Config config;
    try {
      config = admin.describeConfigs(Set.of(resource)).all().get().get(resource);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(unknown(topic, String.valueOf(e.getCause())), e);
    }
    ConfigEntry policy = config == null ? null : config.get(TopicConfig.CLEANUP_POLICY_CONFIG);
    if (policy == null || policy.value() == null) {
      throw new IllegalStateException(unknown(topic, "the broker did not send it"));
    }
    if (policy.value().contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
      throw new IllegalStateException(refusal(topic));
    }
  }

  private static String unknown(String topic, String cause) {
    return ("cannot read cleanup.policy of topic '%s' (%s); check that the admin client reaches"
            + " the brokers and has the right DescribeConfigs")
        .formatted(topic, cause);
  }
}
