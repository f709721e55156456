package dev.palisade.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.NodeId;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FirstLinksTest {
  private static final NodeId NAMED = new NodeId(2);

  private final FirstLinks links = new FirstLinks();

  FirstLinksTest() {
    links.await(
        Map.of(
            NAMED,
            InetSocketAddress.createUnresolved("store-1.store", 7001),
            new NodeId(3),
            InetSocketAddress.createUnresolved("127.0.0.1", 7001),
            new NodeId(4),
            InetSocketAddress.createUnresolved("::1", 7001)));
  }

  @Test
  void onlyANameCanBeStale() {
    assertThat(links.awaited(0, _ -> false)).containsExactly(NAMED);
  }

  @Test
  void aLaterRestartOfThePeerDoesNotMakeThisNodeWaitAgain() {
    assertThat(links.awaited(0, _ -> true)).isEmpty();
    assertThat(links.awaited(1, _ -> false)).isEmpty();
  }

  @Test
  void aLinkThatStaysOneWayEndsTheWaitInTheEnd() {
    assertThat(links.awaited(FirstLinks.LONGEST_WAIT_NANOS - 1, _ -> false)).isNotEmpty();
    assertThat(links.awaited(FirstLinks.LONGEST_WAIT_NANOS, _ -> false)).isEmpty();
  }
}
