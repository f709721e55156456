package dev.palisade.kv.edge.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FastestTimeTest {
  @Test
  void aDiskCountsAsSlowOnlyAfterTenSlowMeasurementsAndAsFastAtOnce() {
    FastestTime disk = new FastestTime();
    assertThat(disk.fastest(0)).isZero();
    assertThat(disk.fastest(2)).isEqualTo(2);
    for (int i = 0; i < 9; i++) {
      assertThat(disk.fastest(100)).isEqualTo(2);
      assertThat(disk.fastest(0)).as("nothing was written").isEqualTo(2);
    }
    assertThat(disk.fastest(100)).isEqualTo(100);
    assertThat(disk.fastest(3)).isEqualTo(3);
  }
}
