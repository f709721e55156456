package dev.palisade.kv.edge.admission;

import dev.palisade.kv.edge.wire.WireTxns;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnRequest;

/**
 * Kinds of operations that do not keep each other waiting: each has a reserved share of the {@link
 * Pipeline}. The leader's own work, such as elections, expiry and repairs, is not among them: it
 * never waits for operations of clients.
 */
public enum WorkClass {
  /** Renewals of leases. A client whose renewal comes too late loses what it holds. */
  RENEW(2),
  /**
   * Operations that give something back, and keep-alives of sessions. Unlike renewals, they wait
   * for earlier entries.
   */
  RELEASE(2),
  WRITE(4),
  /** Reads of single keys and fences. */
  READ(3),
  /** Ranges, lists and compactions. */
  BULK(1);

  /** The sum of the shares, without that of renewals: they write nothing, and come on top. */
  static final int SHARES = 10;

  /** Its part of the pipeline while others wait too, in tenths. */
  final int share;

  WorkClass(int share) {
    this.share = share;
  }

  /** Whether its operations are small, and have room of their own on a node that is full. */
  public boolean isUrgent() {
    return this == RENEW || this == RELEASE;
  }

  public static WorkClass of(Operation operation) {
    return switch (operation.getRequestCase()) {
      case RENEW_LEASES -> RENEW;
      case KEEP_ALIVE, RELEASE, CLOSE_SESSION, REVOKE_LEASE, FENCED_REVOKE, LEAVE -> RELEASE;
      case PUT,
          DELETE,
          GRANT,
          DECLARE_EXTERNAL,
          PROTECT,
          UNPROTECT,
          DELETE_FENCE,
          OPEN_SESSION,
          GRANT_LEASE,
          ACQUIRE,
          PROCLAIM,
          CHANGE_ACCESS,
          REMOVE_QUOTA,
          REQUEST_NOT_SET ->
          WRITE;
      case TXN -> of(operation.getTxn());
      case RANGE -> isOfOneKey(operation.getRange()) ? READ : BULK;
      // A read as of a later time waits for that time.
      case GET -> operation.getGet().getAtHlc() == 0 ? READ : BULK;
      case CHECK, LEASE_TIME_TO_LIVE, AWAIT, OBSERVE, WHO -> READ;
      case COMPACT,
          LIST_FENCES,
          LIST_LEASES,
          LIST_PLACES,
          FENCE_HISTORY,
          LIST_ACCESS,
          END_HOLDINGS,
          SET_QUOTA, // It counts keys.
          LIST_QUOTAS ->
          BULK;
    };
  }

  private static WorkClass of(TxnRequest txn) {
    if (txn.hasRead()) {
      return WireTxns.readsRanges(txn) ? BULK : READ;
    }
    // This is how a client of etcd releases a fence.
    boolean onlyReleases =
        txn.getSuccessCount() == 1
            && txn.getSuccess(0).hasReleaseFence()
            && txn.getComparesList().stream()
                .allMatch(each -> each.getTarget() == Compare.Target.TOKEN)
            && txn.getFailureList().stream().allMatch(TxnOperation::hasGetFence);
    return onlyReleases ? RELEASE : WRITE;
  }

  private static boolean isOfOneKey(RangeRequest range) {
    return range.hasWhole() && range.getRangeEnd().isEmpty() && range.getAtHlc() == 0;
  }
}
