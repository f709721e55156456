package dev.palisade.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What applies to a transaction as a whole, whichever of its steps or levels asked for it.
 *
 * @param guards tokens that must be live
 * @param leaseCluster the oldest cluster that granted one of its leases
 * @param tokenCluster the oldest cluster that granted one of the tokens that it compares or checks
 */
record TxnSettings(
    List<FenceToken> guards, Optional<Duration> timeout, long leaseCluster, long tokenCluster) {
  static final TxnSettings NONE = of(WriteOptions.none());

  static TxnSettings of(WriteOptions options) {
    return new TxnSettings(
        options.tokens(), options.timeout(), options.leaseCluster(), Origins.UNKNOWN);
  }

  static TxnSettings comparing(FenceToken token) {
    return new TxnSettings(List.of(), Optional.empty(), Origins.UNKNOWN, token.cluster());
  }

  /** Both together; the later timeout counts. */
  TxnSettings and(TxnSettings later) {
    return new TxnSettings(
        later.guards.isEmpty()
            ? guards
            : Stream.concat(guards.stream(), later.guards.stream()).toList(),
        later.timeout.or(() -> timeout),
        older(leaseCluster, later.leaseCluster),
        older(tokenCluster, later.tokenCluster));
  }

  private static long older(long one, long other) {
    return one == Origins.UNKNOWN || (other != Origins.UNKNOWN && other < one) ? other : one;
  }
}
