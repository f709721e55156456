package dev.palisade.kv.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.kv.StatusResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class LimitWarningsTest {
  private static StatusResponse node(int id, long leases, double disk) {
    StatusResponse.Builder node = StatusResponse.newBuilder().setNode(id);
    node.getHeadroomBuilder().addSaturationsBuilder().setResource("disk").setUsed(disk);
    node.getHeadroomBuilder()
        .addLimitsBuilder()
        .setName("leases")
        .setUsed(leases)
        .setLimit(100_000)
        .setAdvice("revoke some");
    return node.build();
  }

  @Test
  void aLimitWithRoomToSpareGetsNoWarning() {
    assertThat(LimitWarnings.of(List.of(node(1, 69_999, 0.79)))).isEmpty();
  }

  @Test
  void aFullNodeSaysThatPutsStop() {
    assertThat(LimitWarnings.of(List.of(node(1, 0, 1))))
        .singleElement()
        .asString()
        .contains("100 %", "takes no puts");
  }

  @Test
  void eachLimitGetsOneWarningThatSaysWhatFreesIt() {
    assertThat(LimitWarnings.of(List.of(node(1, 70_000, 0.82), node(2, 70_001, 0.1))))
        .containsExactly(
            "n2 counts 70,001 of at most 100,000 leases; revoke some",
            "n1 uses 82 % of its room on the disk or in max-state-bytes; free some, or delete keys and compact");
  }
}
