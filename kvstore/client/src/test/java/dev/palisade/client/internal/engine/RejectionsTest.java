package dev.palisade.client.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RejectionsTest {
  private static final List<String> NODES = List.of("a:1", "b:1", "c:1");
  private static final long SECOND = 1_000_000_000;

  private final Rejections rejections = new Rejections();

  @Test
  void callsEndOnceMostNodesHaveRejectedTheClientForAMoment() {
    assertThat(rejections.rejected("a:1", "revoked", NODES, 0)).isNull();
    assertThat(rejections.rejected("a:1", "revoked", NODES, SECOND)).as("one node").isNull();
    assertThat(rejections.rejected("b:1", "revoked", NODES, SECOND)).as("one attempt").isNull();

    assertThat(rejections.rejected("b:1", "revoked", NODES, 2 * SECOND))
        .asString()
        .contains("b:1: revoked");
  }

  @Test
  void callsWaitWhileOneNodeAcceptsTheClient() {
    rejections.accepted("c:1");
    for (long now = 0; now < 3 * SECOND; now += SECOND) {
      assertThat(rejections.rejected("a:1", "revoked", NODES, now)).isNull();
      assertThat(rejections.rejected("b:1", "revoked", NODES, now)).isNull();
    }
  }
}
