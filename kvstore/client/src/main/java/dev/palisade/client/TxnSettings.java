package dev.palisade.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * What applies to a transaction as a whole, whichever of its steps or levels asked for it.
 *
 * @param guards tokens that must be live
 * @param leaseCluster the oldest cluster that granted one of its leases
 * @param compared the tokens in its conditions
 */
record TxnSettings(
    List<FenceToken> guards,
    Optional<Duration> timeout,
    long leaseCluster,
    List<FenceToken> compared) {
  static final TxnSettings NONE = of(WriteOptions.none());

  static TxnSettings of(WriteOptions options) {
    return new TxnSettings(options.tokens(), options.timeout(), options.leaseCluster(), List.of());
  }

  static TxnSettings comparing(FenceToken token) {
    return new TxnSettings(List.of(), Optional.empty(), Origins.UNKNOWN, List.of(token));
  }

  /**
   * The tokens that the request carries as guards. It can name only one cluster for its conditions.
   * If their tokens come from several, they are all guards too, so that the store refuses the
   * foreign one.
   */
  List<FenceToken> guardsToSend() {
    return clustersOfCompared().distinct().count() > 1 ? both(guards, compared) : guards;
  }

  /** The cluster that granted the tokens in its conditions. */
  long tokenCluster() {
    return clustersOfCompared().findFirst().orElse(Origins.UNKNOWN);
  }

  private LongStream clustersOfCompared() {
    return compared.stream().mapToLong(FenceToken::cluster).filter(each -> each != Origins.UNKNOWN);
  }

  /** The same without the guards that have the token of this etcd lock. */
  TxnSettings without(FenceToken proved) {
    List<FenceToken> rest =
        guards.stream()
            .filter(each -> !each.equals(proved) || each.cluster() != proved.cluster())
            .toList();
    return new TxnSettings(rest, timeout, leaseCluster, compared);
  }

  /** Both together; the later timeout counts. */
  TxnSettings and(TxnSettings later) {
    return new TxnSettings(
        both(guards, later.guards),
        later.timeout.or(() -> timeout),
        older(leaseCluster, later.leaseCluster),
        both(compared, later.compared));
  }

  private static List<FenceToken> both(List<FenceToken> first, List<FenceToken> second) {
    return second.isEmpty() ? first : Stream.concat(first.stream(), second.stream()).toList();
  }

  private static long older(long one, long other) {
    return one == Origins.UNKNOWN || (other != Origins.UNKNOWN && other < one) ? other : one;
  }
}
