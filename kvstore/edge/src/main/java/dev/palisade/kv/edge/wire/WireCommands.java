package dev.palisade.kv.edge.wire;

import com.google.protobuf.ByteString;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.Store.Direction;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.LeaveRequest;
import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.OpenSessionRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.ProclaimRequest;
import dev.palisade.proto.kv.ProtectRequest;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.RevokeLeaseRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts mutations from the wire format to commands of the state machine. */
public final class WireCommands {
  private static final long DEFAULT_TTL_MILLIS = 60_000;

  /** Stands for the end of the key space. */
  private static final ByteString TO_THE_END = ByteString.copyFrom(new byte[] {0});

  private WireCommands() {}

  /**
   * The request of a mutation; null if the operation is not a mutation.
   *
   * @throws IllegalArgumentException if a field has a value that no version of the protocol knows
   */
  public static @Nullable Request request(Operation operation) {
    Command command = command(operation);
    return command == null ? null : new Request(once(operation), command);
  }

  /** Whether {@link #request} has a request for it; this decodes nothing. */
  public static boolean isMutation(Operation operation) {
    return switch (operation.getRequestCase()) {
      case GET,
          RANGE,
          CHECK,
          LIST_FENCES,
          FENCE_HISTORY,
          KEEP_ALIVE,
          RENEW_LEASES,
          LEASE_TIME_TO_LIVE,
          LIST_LEASES,
          AWAIT,
          OBSERVE,
          LIST_PLACES,
          LIST_ACCESS,
          LIST_QUOTAS,
          WHO,
          REQUEST_NOT_SET ->
          false;
      case TXN -> !operation.getTxn().hasRead();
      default -> true;
    };
  }

  private static Request.@Nullable Once once(Operation operation) {
    boolean isOfSessions = operation.hasOpenSession() || operation.hasCloseSession();
    if (!operation.hasOnce() || isOfSessions) {
      return null;
    }
    Once once = operation.getOnce();
    return new Request.Once(once.getSession(), once.getSequence(), once.getAcknowledgedBelow());
  }

  private static @Nullable Command command(Operation operation) {
    return switch (operation.getRequestCase()) {
      case PUT -> put(operation.getPut());
      case DELETE -> delete(operation.getDelete());
      case TXN -> operation.getTxn().hasRead() ? null : WireTxns.command(operation.getTxn());
      case COMPACT -> compact(operation.getCompact());
      case GRANT -> grant(operation.getGrant());
      case RELEASE -> new Command.Release(guard(operation.getRelease().getGuard()));
      case DECLARE_EXTERNAL ->
          new Command.DeclareExternal(
              operation.getDeclareExternal().getFence(), operation.getDeclareExternal().getMark());
      case PROTECT -> protect(operation.getProtect());
      case UNPROTECT ->
          new Command.Unprotect(
              operation.getUnprotect().getPrefix().toByteArray(),
              guards(operation.getUnprotect().getGuardsList()));
      case DELETE_FENCE ->
          new Command.DeleteFence(
              operation.getDeleteFence().getFence(), operation.getDeleteFence().getForce());
      case END_HOLDINGS -> new Command.EndHoldings(operation.getEndHoldings().getPrincipal());
      case OPEN_SESSION -> openSession(operation.getOpenSession());
      case CLOSE_SESSION -> new Command.CloseSession(operation.getCloseSession().getSession());
      case GRANT_LEASE -> grantLease(operation.getGrantLease());
      case REVOKE_LEASE -> revoke(operation.getRevokeLease());
      case FENCED_REVOKE ->
          new Command.RevokeLease(
              operation.getFencedRevoke().getLease(),
              guards(operation.getFencedRevoke().getGuardsList()));
      case ACQUIRE -> acquire(operation.getAcquire());
      case LEAVE -> leave(operation.getLeave());
      case PROCLAIM -> proclaim(operation.getProclaim());
      case CHANGE_ACCESS -> WireAccess.command(operation.getChangeAccess());
      case SET_QUOTA ->
          new Command.SetQuota(
              operation.getSetQuota().getPrefix().toByteArray(),
              operation.getSetQuota().getLimitBytes());
      case REMOVE_QUOTA ->
          new Command.RemoveQuota(operation.getRemoveQuota().getPrefix().toByteArray());
      case GET,
          RANGE,
          CHECK,
          LIST_FENCES,
          FENCE_HISTORY,
          KEEP_ALIVE,
          RENEW_LEASES,
          LEASE_TIME_TO_LIVE,
          LIST_LEASES,
          AWAIT,
          OBSERVE,
          LIST_PLACES,
          LIST_ACCESS,
          LIST_QUOTAS,
          WHO,
          REQUEST_NOT_SET ->
          null;
    };
  }

  /** The range [key, end); an empty end means the key alone. */
  public static KeyRange range(ByteString key, ByteString end) {
    if (end.isEmpty()) {
      return KeyRange.ofKey(key.toByteArray());
    }
    return new KeyRange(key.toByteArray(), end.equals(TO_THE_END) ? null : end.toByteArray());
  }

  /** The query of a range; a limit of 0 means the server's limit. */
  public static RangeQuery rangeQuery(
      KeyRange range, long limit, Direction direction, Shape shape) {
    if (limit < 0) {
      throw new IllegalArgumentException("limit " + limit + " is negative; give 0 for no limit");
    }
    int bound = limit == 0 ? Limits.RANGE_PAIRS : (int) Math.min(limit, Limits.RANGE_PAIRS);
    return new RangeQuery(range, bound, direction, shape);
  }

  static Direction direction(boolean descending) {
    return descending ? Direction.DESCENDING : Direction.ASCENDING;
  }

  public static Shape shape(boolean countOnly, boolean keysOnly) {
    return countOnly ? Shape.COUNT : keysOnly ? Shape.KEYS : Shape.PAIRS;
  }

  private static Command grant(GrantRequest grant) {
    if (grant.getForce() && grant.getOnlyIfFree()) {
      throw new IllegalArgumentException("force and only_if_free are both set; give one of them");
    }
    return new Command.Grant(
        grant.getFence(),
        grant.getHolder(),
        grant.getOnlyIfFree(),
        grant.hasParent() ? guard(grant.getParent()) : null,
        grant.getForce());
  }

  private static Command put(PutRequest put) {
    return new Command.Put(
        put.getKey().toByteArray(),
        put.getValue().toByteArray(),
        guards(put.getGuardsList()),
        put.getReturnPrevious(),
        put.getLease());
  }

  private static Command delete(DeleteRequest delete) {
    return new Command.Delete(
        range(delete.getKey(), delete.getRangeEnd()),
        guards(delete.getGuardsList()),
        delete.getReturnPrevious());
  }

  private static Command protect(ProtectRequest protect) {
    byte[] prefix = protect.getPrefix().toByteArray();
    Protector by = protectorOf(protect);
    if (protect.getReplace()) {
      return new Command.ReplaceProtection(prefix, by, guards(protect.getGuardsList()));
    }
    if (protect.getGuardsCount() > 0) {
      throw new IllegalArgumentException(
          "guards are set without replace; set it, or leave them out");
    }
    return switch (by) {
      case Protector.Fence(var fence) -> new Command.Protect(prefix, fence);
      case LockKeys lock -> new Command.ProtectByLock(prefix, lock);
    };
  }

  private static Protector protectorOf(ProtectRequest protect) {
    if (!protect.getRevisionLockKey().isEmpty()) {
      if (!protect.getFence().isEmpty() || !protect.getLockKey().isEmpty()) {
        throw new IllegalArgumentException(
            "revision_lock_key is set beside fence or lock_key; give one of them");
      }
      return new LockKeys(protect.getRevisionLockKey().toByteArray(), true);
    }
    if (protect.getLockKey().isEmpty()) {
      return new Protector.Fence(protect.getFence());
    }
    if (!protect.getFence().isEmpty()) {
      throw new IllegalArgumentException("fence and lock_key are both set; give one of them");
    }
    return new LockKeys(protect.getLockKey().toByteArray(), protect.getReplace());
  }

  /** The shorter command where it will do. */
  private static Command grantLease(GrantLeaseRequest grant) {
    return grant.getLease() == 0 && grant.getTtlMillis() <= Limits.MOST_LEASE_MILLIS
        ? new Command.GrantLease(grant.getTtlMillis())
        : new Command.GrantLeaseAs(grant.getLease(), grant.getTtlMillis());
  }

  private static Command revoke(RevokeLeaseRequest revoke) {
    if (revoke.getLeasesCount() == 0) {
      return new Command.RevokeLease(revoke.getLease(), List.of());
    }
    if (revoke.getLease() != 0) {
      throw new IllegalArgumentException("lease and leases are both set; give one of them");
    }
    return new Command.RevokeLeases(revoke.getLeasesList());
  }

  private static Command openSession(OpenSessionRequest open) {
    long ttl = open.getTtlMillis() == 0 ? DEFAULT_TTL_MILLIS : open.getTtlMillis();
    return new Command.OpenSession(ttl);
  }

  public static List<Guard> guards(List<dev.palisade.proto.kv.Guard> guards) {
    return guards.isEmpty() ? List.of() : guards.stream().map(WireCommands::guard).toList();
  }

  static Guard guard(dev.palisade.proto.kv.Guard guard) {
    return new Guard(guard.getFence(), guard.getToken());
  }

  /** With a number to keep, the leader finds the revision. */
  private static Command compact(CompactRequest request) {
    if (request.getKeep() < 0) {
      throw new IllegalArgumentException(
          "cannot keep %d revisions; give at least 1".formatted(request.getKeep()));
    }
    return new Command.Compact(request.getKeep() > 0 ? 1 : request.getRevision());
  }

  private static Command acquire(AcquireRequest acquire) {
    LockShare.Mode mode =
        switch (acquire.getMode()) {
          case EXCLUSIVE -> LockShare.Mode.EXCLUSIVE;
          case SHARED -> LockShare.Mode.SHARED;
          case PERMITS -> LockShare.Mode.PERMITS;
          case UNRECOGNIZED ->
              throw new IllegalArgumentException("unknown lock mode " + acquire.getModeValue());
        };
    boolean takesOne = mode == LockShare.Mode.PERMITS && acquire.getPermits() == 0;
    LockShare share = new LockShare(mode, takesOne ? 1 : acquire.getPermits(), acquire.getLimit());
    Command.Acquire place =
        new Command.Acquire(
            acquire.getLock(),
            acquire.getLease(),
            acquire.getHolder(),
            share,
            acquire.getOnlyIfFree());
    return acquire.getWantsSpareLease() || acquire.getGrantTtlMillis() != 0
        ? new Command.SpareAcquire(place, acquire.getGrantTtlMillis())
        : place;
  }

  private static Command leave(LeaveRequest leave) {
    return new Command.Leave(leave.getLock(), leave.getTicket());
  }

  private static Command proclaim(ProclaimRequest proclaim) {
    return new Command.Proclaim(guard(proclaim.getGuard()), proclaim.getValue().toByteArray());
  }
}
