package dev.palisade.raft.detect;

import java.util.Arrays;
import java.util.OptionalLong;

/**
 * Finds the time on which the clocks of a majority agree, like the intersection algorithm of
 * Marzullo (1984). A minority of wrong clocks cannot move it outside the right ones.
 */
final class MajorityTime {
  private MajorityTime() {}

  /**
   * The median of the majority whose clocks are closest to each other.
   *
   * @param clocks those that could be read, in milliseconds
   * @param members how many clocks there are in all
   * @return empty if no majority is within {@code toleranceMillis} of each other
   */
  static OptionalLong of(long[] clocks, int members, long toleranceMillis) {
    long[] sorted = clocks.clone();
    Arrays.sort(sorted);
    int majority = members / 2 + 1;
    OptionalLong agreed = OptionalLong.empty();
    long closest = toleranceMillis;
    for (int first = 0; first + majority <= sorted.length; first++) {
      long spread = sorted[first + majority - 1] - sorted[first];
      if (spread <= closest) {
        closest = spread;
        agreed = OptionalLong.of(sorted[first + (majority - 1) / 2]);
      }
    }
    return agreed;
  }
}
