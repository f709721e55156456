package dev.palisade.kv.edge.load;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.wire.WireTxns;
import dev.palisade.proto.kv.Operation;

/** Names what an operation is about, for observers. */
public final class Subjects {
  private Subjects() {}

  /** A key, or the name of a fence or a lock; empty if it has none. Copies nothing. */
  public static ByteString of(Operation operation) {
    return switch (operation.getRequestCase()) {
      case PUT -> operation.getPut().getKey();
      case GET -> operation.getGet().getKey();
      case DELETE -> operation.getDelete().getKey();
      case RANGE -> operation.getRange().getKey();
      case TXN -> WireTxns.firstKey(operation.getTxn());
      case GRANT -> operation.getGrant().getFenceBytes();
      case RELEASE -> operation.getRelease().getGuard().getFenceBytes();
      case CHECK -> operation.getCheck().getFenceBytes();
      case DECLARE_EXTERNAL -> operation.getDeclareExternal().getFenceBytes();
      case DELETE_FENCE -> operation.getDeleteFence().getFenceBytes();
      case END_HOLDINGS -> operation.getEndHoldings().getPrincipalBytes();
      case PROTECT -> operation.getProtect().getPrefix();
      case UNPROTECT -> operation.getUnprotect().getPrefix();
      case ACQUIRE -> operation.getAcquire().getLockBytes();
      case AWAIT -> operation.getAwait().getLockBytes();
      case LEAVE -> operation.getLeave().getLockBytes();
      case PROCLAIM -> operation.getProclaim().getGuard().getFenceBytes();
      case OBSERVE -> operation.getObserve().getLockBytes();
      case LIST_PLACES -> operation.getListPlaces().getLockBytes();
      case FENCE_HISTORY -> operation.getFenceHistory().getFenceBytes();
      case SET_QUOTA -> operation.getSetQuota().getPrefix();
      case REMOVE_QUOTA -> operation.getRemoveQuota().getPrefix();
      case LIST_FENCES,
          CHANGE_ACCESS,
          LIST_ACCESS,
          LIST_QUOTAS,
          WHO,
          OPEN_SESSION,
          KEEP_ALIVE,
          CLOSE_SESSION,
          GRANT_LEASE,
          RENEW_LEASES,
          LEASE_TIME_TO_LIVE,
          REVOKE_LEASE,
          FENCED_REVOKE,
          LIST_LEASES,
          COMPACT,
          REQUEST_NOT_SET ->
          ByteString.EMPTY;
    };
  }
}
