package dev.palisade.kv.edge.load;

import dev.palisade.proto.kv.RangeResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnResponse;
import dev.palisade.proto.kv.TxnResult;

/** Counts the keys that a result shows as read, for a call whose reader has not counted them. */
public final class AnsweredRows {
  private AnsweredRows() {}

  public static long of(Result result) {
    return switch (result.getOutcomeCase()) {
      case GET -> 1;
      case RANGE -> of(result.getRange());
      case DELETE -> result.getDelete().getDeleted();
      case TXN -> of(result.getTxn());
      default -> 0;
    };
  }

  private static long of(RangeResponse range) {
    return Math.max(range.getKvsCount(), range.getCount());
  }

  private static long of(TxnResponse txn) {
    long rows = 0;
    for (TxnResult each : txn.getResultsList()) {
      rows +=
          switch (each.getResultCase()) {
            case GET -> 1;
            case RANGE -> of(each.getRange());
            case DELETE -> each.getDelete().getDeleted();
            case TXN -> of(each.getTxn());
            case PUT, FENCE, RESULT_NOT_SET -> 0;
          };
    }
    return rows;
  }
}
