package dev.palisade.kv.edge.admission;

import dev.palisade.proto.kv.ListAccessResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnResponse;
import dev.palisade.proto.kv.TxnResult;

/**
 * What the items of a result take in the heap beyond their serialized size. A list of short items
 * takes up to ten times that size until it is sent.
 */
public final class ListOverhead {
  /** One object, without texts or bytes of its own; or only bytes. */
  private static final long PLAIN_BYTES = 48;

  /** An object with two texts or byte strings. */
  private static final long ITEM_BYTES = 140;

  private ListOverhead() {}

  /** 0 for a result without a list. */
  public static long of(Result result) {
    return switch (result.getOutcomeCase()) {
      case RANGE -> ITEM_BYTES * result.getRange().getKvsCount();
      case DELETE -> ITEM_BYTES * result.getDelete().getPreviousCount();
      case TXN -> of(result.getTxn());
      case LIST_LEASES -> PLAIN_BYTES * result.getListLeases().getLeasesCount();
      case LEASE_TIME_TO_LIVE -> PLAIN_BYTES * result.getLeaseTimeToLive().getKeysCount();
      case LIST_PLACES -> ITEM_BYTES * result.getListPlaces().getPlacesCount();
      case LIST_QUOTAS -> ITEM_BYTES * result.getListQuotas().getQuotasCount();
      case LIST_FENCES ->
          ITEM_BYTES * result.getListFences().getFencesCount()
              + ITEM_BYTES * result.getListFences().getProtectionsCount();
      case FENCE_HISTORY ->
          ITEM_BYTES * result.getFenceHistory().getTokensCount()
              + ITEM_BYTES * result.getFenceHistory().getRefusalsCount();
      case LIST_ACCESS -> of(result.getListAccess());
      default -> 0;
    };
  }

  private static long of(TxnResponse txn) {
    long bytes = 0;
    for (TxnResult each : txn.getResultsList()) {
      bytes += ITEM_BYTES * (each.getRange().getKvsCount() + each.getDelete().getPreviousCount());
      bytes += each.hasTxn() ? of(each.getTxn()) : 0;
    }
    return bytes;
  }

  private static long of(ListAccessResponse all) {
    long items =
        all.getHoldingsCount()
            + all.getRolesList().stream().mapToLong(role -> 1L + role.getRulesCount()).sum()
            + all.getPrincipalsList().stream()
                .mapToLong(user -> 1L + user.getCredentialsCount())
                .sum();
    return ITEM_BYTES * items;
  }
}
