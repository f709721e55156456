package dev.palisade.raft.detect;

import dev.palisade.raft.detect.Report.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Compares a peer's wall clock with this node's, from the four times of each round trip (Mills, RFC
 * 5905, §8). The error of one comparison is at most half of the round trip. Of each block of ten,
 * the five with the shortest round trips are averaged; two blocks that are seconds apart show how
 * much too fast the clock runs. Not thread-safe.
 */
final class ClockWatch {
  /** Ten comparisons take two seconds. */
  private static final int BLOCK = 10;

  /** A minute. */
  private static final int BLOCKS = 30;

  /** Times are whole milliseconds, so the mean of five comparisons may be wrong by this much. */
  private static final double ROUNDING_MILLIS = 0.4;

  /** A clock that jumps by more was set. */
  private static final double STEP_MILLIS = 20;

  // A ring of blocks.
  private final double[] offsets = new double[BLOCKS];
  private final double[] errors = new double[BLOCKS];
  private final long[] atNanos = new long[BLOCKS];
  private int blocks;

  private record Comparison(double aheadMillis, double roundTripMillis, long atNanos) {}

  /** Those of the block that is not complete yet, the shortest round trip first. */
  private final List<Comparison> block = new ArrayList<>();

  /**
   * One comparison.
   *
   * @param aheadMillis how far the peer's clock is ahead, if both ways took equally long
   * @param roundTripMillis how long both ways took together
   */
  void compared(double aheadMillis, double roundTripMillis, long nowNanos) {
    double before =
        blocks > 0 ? offsets[last()] : block.isEmpty() ? aheadMillis : block.getFirst().aheadMillis;
    if (Math.abs(aheadMillis - before) > STEP_MILLIS + roundTripMillis) {
      forget();
    }
    block.add(new Comparison(aheadMillis, roundTripMillis, nowNanos));
    block.sort(Comparator.comparingDouble(Comparison::roundTripMillis));
    if (block.size() == BLOCK) {
      int at = blocks++ % BLOCKS;
      offsets[at] = meanOfBest(Comparison::aheadMillis);
      errors[at] = meanOfBest(Comparison::roundTripMillis) / 2 + ROUNDING_MILLIS;
      atNanos[at] = nowNanos + Math.round(meanOfBest(each -> each.atNanos - nowNanos));
      block.clear();
    }
  }

  private double meanOfBest(ToDoubleFunction<Comparison> figure) {
    return block.stream().limit(BLOCK / 2).mapToDouble(figure).average().orElseThrow();
  }

  void forget() {
    blocks = 0;
    block.clear();
  }

  Clock clock() {
    if (blocks > 0) {
      return new Clock(
          Math.round(offsets[last()]), (long) Math.ceil(errors[last()]), certainDrift());
    }
    if (block.isEmpty()) {
      return Clock.UNKNOWN;
    }
    Comparison best = block.getFirst();
    return new Clock(
        Math.round(best.aheadMillis), (long) Math.ceil(best.roundTripMillis / 2 + 1), 0);
  }

  /**
   * The highest drift that is certain despite the errors, over any span of about 6 seconds or more.
   */
  private long certainDrift() {
    int newest = last();
    double certain = 0;
    for (int age = 3; age < Math.min(blocks, BLOCKS); age++) {
      int older = Math.floorMod(blocks - 1 - age, BLOCKS);
      double seconds = (atNanos[newest] - atNanos[older]) / 1e9;
      double change = offsets[newest] - offsets[older];
      double least = Math.abs(change) - errors[newest] - errors[older];
      if (least > 0 && seconds > 0 && least / seconds > Math.abs(certain)) {
        certain = Math.copySign(least / seconds, change);
      }
    }
    return Math.round(1_000 * certain);
  }

  private int last() {
    return (blocks - 1) % BLOCKS;
  }
}
