package dev.palisade.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.FenceToken;
import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** The extension with real nodes; its tests share a cluster, so their order matters. */
@Palisade(settings = "keep-revisions=1000")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(180)
@Tag("slow")
class PalisadeExtensionIT {
  private final TestCluster cluster;

  PalisadeExtensionIT(TestCluster cluster) {
    this.cluster = cluster;
  }

  @Test
  @Order(1)
  void theClusterSurvivesAPausedAndACutOffLeaderAndHeals(PalisadeClient client) {
    client.put("a", "1");
    TestNode first = cluster.leader();
    first.pause();
    client.put("a", "2");
    TestNode second = cluster.leader();
    assertThat(second).isNotEqualTo(first);
    first.resume();
    second.cutOff();
    client.put("a", "3");
    assertThat(client.get("a").text()).contains("3");
    cluster.heal();
    assertThat(cluster.nodes()).hasSize(3);
    assertThat(cluster.followers()).hasSize(2);
    FenceToken token = client.fences().grant("owner", "test");
    client.fences().protect("guarded/", "owner");
    client.put("guarded/a", "1", WriteOptions.fencedBy(token));
    cluster.node(1).kill(); // The next test finds it running.
  }

  @Test
  @Order(2)
  void eachTestBeginsWithAnEmptyStoreAndAllNodes(PalisadeClient client) {
    assertThat(client.range(KeyRange.all()).kvs()).isEmpty();
    assertThat(client.fences().list().protections()).isEmpty();
    assertThat(cluster.nodes())
        .allSatisfy(node -> assertThat(client.status(node.endpoint()).term()).isPositive());
  }

  @Test
  @Order(3)
  void anApplicationThatLosesUpdatesIsFoundOutAndDrawn() throws IOException {
    TestHistory history = new TestHistory().expect("register", 0);
    AtomicLong value = new AtomicLong();
    history.call("write", 1, () -> "the write is lost");
    history.call("read", null, value::get);
    SteeredProcess checker = SteeredProcess.start(1, Map.of());
    try {
      assertThat(history.judge(checker, "lost update"))
          .hasValueSatisfying(
              wrong ->
                  assertThat(wrong)
                      .contains("does not behave like a register")
                      .contains("reads 0, but the value is 1"));
    } finally {
      checker.close();
    }
    Path page = Reports.file("lost update.html");
    assertThat(Files.readString(page)).contains("lost update");
    assertThat(List.of(page, Reports.file("lost update.jsonl"))).allSatisfy(Files::delete);
  }
}
