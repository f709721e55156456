package dev.palisade.kv.edge.observe;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation.RequestCase;
import dev.palisade.proto.kv.Result;

/** Counts of an edge whose clients have used every operation and got every error. */
public final class BusyClients {
  private BusyClients() {}

  public static OperationCounts counts() {
    OperationCounts counts = new OperationCounts();
    for (RequestCase kind : OperationCounts.KINDS) {
      counts.arrived(kind);
      counts.ended(kind, Result.newBuilder(), 1_500_000);
      for (ErrorCode error : OperationCounts.ERRORS) {
        if (error != ErrorCode.UNRECOGNIZED) {
          counts.arrived(kind);
          counts.ended(
              kind, Result.newBuilder().setError(Error.newBuilder().setCode(error)), 2_000_000);
        }
      }
    }
    counts.untilProposed().record(50_000);
    counts.untilConfirmed().record(70_000);
    counts.untilRead().record(20_000);
    counts.untilAnswered().record(5_000);
    return counts;
  }

  /** This many further writes had stale tokens. */
  public static void refuse(OperationCounts counts, int writes) {
    for (int i = 0; i < writes; i++) {
      counts.refused(RequestCase.PUT, ErrorCode.FENCED);
    }
  }
}
