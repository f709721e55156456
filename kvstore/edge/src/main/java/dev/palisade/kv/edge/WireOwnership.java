package dev.palisade.kv.edge;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.AcquireResponse;
import dev.palisade.proto.kv.GrantLeaseResponse;
import dev.palisade.proto.kv.LeaveResponse;
import dev.palisade.proto.kv.LockMode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Place;
import dev.palisade.proto.kv.ProclaimResponse;
import dev.palisade.proto.kv.RenewLeasesResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.RevokeLeaseResponse;

/** Converts the mutations of leases and locks, and their outcomes, from and to the wire format. */
final class WireOwnership {
  private WireOwnership() {}

  /**
   * The command of one of these mutations.
   *
   * @throws IllegalArgumentException if it is none, or if a field has a value that no version of
   *     the protocol knows
   */
  static Command command(Operation operation) {
    return switch (operation.getRequestCase()) {
      case GRANT_LEASE -> new Command.GrantLease(operation.getGrantLease().getTtlMillis());
      case REVOKE_LEASE -> new Command.RevokeLease(operation.getRevokeLease().getLease());
      case ACQUIRE -> acquire(operation.getAcquire());
      case LEAVE ->
          new Command.Leave(operation.getLeave().getLock(), operation.getLeave().getTicket());
      case PROCLAIM ->
          new Command.Proclaim(
              WireCommands.guard(operation.getProclaim().getGuard()),
              operation.getProclaim().getValue().toByteArray());
      default -> throw new IllegalArgumentException("not a mutation of a lease or a lock");
    };
  }

  private static Command acquire(AcquireRequest acquire) {
    LockShare share =
        switch (acquire.getMode()) {
          case EXCLUSIVE ->
              new LockShare(LockShare.Mode.EXCLUSIVE, acquire.getPermits(), acquire.getLimit());
          case SHARED ->
              new LockShare(LockShare.Mode.SHARED, acquire.getPermits(), acquire.getLimit());
          case PERMITS -> {
            long permits = acquire.getPermits() == 0 ? 1 : acquire.getPermits();
            yield new LockShare(LockShare.Mode.PERMITS, permits, acquire.getLimit());
          }
          case UNRECOGNIZED ->
              throw new IllegalArgumentException("unknown lock mode " + acquire.getModeValue());
        };
    return new Command.Acquire(
        acquire.getLock(), acquire.getLease(), acquire.getHolder(), share, acquire.getOnlyIfFree());
  }

  static void write(Outcome.OfLease outcome, Result.Builder result) {
    switch (outcome) {
      case Outcome.LeaseGranted(var lease, var ttlMillis) ->
          result.setGrantLease(
              GrantLeaseResponse.newBuilder().setLease(lease).setTtlMillis(ttlMillis));
      case Outcome.LeasesRenewed(var ended) ->
          result.setRenewLeases(RenewLeasesResponse.newBuilder().addAllEnded(ended));
      case Outcome.LeaseRevoked(var existed, var deletedKeys, var revision) ->
          result.setRevokeLease(
              RevokeLeaseResponse.newBuilder()
                  .setExisted(existed)
                  .setDeleted(deletedKeys)
                  .setRevision(revision));
      case Outcome.LeasesCheckpointed _, Outcome.LeasesExpired _ ->
          throw new IllegalArgumentException("only the leader proposes this: " + outcome);
    }
  }

  static void write(Outcome.OfLock outcome, Result.Builder result) {
    switch (outcome) {
      case Outcome.Acquired(var ticket, var token, var position, var state) ->
          result.setAcquire(
              AcquireResponse.newBuilder()
                  .setTicket(ticket)
                  .setToken(token)
                  .setPosition(position)
                  .setState(WireOutcomes.fence(state)));
      case Outcome.Left(var existed, var token, var revision) ->
          result.setLeave(
              LeaveResponse.newBuilder().setExisted(existed).setToken(token).setRevision(revision));
      case Outcome.Proclaimed(var revision, var hlc) ->
          result.setProclaim(ProclaimResponse.newBuilder().setRevision(revision).setHlc(hlc));
    }
  }

  /** Without its position. */
  static Place.Builder place(dev.palisade.kv.state.lock.Place place) {
    return Place.newBuilder()
        .setTicket(place.ticket())
        .setToken(place.token())
        .setLease(place.lease())
        .setHolder(place.holder())
        .setMode(
            switch (place.share().mode()) {
              case EXCLUSIVE -> LockMode.EXCLUSIVE;
              case SHARED -> LockMode.SHARED;
              case PERMITS -> LockMode.PERMITS;
            })
        .setPermits(place.share().permits());
  }
}
