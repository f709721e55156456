package dev.palisade.kv.edge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** An edge needs few ticks while nothing happens. */
class RestTest {
  private static final long REST_NANOS = 100_000_000;

  @Test
  void itRestsUntilALeaseIsAboutToEnd() throws IOException {
    OneNode node = OneNode.leadingAt(FeatureLevel.BASELINE);
    new TextClient(node).run("grant_lease {ttl_millis: 500}");
    node.pass(100);
    assertThat(node.edge.mayRest(REST_NANOS)).as("after an entry").isFalse();
    assertThat(node.edge.mayRest(REST_NANOS)).isTrue();
    node.pass(390);
    assertThat(node.ownership().leaseCount()).isOne();
    assertThat(node.edge.mayRest(REST_NANOS)).isFalse();
  }
}
