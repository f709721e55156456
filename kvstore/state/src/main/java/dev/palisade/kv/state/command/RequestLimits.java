package dev.palisade.kv.state.command;

import dev.palisade.kv.state.store.Rules;

/**
 * How large values and transactions may be. The node that a client calls judges by its settings.
 * The state machine judges only by those of its feature level, so replicas with different settings
 * never diverge.
 *
 * @param plainValueBytes a value outside of a whole transaction
 * @param valueBytes a value in a whole transaction
 * @param txnBytes the keys and values in a transaction's compares and both lists
 * @param operations the compares of a transaction, and the operations in each of its lists
 * @param parts the compares and operations on all levels and in all lists
 * @param ranges those of them that name a range of keys
 */
public record RequestLimits(
    int plainValueBytes, int valueBytes, int txnBytes, int operations, int parts, int ranges) {
  /** The lowest max-request-bytes: every key can still be read and deleted. */
  public static final int LEAST_BYTES = 16 << 10;

  /** Without {@link Rules#takesAnySize}. Old logs depend on them: never change. */
  public static final RequestLimits ORIGINAL =
      new RequestLimits(Limits.VALUE_BYTES, 3 << 19, 4 << 20, 128, 4_096, 384);

  /** With it. Such a request fits a log record, a frame and an object of the archive. */
  public static final RequestLimits CEILING =
      new RequestLimits(
          Limits.LARGEST_VALUE_BYTES, Limits.LARGEST_VALUE_BYTES, 11 << 20, 16_384, 32_768, 32_768);

  /** What every replica applies under these rules. */
  public static RequestLimits of(Rules rules) {
    return rules.takesAnySize() ? CEILING : ORIGINAL;
  }

  /** What a node with these settings takes from its clients; never more than the ceiling. */
  public static RequestLimits ofSettings(int maxRequestBytes, int maxTxnOps) {
    int valueBytes = Math.min(maxRequestBytes, CEILING.valueBytes);
    return new RequestLimits(
        valueBytes,
        valueBytes,
        Math.max(ORIGINAL.txnBytes, valueBytes + CEILING.txnBytes - CEILING.valueBytes),
        Math.min(maxTxnOps, CEILING.operations),
        Math.clamp(32L * maxTxnOps, ORIGINAL.parts, CEILING.parts),
        Math.clamp(3L * maxTxnOps, ORIGINAL.ranges, CEILING.ranges));
  }
}
