package dev.palisade.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.local.LocalCluster;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.View;
import dev.palisade.client.WriteOptions;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A real node without an archive starts on a snapshot of its volume. */
class LostPastIT {
  private final ProcessCluster temporary = ProcessCluster.create(1);
  private final LocalCluster cluster = temporary.cluster();

  LostPastIT() throws IOException {}

  @AfterEach
  void stop() {
    temporary.close();
  }

  @Test
  void noTokenRepeatsAndAViewReadsAgain() throws Exception {
    try (PalisadeClient client = temporary.start().client()) {
      FenceToken first = client.fences().grant("job", "a");
      client.put("config/kept", "1");
      cluster.kill(1);
      temporary.copyFolder(1);
      cluster.start(1);
      client.put("job/state", "a restart ends no token", WriteOptions.fencedBy(first));

      FenceToken lost = client.fences().grant("job", "b");
      client.put("config/lost", "2");
      try (View view = client.view(KeyRange.prefix("config/"))) {
        assertThat(view.snapshot().asMap()).hasSize(2);
        cluster.kill(1);
        temporary.putBackCopy(1);
        cluster.start(1);

        await().atMost(Duration.ofMinutes(2)).until(() -> view.snapshot().asMap().size() == 1);
      }

      FenceToken next = client.fences().grant("job", "c");
      assertThat(next.token()).isGreaterThan(lost.token()).isLessThan(100_000_000_000_000L);
      assertThatThrownBy(() -> client.put("job/state", "late", WriteOptions.fencedBy(lost)))
          .isInstanceOf(FencedException.class);
    }
  }
}
