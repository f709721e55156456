package dev.palisade.kv.state.prefixes;

import java.util.function.LongSupplier;
import java.util.function.LongToDoubleFunction;

/**
 * Chooses which items of a stream are measured: all of a short one, and a sample of a long one. Not
 * thread-safe.
 */
final class Sampler {
  private static final int EXACT_ITEMS = 1_000;

  /** Each time this much was read, the chance halves: values may have megabytes. */
  private static final int HALVING_BYTES = 16 << 20;

  private final LongToDoubleFunction chanceOfItem;
  private long items;
  private long readBytes;

  private Sampler(LongToDoubleFunction chanceOfItem) {
    this.chanceOfItem = chanceOfItem;
  }

  /** The n-th item has the chance density/n, so the cost grows with the logarithm of the length. */
  static Sampler ofUnknownLength(double density) {
    return new Sampler(item -> item <= EXACT_ITEMS ? 1 : density / item);
  }

  static Sampler ofLength(long length, double samples) {
    return new Sampler(_ -> length <= EXACT_ITEMS ? 1 : samples / length);
  }

  /** Moves on to the next item. */
  void next() {
    items++;
  }

  /** Whether the current item is in the sample of the whole stream. */
  boolean isChosen() {
    return draw() < chance();
  }

  /** Measuring an item has read so much. */
  void read(long bytes) {
    readBytes += bytes;
  }

  private double chance() {
    return chanceOfItem.applyAsDouble(items);
  }

  /** SplitMix64 of the item's number, in [0, 1): a fixed stride could follow a writer's loop. */
  private double draw() {
    long mixed = items * 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return (double) ((mixed ^ (mixed >>> 31)) >>> 11) * 0x1p-53;
  }

  /** Counts some items of the stream, and estimates their bytes from a weighted mean. */
  final class Sum {
    /** A sum with few items among many still gets samples. */
    private static final double OWN_DENSITY = 2;

    private long count;
    private long measured;
    private double weights;
    private double weightedBytes;

    /** Adds the current item. */
    void add(LongSupplier bytes) {
      count++;
      double ofStream = chance() / (1L << Math.min(62, readBytes / HALVING_BYTES));
      double chance = Math.min(1, Math.max(ofStream, OWN_DENSITY / count));
      if (draw() < chance) {
        measured++;
        weights += 1 / chance;
        weightedBytes += bytes.getAsLong() / chance;
      }
    }

    Amount amount() {
      boolean isExact = measured == count && weights == (double) count;
      double bytes = isExact ? weightedBytes : weightedBytes / weights * count;
      return new Amount(count, Math.round(bytes), false, !isExact);
    }
  }
}
