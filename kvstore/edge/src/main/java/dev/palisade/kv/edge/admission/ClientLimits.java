package dev.palisade.kv.edge.admission;

/**
 * What clients may make one node hold: their part of its memory plan. No value decides the outcome
 * of a log entry, so the nodes of a cluster may differ in them.
 *
 * @param connections on both client ports together
 * @param calls open ones, on both ports together
 */
public record ClientLimits(
    int connections, int calls, Watches watches, LongAnswers longAnswers, Requests requests) {
  /** Those of a node of 640 MiB. */
  public static final ClientLimits STANDARD =
      new ClientLimits(
          2_000,
          12_288,
          new Watches(10_000, 1 << 20),
          new LongAnswers(64, 256 << 10),
          new Requests(3 << 19, 128, 32 << 20));

  /** How many watches a node keeps, and the size of all their keys. */
  public record Watches(int count, long keyBytes) {}

  /**
   * Answers that leave in pieces.
   *
   * @param count how many are under way at once
   * @param pieceBytes a piece has this size, or one larger pair
   */
  public record LongAnswers(int count, int pieceBytes) {}

  /**
   * The size of requests.
   *
   * @param maxBytes the setting max-request-bytes
   * @param maxTxnOps the setting max-txn-ops
   * @param openBytes the requests of all open calls of one port, and again those that have arrived
   *     in part
   */
  public record Requests(int maxBytes, int maxTxnOps, long openBytes) {
    /**
     * The room for open requests. They share the heap with connections and calls, so it falls to a
     * quarter while those fill the last two thirds of their limits.
     *
     * @param portUse the share of the connections and calls that is in use, from 0 to 1
     */
    public long openBytesAt(double portUse) {
      return Math.max(
          maxBytes, (long) (openBytes * Math.clamp(0.25 + 1.125 * (1 - portUse), 0.25, 1)));
    }
  }

  public ClientLimits with(Watches other) {
    return new ClientLimits(connections, calls, other, longAnswers, requests);
  }

  public ClientLimits with(LongAnswers other) {
    return new ClientLimits(connections, calls, watches, other, requests);
  }

  public ClientLimits with(Requests other) {
    return new ClientLimits(connections, calls, watches, longAnswers, other);
  }
}
