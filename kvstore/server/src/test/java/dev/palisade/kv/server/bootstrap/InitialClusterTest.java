package dev.palisade.kv.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.raft.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class InitialClusterTest {
  @Test
  void theOrderOfTheEntriesDoesNotMatter() {
    InitialCluster one = flags("b=http://127.0.0.1:2,a=http://127.0.0.1:1,b=http://127.0.0.1:3,");
    InitialCluster other = flags("a=http://127.0.0.1:1, b=http://127.0.0.1:3,b=http://127.0.0.1:2");
    assertThat(one.members()).isEqualTo(other.members());
    assertThat(one.self()).isEqualTo(other.self()).isEqualTo(new NodeId(2));
  }

  @Test
  void aNameStandsForItsAddress() {
    assertThat(flags("b=http://localhost:2").self()).isEqualTo(new NodeId(1));
  }

  @Test
  void aMistakeIsNamed() {
    assertThatThrownBy(flags("a=http://127.0.0.1:2")::self)
        .hasMessageContaining("has no member 'b'");
    assertThatThrownBy(flags("b=http://127.0.0.1:3")::self).hasMessageContaining("make them equal");
    assertThatThrownBy(flags("http://127.0.0.1:2")::self).hasMessageContaining("expected NAME=URL");
    assertThatThrownBy(flags("b=127.0.0.1:2")::members).hasMessageContaining("invalid peer URL");
    assertThatThrownBy(flags("a=http://h:2,b=http://h:2")::members)
        .hasMessageContaining("the same address");
  }

  private static InitialCluster flags(String cluster) {
    return new InitialCluster("b", cluster, false, "", List.of("http://127.0.0.1:2"), List.of());
  }
}
