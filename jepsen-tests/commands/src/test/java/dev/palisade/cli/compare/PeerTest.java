package dev.palisade.cli.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class PeerTest {
  @Test
  void peersAreNamedOnceInTheOrderGiven() {
    assertThat(Peer.named(List.of("rheakv", "Etcd", "rheakv")))
        .containsExactly(Peer.rheakv, Peer.etcd);
    assertThat(Peer.named(List.of("none"))).isEmpty();
  }

  @Test
  void anUnknownPeerIsRefusedWithThoseThatThereAre() {
    assertThatThrownBy(() -> Peer.named(List.of("etcd", "consul")))
        .hasMessage(
            "unknown system 'consul' in --peers; expected etcd, zookeeper, rheakv, or none");
  }
}
