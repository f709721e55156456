package dev.palisade.guards.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.client.Roles;
import dev.palisade.test.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.health.contributor.Status;

/** The health indicator with a node that enforces roles. */
@Timeout(180)
@Tag("slow")
class HealthIT {
  private static PalisadeClientBuilder clientOf(TestCluster cluster) {
    return PalisadeClient.builder().endpoints(cluster.endpoints());
  }

  private static Status status(PalisadeClient client) {
    return Objects.requireNonNull(new PalisadeHealthIndicator(client).health()).getStatus();
  }

  private static void awaitDetails(PalisadeClient client, Map<String, Object> expected) {
    PalisadeHealthIndicator indicator = new PalisadeHealthIndicator(client);
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () ->
                assertThat(Objects.requireNonNull(indicator.health()).getDetails())
                    .isEqualTo(expected));
  }

  @Test
  void everyClientThatIsUpShowsTheRevision() {
    try (TestCluster cluster = TestCluster.start(1, Map.of());
        PalisadeClient stranger = clientOf(cluster).build()) {
      awaitDetails(stranger, Map.of("revision", stranger.put("a", "1").revision()));
      stranger.roles().putPrincipal("admin", List.of("root"));
      stranger.roles().putPrincipal("billing", List.of());
      try (PalisadeClient admin =
              clientOf(cluster).token(stranger.roles().addToken("admin")).build();
          PalisadeClient billing =
              clientOf(cluster).token(stranger.roles().addToken("billing")).build()) {
        admin.roles().enforce(true);
        long revision = admin.put("a", "2").revision();
        awaitDetails(admin, Map.of("principal", "admin", "revision", revision));
        awaitDetails(billing, Map.of("principal", "billing", "revision", revision));
      }
    }
  }

  @Test
  void healthNeedsNoRightButAStoreThatAnswersAndKnowsTheClient() {
    try (TestCluster cluster = TestCluster.start(1, Map.of());
        PalisadeClient stranger = clientOf(cluster).build()) {
      stranger.roles().putPrincipal("admin", List.of("root"));
      try (PalisadeClient admin =
          clientOf(cluster).token(stranger.roles().addToken("admin")).build()) {
        Roles roles = admin.roles();
        roles.putPrincipal("billing", List.of());
        roles.enforce(true);
        try (PalisadeClient billing = clientOf(cluster).token(roles.addToken("billing")).build()) {
          await("a principal without roles is up")
              .atMost(Duration.ofSeconds(60))
              .until(() -> status(billing).equals(Status.UP));
          assertThat(status(stranger)).isEqualTo(Status.DOWN);
          cluster.node(1).kill();
          assertThat(status(billing)).isEqualTo(Status.DOWN);
        }
      }
    }
  }
}
