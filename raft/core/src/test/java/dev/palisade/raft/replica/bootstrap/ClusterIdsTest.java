package dev.palisade.raft.replica.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterIdsTest {
  @ParameterizedTest
  @ValueSource(longs = {0, 1, -1, Long.MIN_VALUE})
  void anIdIsPositiveAndHasAllItsDigits(long random) {
    assertThat(Long.toHexString(ClusterIds.of(random))).matches("[1-7][0-9a-f]{15}");
  }
}
