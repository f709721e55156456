package dev.palisade.kv.edge.audit;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.audit.AuditedAction.Kind;
import dev.palisade.kv.edge.load.Subjects;
import dev.palisade.kv.edge.wire.WireAccess;
import dev.palisade.kv.edge.wire.WireTxns;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnRequest;
import java.util.Locale;

/**
 * What the audit log records about an operation: enough to identify it, but no values. It is small,
 * since every operation in flight has one.
 */
public record AuditedOperation(
    Kind kind, Operation.RequestCase operation, ByteString subject, int others) {

  /** The limit for what a stranger can write into the audit log with one call. */
  private static final int STRANGERS_SUBJECT_BYTES = 256;

  /** As long as a key may be. One that was refused because of its length can be much longer. */
  private static final int MOST_SUBJECT_BYTES = Limits.KEY_BYTES;

  public AuditedOperation {
    subject = subject.substring(0, Math.min(subject.size(), MOST_SUBJECT_BYTES));
  }

  /** Creates it for an operation. */
  public static AuditedOperation of(Operation operation) {
    ByteString subject =
        operation.hasChangeAccess()
            ? WireAccess.subject(operation.getChangeAccess())
            : Subjects.of(operation);
    int others =
        operation.hasTxn()
            ? othersIn(operation.getTxn())
            : Math.max(0, operation.getRevokeLease().getLeasesCount() - 1)
                + operation.getAcquire().getReadKeysCount()
                + operation.getAwait().getReadKeysCount();
    return new AuditedOperation(kindOf(operation), operation.getRequestCase(), subject, others);
  }

  private static Kind kindOf(Operation operation) {
    return switch (operation.getRequestCase()) {
      case DELETE_FENCE,
          END_HOLDINGS,
          PROTECT,
          UNPROTECT,
          SET_QUOTA,
          REMOVE_QUOTA,
          COMPACT,
          CHANGE_ACCESS ->
          Kind.ADMINISTRATION;
      case PUT, DELETE, GRANT, RELEASE, DECLARE_EXTERNAL, ACQUIRE, LEAVE, PROCLAIM -> Kind.WRITE;
      case OPEN_SESSION, CLOSE_SESSION, GRANT_LEASE, REVOKE_LEASE, FENCED_REVOKE -> Kind.WRITE;
      case TXN -> operation.getTxn().hasRead() ? Kind.READ : Kind.WRITE;
      case GET, RANGE, CHECK, AWAIT, OBSERVE, FENCE_HISTORY, WHO, REQUEST_NOT_SET -> Kind.READ;
      case KEEP_ALIVE, RENEW_LEASES, LEASE_TIME_TO_LIVE -> Kind.READ;
      case LIST_PLACES, LIST_FENCES, LIST_LEASES, LIST_ACCESS, LIST_QUOTAS -> Kind.READ;
    };
  }

  private static int othersIn(TxnRequest txn) {
    int count = 0;
    for (TxnRequest each : WireTxns.withNested(txn)) {
      count += each.getComparesCount() + each.getSuccessCount() + each.getFailureCount();
    }
    return Math.max(0, count - 1);
  }

  /** Records how it ended, if that is wanted. */
  public void ended(
      Result.Builder result, Connection connection, Proof proof, Policy policy, AuditTrail trail) {
    Error error = result.getError();
    boolean isRefusal =
        result.hasError()
            && switch (error.getCode()) {
              case FENCED, UNGUARDED, UNKNOWN_CALLER, NOT_ALLOWED -> true;
              default -> false;
            };
    boolean isStranger = result.hasError() && error.getCode() == ErrorCode.UNKNOWN_CALLER;
    Kind as = isStranger ? Kind.STRANGER : isRefusal ? Kind.REFUSAL : kind;
    int length = isStranger ? Math.min(subject.size(), STRANGERS_SUBJECT_BYTES) : subject.size();
    boolean isCanary = proof instanceof Proof.Within; // It would fill the log.
    if (isCanary || !trail.wants(as)) {
      return;
    }
    trail.add(
        new AuditedAction(
            as,
            Connection.userOf(proof, policy),
            connection.from(),
            nameOf(operation),
            subject.substring(0, length).toByteArray(),
            others,
            result.hasError() ? nameOf(error.getCode()) : "done",
            isRefusal ? error.getMessage() : "",
            revisionOf(result),
            hlcOf(result)));
  }

  private static String nameOf(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static long revisionOf(Result.Builder result) {
    return switch (result.getOutcomeCase()) {
      case PUT -> result.getPut().getRevision();
      case DELETE -> result.getDelete().getRevision();
      case TXN -> result.getTxn().getRevision();
      case GRANT -> result.getGrant().getToken(); // A token is the revision that minted it.
      case RELEASE -> result.getRelease().getRevision();
      case DELETE_FENCE -> result.getDeleteFence().getRevision();
      case PROTECT -> result.getProtect().getRevision();
      case UNPROTECT -> result.getUnprotect().getRevision();
      case GET -> result.getGet().getRevision();
      case RANGE -> result.getRange().getRevision();
      default -> 0;
    };
  }

  private static long hlcOf(Result.Builder result) {
    return switch (result.getOutcomeCase()) {
      case PUT -> result.getPut().getHlc();
      case DELETE -> result.getDelete().getHlc();
      case TXN -> result.getTxn().getHlc();
      case GRANT -> result.getGrant().getHlc();
      case RELEASE -> result.getRelease().getHlc();
      default -> 0;
    };
  }
}
