package dev.palisade.kv.edge.admission;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.state.command.Command;
import dev.palisade.raft.Eviction;
import dev.palisade.raft.NodeId;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AnnouncedEvictionTest {
  private static final Proof OPERATOR = new Proof.Certificate("operator");

  private final OneNode node = new OneNode(OneNode.SETTINGS);
  private final Connection connection =
      new Connection(0) {
        @Override
        public void close(String why) {}
      };

  AnnouncedEvictionTest() throws IOException {
    node.connections.opened(connection);
    connection.announced.set(put("palisade/evictions/3", "decided\nit hangs"));
  }

  @Test
  void itCountsOnceForItsCallerAndItsNode() {
    assertThat(node.connections.takeAnnounced(3, new Proof.Certificate("another"))).isNull();
    assertThat(node.connections.takeAnnounced(2, OPERATOR)).isNull();
    assertThat(node.connections.takeAnnounced(3, OPERATOR))
        .isEqualTo(Eviction.decided(new NodeId(3), "it hangs"));
    assertThat(node.connections.takeAnnounced(3, OPERATOR)).isNull();
  }

  @Test
  void itEndsWithItsConnection() {
    node.connections.ended(connection);
    assertThat(node.connections.takeAnnounced(3, OPERATOR)).isNull();
  }

  @Test
  void itEndsAfterAMinute() {
    node.sleep(60_000);
    assertThat(node.connections.takeAnnounced(3, OPERATOR)).isNull();
  }

  @Test
  void otherPutsAnnounceNothing() {
    assertThat(put("palisade/evictions/3", "called by n1\nit hangs")).isNull();
    assertThat(put("palisade/evictions/0", "decided\n")).isNull();
    assertThat(put("palisade/evictions/", "decided\n")).isNull();
    assertThat(put("palisade/elections/3", "decided\n")).isNull();
  }

  private @Nullable AnnouncedEviction put(String key, String value) {
    Command put = new Command.Put(key.getBytes(UTF_8), value.getBytes(UTF_8), List.of(), false);
    return AnnouncedEviction.of(put, OPERATOR, node.monotonicNanos());
  }
}
