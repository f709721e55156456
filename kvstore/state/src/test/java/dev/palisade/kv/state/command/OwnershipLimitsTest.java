package dev.palisade.kv.state.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class OwnershipLimitsTest {
  @Test
  void aLeaseLivesForAMillisecondToTenYears() {
    assertThat(isValid(Duration.ZERO)).isFalse();
    assertThat(isValid(Duration.ofMillis(1))).isTrue();
    assertThat(isValid(Duration.ofDays(3_650))).isTrue();
    assertThat(isValid(Duration.ofDays(3_700))).isFalse();
  }

  private static boolean isValid(Duration ttl) {
    return Limits.check(
            new Request(null, new Command.GrantLease(ttl.toMillis())), RequestLimits.CEILING)
        == null;
  }
}
