package dev.palisade.kv.edge.wire;

import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.FenceHistory.Refusal;
import dev.palisade.kv.state.command.FenceHistory.Tenure;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Query.Answer;
import dev.palisade.kv.state.command.Query.Answer.FenceRemembered;
import dev.palisade.proto.kv.AcquireResponse;
import dev.palisade.proto.kv.ChangeAccessResponse;
import dev.palisade.proto.kv.CheckResponse;
import dev.palisade.proto.kv.CloseSessionResponse;
import dev.palisade.proto.kv.CompactResponse;
import dev.palisade.proto.kv.DeclareExternalResponse;
import dev.palisade.proto.kv.DeleteFenceResponse;
import dev.palisade.proto.kv.DeleteResponse;
import dev.palisade.proto.kv.EndHoldingsResponse;
import dev.palisade.proto.kv.FenceHistoryResponse;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.GrantLeaseResponse;
import dev.palisade.proto.kv.GrantResponse;
import dev.palisade.proto.kv.LeaveResponse;
import dev.palisade.proto.kv.ListFencesResponse;
import dev.palisade.proto.kv.OpenSessionResponse;
import dev.palisade.proto.kv.PastRefusal;
import dev.palisade.proto.kv.PastToken;
import dev.palisade.proto.kv.ProclaimResponse;
import dev.palisade.proto.kv.ProtectResponse;
import dev.palisade.proto.kv.Protection;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.RangeResponse;
import dev.palisade.proto.kv.ReleaseResponse;
import dev.palisade.proto.kv.RemoveQuotaResponse;
import dev.palisade.proto.kv.RenewLeasesResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.ResultOrBuilder;
import dev.palisade.proto.kv.RevokeLeaseResponse;
import dev.palisade.proto.kv.SetQuotaResponse;
import dev.palisade.proto.kv.UnprotectResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts outcomes and answers of the state machine to the wire format. Arrays are wrapped, not
 * copied.
 */
public final class WireOutcomes {
  private WireOutcomes() {}

  /** Adds the result of a mutation. */
  public static void write(Outcome outcome, Result.Builder result) {
    switch (outcome) {
      case Outcome.PutDone(var revision, var hlc, var previous) ->
          result.setPut(put(previous).setRevision(revision).setHlc(hlc));
      case Outcome.DeleteDone(var revision, var hlc, var deleted, var previous) ->
          result.setDelete(delete(deleted, previous).setRevision(revision).setHlc(hlc));
      case Outcome.TxnDone(var root, var hlc, var dialect, var leaseEnded) ->
          result.setTxn(WireTxns.response(root, dialect, hlc, false).setLeaseEnded(leaseEnded));
      case Outcome.Compacted(var revision) ->
          result.setCompact(CompactResponse.newBuilder().setCompactedRevision(revision));
      case Outcome.Granted(var token, var hlc, var previous) -> {
        GrantResponse.Builder grant = GrantResponse.newBuilder().setToken(token).setHlc(hlc);
        if (previous != null) {
          grant.setPrevious(WireValues.fence(previous));
        }
        result.setGrant(grant);
      }
      case Outcome.Released(var revision, var hlc) ->
          result.setRelease(ReleaseResponse.newBuilder().setRevision(revision).setHlc(hlc));
      case Outcome.ExternalDeclared(var revision) ->
          result.setDeclareExternal(DeclareExternalResponse.newBuilder().setRevision(revision));
      case Outcome.Protected(var revision) ->
          result.setProtect(ProtectResponse.newBuilder().setRevision(revision));
      case Outcome.Unprotected(var revision) ->
          result.setUnprotect(UnprotectResponse.newBuilder().setRevision(revision));
      case Outcome.SessionOpened(var session, var ttlMillis) ->
          result.setOpenSession(
              OpenSessionResponse.newBuilder().setSession(session).setTtlMillis(ttlMillis));
      case Outcome.FenceDeleted(var existed, var revision) ->
          result.setDeleteFence(
              DeleteFenceResponse.newBuilder().setExisted(existed).setRevision(revision));
      case Outcome.HoldingsEnded(var sessions, var leases, var leasesLeft) ->
          result.setEndHoldings(
              EndHoldingsResponse.newBuilder()
                  .setSessions(sessions)
                  .setLeases(leases)
                  .setLeasesLeft(leasesLeft));
      case Outcome.RefusalsNoted _, Outcome.AnswersDropped _ ->
          throw new IllegalArgumentException("only the leader proposes this: " + outcome);
      case Outcome.SessionClosed(), Outcome.SessionsExpired(_) ->
          result.setCloseSession(CloseSessionResponse.getDefaultInstance());
      case Outcome.OfLease lease -> writeLease(lease, result);
      case Outcome.OfLock lock -> writeLock(lock, result);
      case Outcome.AccessChanged(var id) ->
          result.setChangeAccess(ChangeAccessResponse.newBuilder().setCredential(id));
      case Outcome.QuotaSet(var used, var counted) ->
          result.setSetQuota(SetQuotaResponse.newBuilder().setUsedBytes(used).setCounted(counted));
      case Outcome.QuotaRemoved() ->
          result.setRemoveQuota(RemoveQuotaResponse.getDefaultInstance());
      case Outcome.Refused refused -> result.setError(WireErrors.of(refused));
    }
  }

  /** Adds the result of a read from a state with this newest revision. */
  public static void write(
      Answer answer, boolean stale, long newestRevision, Result.Builder result) {
    switch (answer) {
      case Answer.Got(var found, var revision) ->
          result.setGet(
              get(found).setRevision(revision).setNewestRevision(newestRevision).setStale(stale));
      case Answer.LastChanged(var found, var revision, var compactedRevision) -> {
        write(new Answer.Got(found, revision), stale, newestRevision, result);
        result.getGetBuilder().setCompactedRevision(compactedRevision);
      }
      case Answer.Ranged(var range, var revision) ->
          result.setRange(
              range(range).setRevision(revision).setNewestRevision(newestRevision).setStale(stale));
      case Answer.Transacted(var root) ->
          result.setTxn(WireTxns.response(root, Dialect.WHOLE, 0, stale));
      case Answer.FenceChecked(var live, var state, var revision) -> {
        CheckResponse.Builder check =
            CheckResponse.newBuilder().setLive(live).setRevision(revision).setStale(stale);
        if (state != null) {
          check.setState(WireValues.fence(state));
        }
        result.setCheck(check);
      }
      case Answer.FencesListed(var fences, var protections, var more, var revision) -> {
        ListFencesResponse.Builder list =
            ListFencesResponse.newBuilder().setMore(more).setRevision(revision).setStale(stale);
        fences.forEach(fence -> list.addFences(WireValues.fence(fence)));
        protections.forEach(protection -> list.addProtections(protection(protection)));
        result.setListFences(list);
      }
      case Answer.FenceRemembered remembered ->
          result.setFenceHistory(history(remembered).setStale(stale));
      case Answer.Refused(var reason) -> result.setError(WireErrors.of(reason));
    }
  }

  private static Protection.Builder protection(Query.Protection protection) {
    Protection.Builder wire =
        Protection.newBuilder().setPrefix(WireValues.bytes(protection.prefix()));
    return switch (protection.by()) {
      case Protector.Fence(var fence) -> wire.setFence(fence);
      case LockKeys lock ->
          wire.setLockKey(WireValues.bytes(lock.key()))
              .setRequiresRevision(lock.requiresRevision());
    };
  }

  static PutResponse.Builder put(Outcome.@Nullable KeyValue previous) {
    PutResponse.Builder put = PutResponse.newBuilder();
    return previous == null ? put : put.setPrevious(WireValues.pair(previous));
  }

  static DeleteResponse.Builder delete(long deleted, List<Outcome.KeyValue> previous) {
    DeleteResponse.Builder delete = DeleteResponse.newBuilder().setDeleted(deleted);
    previous.forEach(pair -> delete.addPrevious(WireValues.pair(pair)));
    return delete;
  }

  static GetResponse.Builder get(Outcome.@Nullable KeyValue found) {
    GetResponse.Builder get = GetResponse.newBuilder();
    return found == null ? get : get.setKv(WireValues.pair(found));
  }

  static RangeResponse.Builder range(Outcome.RangeResult range) {
    RangeResponse.Builder response =
        RangeResponse.newBuilder().setCount(range.count()).setMore(range.more());
    range.pairs().forEach(pair -> response.addKvs(WireValues.pair(pair)));
    return response;
  }

  private static void writeLease(Outcome.OfLease outcome, Result.Builder result) {
    switch (outcome) {
      case Outcome.LeaseGranted granted -> result.setGrantLease(lease(granted));
      case Outcome.LeasesRenewed(var ended) ->
          result.setRenewLeases(RenewLeasesResponse.newBuilder().addAllEnded(ended));
      case Outcome.LeaseRevoked(var existed, var deletedKeys, var revision) ->
          result.setRevokeLease(
              RevokeLeaseResponse.newBuilder()
                  .setExisted(existed)
                  .setDeleted(deletedKeys)
                  .setRevision(revision));
      case Outcome.LeasesRevoked(var count) ->
          result.setRevokeLease(RevokeLeaseResponse.newBuilder().setEnded(count));
      case Outcome.LeasesCheckpointed _, Outcome.LeasesExpired _ ->
          throw new IllegalArgumentException("only the leader proposes this: " + outcome);
    }
  }

  private static void writeLock(Outcome.OfLock outcome, Result.Builder result) {
    switch (outcome) {
      case Outcome.Acquired place -> result.setAcquire(place(place));
      case Outcome.SpareAcquired(var place, var granted, var spareLease) -> {
        AcquireResponse.Builder answer = place(place).setSpareLease(spareLease);
        result.setAcquire(granted == null ? answer : answer.setGranted(lease(granted)));
      }
      case Outcome.Left(var existed, var token, var revision) ->
          result.setLeave(
              LeaveResponse.newBuilder().setExisted(existed).setToken(token).setRevision(revision));
      case Outcome.Proclaimed(var revision, var hlc) ->
          result.setProclaim(ProclaimResponse.newBuilder().setRevision(revision).setHlc(hlc));
    }
  }

  private static GrantLeaseResponse.Builder lease(Outcome.LeaseGranted granted) {
    return GrantLeaseResponse.newBuilder()
        .setLease(granted.lease())
        .setTtlMillis(granted.ttlMillis());
  }

  private static AcquireResponse.Builder place(Outcome.Acquired place) {
    return AcquireResponse.newBuilder()
        .setTicket(place.ticket())
        .setToken(place.token())
        .setPosition(place.position())
        .setState(WireValues.fence(place.state()));
  }

  /** The lease that the operation of this result has granted; null if none. */
  public static @Nullable GrantLeaseResponse grantedLease(ResultOrBuilder result) {
    if (result.hasGrantLease()) {
      return result.getGrantLease();
    }
    return result.getAcquire().hasGranted() ? result.getAcquire().getGranted() : null;
  }

  private static FenceHistoryResponse.Builder history(FenceRemembered remembered) {
    FenceHistoryResponse.Builder response =
        FenceHistoryResponse.newBuilder().setRevision(remembered.revision());
    if (remembered.state() != null) {
      response.setState(WireValues.fence(remembered.state()));
    }
    for (Tenure each : remembered.history().tokens()) {
      PastToken.Builder token =
          PastToken.newBuilder()
              .setToken(each.token())
              .setHolder(each.holder())
              .setSinceHlc(each.sinceHlc())
              .setUntilHlc(each.untilHlc())
              .setLive(remembered.live().contains(each.token()));
      if (each.parent() != null) {
        token.setParent(WireValues.guard(each.parent()));
      }
      response.addTokens(token);
    }
    remembered.history().refusals().forEach(each -> response.addRefusals(refusal(each)));
    return response;
  }

  private static PastRefusal.Builder refusal(Refusal refusal) {
    return PastRefusal.newBuilder()
        .setToken(refusal.token())
        .setReason(WireErrors.reason(refusal.reason()))
        .setHolder(refusal.holder())
        .setCurrentToken(refusal.currentToken())
        .setCurrentHolder(refusal.currentHolder())
        .setFirstHlc(refusal.firstHlc())
        .setLastHlc(refusal.lastHlc())
        .setTimes(refusal.times());
  }
}
