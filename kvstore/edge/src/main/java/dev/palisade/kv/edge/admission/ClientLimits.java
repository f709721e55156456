package dev.palisade.kv.edge.admission;

/**
 * What clients may make one node hold: their part of its memory plan. No value decides the outcome
 * of a log entry, so the nodes of a cluster may differ in them.
 *
 * @param connections on each client port
 * @param nativeCalls open calls on the native port
 * @param etcdCalls open calls on the etcd port
 */
public record ClientLimits(
    int connections,
    int nativeCalls,
    int etcdCalls,
    Watches watches,
    LongAnswers longAnswers,
    Requests requests) {
  /** Those of the smallest node. */
  public static final ClientLimits STANDARD =
      new ClientLimits(
          2_000,
          4_096,
          8_192,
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
  public record Requests(int maxBytes, int maxTxnOps, long openBytes) {}

  public ClientLimits with(Watches other) {
    return new ClientLimits(connections, nativeCalls, etcdCalls, other, longAnswers, requests);
  }

  public ClientLimits with(LongAnswers other) {
    return new ClientLimits(connections, nativeCalls, etcdCalls, watches, other, requests);
  }

  public ClientLimits with(Requests other) {
    return new ClientLimits(connections, nativeCalls, etcdCalls, watches, longAnswers, other);
  }
}
