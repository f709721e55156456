package dev.palisade.kv.edge.audit;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.audit.AuditedAction.Kind;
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
  private static final ByteString NOTHING = ByteString.EMPTY;

  /** The limit for what a stranger can write into the audit log with one call. */
  private static final int STRANGERS_SUBJECT_BYTES = 256;

  /** As long as a key may be. One that was refused because of its length can be much longer. */
  private static final int MOST_SUBJECT_BYTES = Limits.KEY_BYTES;

  public AuditedOperation {
    subject = subject.substring(0, Math.min(subject.size(), MOST_SUBJECT_BYTES));
  }

  /** Creates it for an operation. */
  public static AuditedOperation of(Operation operation) {
    Operation.RequestCase request = operation.getRequestCase();
    return switch (request) {
      case PUT -> write(request, operation.getPut().getKey());
      case DELETE -> write(request, operation.getDelete().getKey());
      case TXN -> txn(operation.getTxn());
      case GRANT -> write(request, operation.getGrant().getFenceBytes());
      case RELEASE -> write(request, operation.getRelease().getGuard().getFenceBytes());
      case DECLARE_EXTERNAL -> write(request, operation.getDeclareExternal().getFenceBytes());
      case ACQUIRE -> write(request, operation.getAcquire().getLockBytes());
      case LEAVE -> write(request, operation.getLeave().getLockBytes());
      case PROCLAIM -> write(request, operation.getProclaim().getGuard().getFenceBytes());
      case OPEN_SESSION, CLOSE_SESSION, GRANT_LEASE, REVOKE_LEASE, FENCED_REVOKE ->
          write(request, NOTHING);
      case DELETE_FENCE -> administration(request, operation.getDeleteFence().getFenceBytes());
      case END_HOLDINGS -> administration(request, operation.getEndHoldings().getPrincipalBytes());
      case PROTECT -> administration(request, operation.getProtect().getPrefix());
      case UNPROTECT -> administration(request, operation.getUnprotect().getPrefix());
      case SET_QUOTA -> administration(request, operation.getSetQuota().getPrefix());
      case REMOVE_QUOTA -> administration(request, operation.getRemoveQuota().getPrefix());
      case COMPACT -> administration(request, NOTHING);
      case CHANGE_ACCESS ->
          administration(request, WireAccess.subject(operation.getChangeAccess()));
      case GET -> read(request, operation.getGet().getKey());
      case RANGE -> read(request, operation.getRange().getKey());
      case CHECK -> read(request, operation.getCheck().getFenceBytes());
      case AWAIT -> read(request, operation.getAwait().getLockBytes());
      case OBSERVE -> read(request, operation.getObserve().getLockBytes());
      case FENCE_HISTORY -> read(request, operation.getFenceHistory().getFenceBytes());
      case LIST_PLACES -> read(request, operation.getListPlaces().getLockBytes());
      case LIST_FENCES,
          KEEP_ALIVE,
          RENEW_LEASES,
          LEASE_TIME_TO_LIVE,
          LIST_LEASES,
          LIST_ACCESS,
          LIST_QUOTAS,
          WHO,
          REQUEST_NOT_SET ->
          read(request, NOTHING);
    };
  }

  private static AuditedOperation write(Operation.RequestCase request, ByteString subject) {
    return new AuditedOperation(Kind.WRITE, request, subject, 0);
  }

  private static AuditedOperation administration(
      Operation.RequestCase request, ByteString subject) {
    return new AuditedOperation(Kind.ADMINISTRATION, request, subject, 0);
  }

  private static AuditedOperation read(Operation.RequestCase request, ByteString subject) {
    return new AuditedOperation(Kind.READ, request, subject, 0);
  }

  private static AuditedOperation txn(TxnRequest txn) {
    int count = 0;
    for (TxnRequest each : WireTxns.withNested(txn)) {
      count += each.getComparesCount() + each.getSuccessCount() + each.getFailureCount();
    }
    return new AuditedOperation(
        txn.hasRead() ? Kind.READ : Kind.WRITE,
        Operation.RequestCase.TXN,
        WireTxns.firstKey(txn),
        Math.max(0, count - 1));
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
            nameOf(proof, policy),
            connection.from(),
            operation.name().toLowerCase(Locale.ROOT).replace('_', '-'),
            subject.substring(0, length).toByteArray(),
            others,
            result.hasError() ? nameOf(error.getCode()) : "done",
            isRefusal ? error.getMessage() : "",
            revisionOf(result),
            hlcOf(result)));
  }

  /** The principal, or the name in a certificate that belongs to no principal. */
  private static String nameOf(Proof proof, Policy policy) {
    String principal = policy.callerOf(proof).owner();
    return principal.isEmpty() && proof instanceof Proof.Certificate(var name, _)
        ? name
        : principal;
  }

  private static String nameOf(ErrorCode code) {
    return code.name().toLowerCase(Locale.ROOT).replace('_', '-');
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
