package dev.palisade.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.View;
import dev.palisade.client.WatchIterator;
import dev.palisade.client.WatchOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Views while real nodes are cut off or silent. */
@Palisade
@Tag("slow")
class ViewsUnderFaultsIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Test
  void aViewLeavesANodeThatIsCutOffOrPaused(TestCluster cluster, PalisadeClient writer) {
    for (Consumer<TestNode> fault :
        List.<Consumer<TestNode>>of(TestNode::cutOff, TestNode::pause)) {
      TestNode node = cluster.followers().get(0);
      try (PalisadeClient client =
          cluster.newClient(settings -> settings.endpoints(node.endpoint()))) {
        View view = client.view(KeyRange.all());
        fault.accept(node);
        long written = writer.put("a", "1").revision();
        assertThat(view.awaitRevision(written, PATIENCE).get("a")).isEqualTo(writer.get("a").kv());
        await().atMost(PATIENCE).until(view::isInTouch);
      }
      cluster.heal();
    }
  }

  /** The pings of gRPC alone would need 13 s. */
  @Test
  void soDoesAWatch(TestCluster cluster, PalisadeClient writer) {
    TestNode node = cluster.followers().get(0);
    PalisadeClient client = cluster.newClient(settings -> settings.endpoints(node.endpoint()));
    long before = writer.put("a", "1").revision();
    try (WatchIterator changes =
        client.watch(KeyRange.all(), WatchOptions.after(before)).iterator()) {
      for (int i = 0; i < 3; i++) { // Meanwhile, it learns the other members.
        writer.put("a", "2");
        assertThat(changes.poll(PATIENCE)).isPresent();
      }

      node.pause();
      writer.put("a", "3");

      assertThat(changes.poll(Duration.ofSeconds(10))).isPresent();
    }
  }

  @Test
  void nodesThatAnswerWithoutALeaderKeepNoViewInTouch(TestCluster cluster, PalisadeClient client) {
    try (View view = client.view(KeyRange.all())) {
      cluster.nodes().forEach(TestNode::cutOff);
      await().atMost(PATIENCE).until(() -> !view.isInTouch());
      cluster.heal();
      await().atMost(PATIENCE).until(view::isInTouch);
    }
  }
}
