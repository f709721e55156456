package dev.palisade.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.Headroom;
import dev.palisade.client.LimitUse;
import java.util.List;
import org.junit.jupiter.api.Test;

class LimitWarningsTest {
  private static LimitWarnings.Node node(int id, long leases, double disk) {
    return new LimitWarnings.Node(
        id,
        new Headroom(List.of(new Headroom.Saturation("disk", disk, -1)), 0),
        List.of(new LimitUse("leases", leases, 100_000, "revoke some")));
  }

  @Test
  void aLimitWithRoomToSpareGetsNoWarning() {
    assertThat(LimitWarnings.of(List.of(node(1, 69_999, 0.79)))).isEmpty();
  }

  @Test
  void eachLimitGetsOneWarningThatSaysWhatFreesIt() {
    assertThat(LimitWarnings.of(List.of(node(1, 70_000, 0.82), node(2, 70_001, 0.1))))
        .containsExactly(
            "warning: n2 counts 70,001 of at most 100,000 leases; revoke some",
            "warning: n1 uses 82 % of its disk or max-state-bytes; delete keys and compact");
  }
}
