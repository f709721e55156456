package dev.palisade.kv.etcd.call;

import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.Operation;

/** Tells the operations that only read from the others, and the stale ones among them. */
final class ReadKinds {
  private ReadKinds() {}

  /** Whether a client may repeat it without harm. */
  static boolean isRepeatable(Operation operation) {
    return switch (operation.getRequestCase()) {
      case GET, RANGE, CHECK, RENEW_LEASES, LEASE_TIME_TO_LIVE, LIST_LEASES, LIST_ACCESS, WHO ->
          true;
      case TXN -> operation.getTxn().hasRead();
      default -> false;
    };
  }

  static boolean isStale(Operation operation) {
    return switch (operation.getRequestCase()) {
      case GET -> operation.getGet().getConsistency() == Consistency.STALE;
      case RANGE -> operation.getRange().getConsistency() == Consistency.STALE;
      case CHECK -> operation.getCheck().getConsistency() == Consistency.STALE;
      case TXN -> operation.getTxn().getRead() == Consistency.STALE;
      default -> false;
    };
  }

  /** The same read, but not stale. */
  static Operation.Builder linearizable(Operation stale) {
    Operation.Builder read = stale.toBuilder();
    switch (stale.getRequestCase()) {
      case GET -> read.getGetBuilder().setConsistency(Consistency.LINEARIZABLE);
      case RANGE -> read.getRangeBuilder().setConsistency(Consistency.LINEARIZABLE);
      case CHECK -> read.getCheckBuilder().setConsistency(Consistency.LINEARIZABLE);
      case TXN -> read.getTxnBuilder().setRead(Consistency.LINEARIZABLE);
      default -> throw new IllegalArgumentException(stale.getRequestCase() + " is never stale");
    }
    return read;
  }
}
