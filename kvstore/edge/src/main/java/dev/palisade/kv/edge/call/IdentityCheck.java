package dev.palisade.kv.edge.call;

import com.google.protobuf.UnknownFieldSet;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.edge.wire.WireTxns;
import dev.palisade.kv.state.store.Lineage;
import dev.palisade.proto.kv.CompactedDetail;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.FenceState;
import dev.palisade.proto.kv.FencedDetail;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.LeaseEndedDetail;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OtherClusterDetail;
import dev.palisade.proto.kv.SessionExpiredDetail;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.WatchStart;
import dev.palisade.proto.kv.WholeRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a request that carries something of another cluster. The error has the code that says
 * "this has ended" for that thing, so a program recovers as it does from a compaction or a lost
 * lock.
 *
 * <pre>
 *                          of an ancestor             of any other cluster
 *   session, token, place  refused                    refused
 *   revision               valid up to the backup     refused
 *   lease                  the state decides          refused
 * </pre>
 *
 * <p>A node without an identity may only lag, so its refusal is not final; see {@link
 * IdentityRecheck}.
 */
public final class IdentityCheck {
  private static final int MOST_NAME_CHARACTERS = 256;

  private final Lineage lineage;

  private IdentityCheck(Lineage lineage) {
    this.lineage = lineage;
  }

  /** Why this cluster refuses the operation; null if it does not. */
  public static @Nullable Error refusalOf(Operation operation, Lineage lineage) {
    return new IdentityCheck(lineage).refusalOf(operation);
  }

  /** The part of a start that this check needs; unlike the whole, its size is limited. */
  public static WatchStart carriedBy(WatchStart start) {
    WatchStart.Builder carried =
        WatchStart.newBuilder()
            .setFromRevision(start.getFromRevision())
            .setCluster(start.getCluster());
    for (Guard token : start.getUntilFencedList()) {
      carried.addUntilFenced(
          token.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance()));
    }
    return carried.build();
  }

  /**
   * Why this cluster refuses to start the watch; null if it does not.
   *
   * @param newestRevision of this node
   */
  public static @Nullable Error refusalOf(WatchStart start, Lineage lineage, long newestRevision) {
    IdentityCheck check = new IdentityCheck(lineage);
    Error ofToken = check.refusalOfTokens(start.getUntilFencedList());
    long seen = Math.max(start.getFromRevision() - 1, 0);
    if (ofToken != null || check.hasRevision(start.getCluster(), seen)) {
      return ofToken;
    }
    return check
        .refusal(
            ErrorCode.COMPACTED,
            "its position, revision " + seen + ",",
            start.getCluster(),
            "read the keys again, then watch from the revision after that of the read")
        .setCompacted(CompactedDetail.newBuilder().setCompactedRevision(newestRevision))
        .build();
  }

  private @Nullable Error refusalOf(Operation operation) {
    // The session comes first: only its error says that an earlier attempt may have been applied.
    if (isOther(operation.getOnce().getCluster())) {
      return session(operation.getOnce().getSession(), operation.getOnce().getCluster());
    }
    Error ofToken = refusalOfTokens(tokensOf(operation));
    if (ofToken != null) {
      return ofToken;
    }
    if (isUnrelated(operation.getLeaseCluster())) {
      return lease(leaseOf(operation), operation.getLeaseCluster());
    }
    return isOther(operation.getCluster()) ? refusalOfRest(operation) : null;
  }

  private @Nullable Error refusalOfRest(Operation operation) {
    long named = operation.getCluster();
    Compare token =
        comparesOf(operation.getTxn())
            .filter(each -> each.getTarget() == Compare.Target.TOKEN)
            .findFirst()
            .orElse(null);
    if (token != null) {
      return token(token.getKey().toStringUtf8(), token.getNumber(), named);
    }
    return switch (operation.getRequestCase()) {
      case KEEP_ALIVE -> session(operation.getKeepAlive().getSession(), named);
      case CLOSE_SESSION -> session(operation.getCloseSession().getSession(), named);
      case ACQUIRE -> lease(leaseOf(operation), named);
      case AWAIT -> place(operation.getAwait().getTicket(), named);
      case LEAVE -> place(operation.getLeave().getTicket(), named);
      default -> {
        long revision = revisionOf(operation);
        yield hasRevision(named, revision) ? null : errorOf(operation, revision);
      }
    };
  }

  private Error errorOf(Operation operation, long revision) {
    long named = operation.getCluster();
    if (operation.getCheck().getToken() != 0) {
      return token(operation.getCheck().getFence(), operation.getCheck().getToken(), named);
    }
    if (revision == 0) {
      long lease = leaseOf(operation);
      return lease != 0
          ? lease(lease, named)
          : refusal(ErrorCode.OTHER_CLUSTER, "the request", named, "start again in this one")
              .build();
    }
    boolean isRead = operation.hasGet() || operation.hasRange();
    ErrorCode code = isRead ? ErrorCode.COMPACTED : ErrorCode.OTHER_CLUSTER;
    return refusal(code, "revision " + revision, named, "read the keys again").build();
  }

  private @Nullable Error refusalOfTokens(List<Guard> tokens) {
    for (Guard token : tokens) {
      if (isOther(token.getCluster())) {
        return token(token.getFence(), token.getToken(), token.getCluster());
      }
    }
    return null;
  }

  private boolean isOther(long named) {
    return named != Lineage.NO_IDENTITY && named != lineage.identity();
  }

  private boolean isUnrelated(long named) {
    return isOther(named) && lineage.ancestor(named) == null;
  }

  /** Whether this revision of the named cluster means the same here. */
  private boolean hasRevision(long named, long revision) {
    if (!isOther(named)) {
      return true;
    }
    Lineage.Ancestor ancestor = lineage.ancestor(named);
    return ancestor != null && revision <= ancestor.lastRevision();
  }

  // What an operation carries.

  private static List<Guard> tokensOf(Operation operation) {
    return switch (operation.getRequestCase()) {
      case PUT -> operation.getPut().getGuardsList();
      case GET -> and(operation.getGet().getGuardsList(), operation.getGet().getAsOfToken());
      case DELETE -> operation.getDelete().getGuardsList();
      case RANGE -> and(operation.getRange().getGuardsList(), operation.getRange().getAsOfToken());
      case TXN -> tokensOf(operation.getTxn());
      case FENCED_REVOKE -> operation.getFencedRevoke().getGuardsList();
      case GRANT -> List.of(operation.getGrant().getParent());
      case RELEASE -> List.of(operation.getRelease().getGuard());
      case PROTECT -> operation.getProtect().getGuardsList();
      case UNPROTECT -> operation.getUnprotect().getGuardsList();
      case PROCLAIM -> List.of(operation.getProclaim().getGuard());
      default -> List.of();
    };
  }

  private static List<Guard> tokensOf(TxnRequest txn) {
    List<Guard> tokens = new ArrayList<>(txn.getGuardsList());
    for (TxnOperation each : WireTxns.operationsOf(txn)) {
      tokens.addAll(each.hasTxn() ? tokensOf(each.getTxn()) : List.of(each.getReleaseFence()));
    }
    return tokens;
  }

  private static List<Guard> and(List<Guard> tokens, Guard another) {
    return another.getCluster() == Lineage.NO_IDENTITY
        ? tokens
        : Stream.concat(tokens.stream(), Stream.of(another)).toList();
  }

  /** The highest revision that it names; 0 for none. */
  private static long revisionOf(Operation operation) {
    return switch (operation.getRequestCase()) {
      case GET -> operation.getGet().getAtRevision();
      case RANGE ->
          revisionOf(operation.getRange().getAtRevision(), operation.getRange().getWhole());
      case COMPACT -> operation.getCompact().getRevision();
      case TXN -> revisionOf(operation.getTxn());
      default -> 0;
    };
  }

  private static long revisionOf(TxnRequest txn) {
    return LongStream.concat(
            comparesOf(txn).filter(IdentityCheck::isOfRevision).mapToLong(Compare::getNumber),
            operationsOf(txn)
                .map(TxnOperation::getRange)
                .mapToLong(range -> revisionOf(range.getAtRevision(), range.getWhole())))
        .max()
        .orElse(0);
  }

  private static long revisionOf(long atRevision, WholeRange whole) {
    long least = Math.max(whole.getMinModRevision(), whole.getMinCreateRevision());
    long most = Math.max(whole.getMaxModRevision(), whole.getMaxCreateRevision());
    return Math.max(atRevision, Math.max(least, most));
  }

  private static boolean isOfRevision(Compare compare) {
    return compare.getTarget() == Compare.Target.MOD_REVISION
        || compare.getTarget() == Compare.Target.CREATE_REVISION;
  }

  /** The first lease that it names; 0 for none. */
  private static long leaseOf(Operation operation) {
    return switch (operation.getRequestCase()) {
      case PUT -> operation.getPut().getLease();
      case TXN -> leaseOf(operation.getTxn());
      case ACQUIRE -> operation.getAcquire().getLease();
      case RENEW_LEASES ->
          operation.getRenewLeases().getLeasesList().stream().findFirst().orElse(0L);
      case LEASE_TIME_TO_LIVE -> operation.getLeaseTimeToLive().getLease();
      case FENCED_REVOKE -> operation.getFencedRevoke().getLease();
      case REVOKE_LEASE ->
          operation.getRevokeLease().getLeasesList().stream()
              .findFirst()
              .orElse(operation.getRevokeLease().getLease());
      default -> 0;
    };
  }

  private static long leaseOf(TxnRequest txn) {
    Stream<Long> attached =
        operationsOf(txn)
            .map(each -> each.hasPut() ? each.getPut().getLease() : each.getTakeFence().getLease());
    Stream<Long> compared =
        comparesOf(txn)
            .filter(each -> each.getTarget() == Compare.Target.LEASE)
            .map(Compare::getNumber);
    return Stream.concat(attached, compared)
        .filter(lease -> lease != 0)
        .findFirst()
        .orElse(txn.getEndLease());
  }

  private static Stream<Compare> comparesOf(TxnRequest txn) {
    return WireTxns.withNested(txn).stream().flatMap(each -> each.getComparesList().stream());
  }

  private static Stream<TxnOperation> operationsOf(TxnRequest txn) {
    return WireTxns.withNested(txn).stream().flatMap(each -> WireTxns.operationsOf(each).stream());
  }

  // The errors.

  private Error session(long session, long named) {
    return refusal(ErrorCode.SESSION_EXPIRED, "session " + session, named, "open a new one")
        .setSessionExpired(SessionExpiredDetail.newBuilder().setSession(session))
        .build();
  }

  private Error token(String fence, long token, long named) {
    // The limits are checked later, and a refusal must not be as long as its request.
    String name = fence.length() <= MOST_NAME_CHARACTERS ? fence : "…";
    String what = "token %d of fence '%s'".formatted(token, name);
    return refusal(ErrorCode.FENCED, what, named, WireErrors.STOP)
        .setFenced(
            FencedDetail.newBuilder()
                .setReason(FencedDetail.Reason.OTHER_CLUSTER)
                .setPresentedToken(token)
                .setState(FenceState.newBuilder().setFence(name)))
        .build();
  }

  private Error lease(long lease, long named) {
    return refusal(ErrorCode.LEASE_ENDED, "lease " + lease, named, "stop the work that it covered")
        .setLeaseEnded(LeaseEndedDetail.newBuilder().setLease(lease))
        .build();
  }

  private Error place(long ticket, long named) {
    return refusal(
            ErrorCode.LEASE_ENDED,
            "ticket " + ticket,
            named,
            "stop the work that it covered, and lock again for new work")
        .build();
  }

  private Error.Builder refusal(ErrorCode code, String what, long named, String advice) {
    Lineage.Ancestor ancestor = lineage.ancestor(named);
    String actual =
        lineage.identity() == Lineage.NO_IDENTITY
            ? "another cluster"
            : "cluster " + Long.toUnsignedString(lineage.identity());
    String why =
        ancestor == null
            ? "but %s answers at this address now".formatted(actual)
            : "which was restored as %s from a backup of revision %d"
                .formatted(actual, ancestor.lastRevision());
    return Error.newBuilder()
        .setCode(code)
        .setOutcome(Error.Outcome.REFUSED)
        .setMessage(
            "%s belongs to cluster %s, %s; %s"
                .formatted(what, Long.toUnsignedString(named), why, advice))
        .setOtherCluster(
            OtherClusterDetail.newBuilder()
                .setNamed(named)
                .setActual(lineage.identity())
                .setRestored(ancestor != null));
  }
}
