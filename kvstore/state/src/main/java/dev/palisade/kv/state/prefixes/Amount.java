package dev.palisade.kv.state.prefixes;

/** A number of keys or versions, and the bytes of their keys and values. */
public record Amount(long count, long bytes, boolean isCountEstimated, boolean areBytesEstimated) {
  public static final Amount NONE = exact(0, 0);

  static Amount exact(long count, long bytes) {
    return new Amount(count, bytes, false, false);
  }

  Amount plus(Amount other) {
    return new Amount(
        count + other.count,
        bytes + other.bytes,
        isCountEstimated || other.isCountEstimated,
        areBytesEstimated || other.areBytesEstimated);
  }

  Amount asEstimate() {
    return new Amount(count, bytes, true, true);
  }
}
