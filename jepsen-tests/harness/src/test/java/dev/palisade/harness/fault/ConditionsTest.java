package dev.palisade.harness.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterShape;
import dev.palisade.harness.cluster.StillSystem;
import dev.palisade.harness.cluster.SystemUnderTest;
import dev.palisade.harness.cluster.TinySystem;
import dev.palisade.harness.net.NetKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A condition is proven if it has reached a node, and only then. */
@Timeout(120)
class ConditionsTest {
  @TempDir private Path folder = Path.of("");

  @Test
  @Tag("long")
  void nodesThatTalkProveTheConditionsOfLinks() {
    try (Cluster cluster = start(new TinySystem())) {
      await().atMost(Duration.ofMinutes(1)).until(cluster::isReady);
      for (String name : List.of("round-trip-50ms", "loss-10", "one-follower")) {
        Condition.Begun begun = Conditions.named(name).impose(cluster);
        await(name).atMost(Duration.ofMinutes(1)).until(() -> begun.proof().measure().isProven());
        begun.injection().heal();
      }
    }
  }

  @Test
  void nodesThatNeitherTalkNorSyncProveNothing() throws IOException {
    try (Cluster cluster = start(new StillSystem(1))) {
      for (String name : List.of("round-trip-50ms", "one-follower", "sync-20ms-all")) {
        Condition.Begun begun = Conditions.named(name).impose(cluster);
        assertThat(begun.proof().measure().isProven()).as(name).isFalse();
        begun.injection().heal();
      }
    }
  }

  @Test
  void aNodeWithoutADiskOfItsOwnIsNotFilled() {
    try (Cluster cluster = start(new StillSystem(1))) {
      // With this much to stay free, even a broken guard fills nothing.
      assertThatThrownBy(() -> cluster.fillDisk(1, Long.MAX_VALUE))
          .hasMessage("n1 has no disk of its own to fill");
    }
  }

  @Test
  void aConditionThatCannotStartSaysWhy() throws IOException {
    try (Cluster cluster = start(new StillSystem(0))) {
      Condition.Begun begun = Conditions.named("one-follower").impose(cluster);

      assertThat(begun.injection().isMissed()).isTrue();
      assertThat(begun.proof().measure()).isEqualTo(new Condition.Effect(false, "no node leads"));
    }
  }

  private Cluster start(SystemUnderTest system) {
    return Cluster.start(system, new ClusterShape(2, NetKind.PROXY, folder, Set.of(), 1));
  }
}
