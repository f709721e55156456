package dev.palisade.kv.migration.rules;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Caller;
import dev.palisade.kv.edge.wire.WireCommands;
import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.kv.etcd.kv.KvRequests;
import dev.palisade.kv.etcd.lease.EtcdLeases;
import dev.palisade.kv.migration.rules.LoggedRights.Verdict;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.proto.etcd.AlarmAction;
import dev.palisade.proto.etcd.AlarmMember;
import dev.palisade.proto.etcd.AlarmRequest;
import dev.palisade.proto.etcd.AlarmType;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.log.LoggedRequest;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Applies the requests in etcd's log that its database lacks, as etcd would at its next start. What
 * etcd refused changes nothing here either. Not thread-safe.
 */
public final class LogReplay {
  /** The fields of reads, logins, checkpoints of leases, and notes about etcd's version. */
  private static final List<Integer> WITHOUT_EFFECT =
      List.of(3, 11, 1012, 1013, 1102, 1106, 1107, 1202, 1300, 1302);

  /** Only etcd can tell what a request did. The message continues "the entry". */
  public static final class UncertainException extends Exception {
    private static final long serialVersionUID = 1L;

    UncertainException(String why) {
      super(why);
    }
  }

  private final KvStateMachine state;
  private final long authRevision;
  private final Set<AlarmMember> alarms;

  /** Continues a converted database, which had this revision of its users, and these alarms. */
  public LogReplay(KvStateMachine state, long authRevision, List<AlarmMember> alarms) {
    this.state = state;
    this.authRevision = authRevision;
    this.alarms = new LinkedHashSet<>(alarms);
  }

  public boolean hasAlarm(AlarmType type) {
    return alarms.stream().anyMatch(alarm -> alarm.getAlarm() == type);
  }

  public void apply(LoggedRequest request) throws UncertainException {
    if (!request.hasAlarm() && isRefused(request)) {
      return;
    }
    switch (request.getKindCase()) {
      case PUT -> write(only(RequestOp.newBuilder().setRequestPut(request.getPut())));
      case DELETE -> write(only(RequestOp.newBuilder().setRequestDeleteRange(request.getDelete())));
      case TXN -> write(request.getTxn());
      case COMPACTION -> compact(request.getCompaction().getRevision());
      case GRANT -> grant(request.getGrant());
      case REVOKE -> revoke(request.getRevoke().getID());
      case ALARM -> alarm(request.getAlarm());
      // etcd 3.4 stores this change without its index.
      case ENABLE_AUTH -> require(state.policy().isEnforced(), "enables authentication");
      case PUBLICATION -> {}
      case KIND_NOT_SET ->
          require(
              WITHOUT_EFFECT.stream().anyMatch(request.getUnknownFields()::hasField),
              "changes users or roles, or is of an unknown kind");
    }
  }

  private boolean isRefused(LoggedRequest request) throws UncertainException {
    require(!hasAlarm(AlarmType.CORRUPT), "follows the alarm CORRUPT, which must be disarmed");
    boolean isFull = hasAlarm(AlarmType.NOSPACE);
    if (isFull && needsSpace(request)) {
      return true;
    }
    Verdict verdict = LoggedRights.judge(request, state, authRevision);
    // From an alarm to its next start, etcd checks no rights.
    require(
        verdict == Verdict.ALLOWED || (verdict == Verdict.DENIED && !isFull),
        "needs a permission that etcd does not always check");
    return verdict == Verdict.DENIED;
  }

  /** etcd does not look into nested transactions for this. */
  private static boolean needsSpace(LoggedRequest request) {
    return request.hasPut()
        || request.hasGrant()
        || request.getTxn().getSuccessList().stream().anyMatch(RequestOp::hasRequestPut)
        || request.getTxn().getFailureList().stream().anyMatch(RequestOp::hasRequestPut);
  }

  private static TxnRequest only(RequestOp.Builder operation) {
    return TxnRequest.newBuilder().addSuccess(operation).build();
  }

  private void write(TxnRequest txn) throws UncertainException {
    Request request;
    try {
      request = WireCommands.request(KvRequests.operationOfLogged(withoutReads(txn)));
    } catch (StatusRuntimeException | IllegalArgumentException e) {
      throw new UncertainException("has no translation (" + e.getMessage() + ")");
    }
    if (request != null) {
      run(request.command());
    }
  }

  /** Nobody waits for the answer, so no limit of answers may refuse the write. */
  private TxnRequest withoutReads(TxnRequest txn) throws UncertainException {
    for (Compare compare : txn.getCompareList()) {
      requireStored(compare.getKey());
    }
    return TxnRequest.newBuilder()
        .addAllCompare(txn.getCompareList())
        .addAllSuccess(withoutReads(txn.getSuccessList()))
        .addAllFailure(withoutReads(txn.getFailureList()))
        .build();
  }

  private List<RequestOp> withoutReads(List<RequestOp> operations) throws UncertainException {
    List<RequestOp> writes = new ArrayList<>();
    for (RequestOp operation : operations) {
      RequestOp.Builder write = operation.toBuilder();
      switch (operation.getRequestCase()) {
        case REQUEST_PUT -> requireStored(write.getRequestPutBuilder().clearPrevKv().getKey());
        case REQUEST_DELETE_RANGE ->
            requireStored(write.getRequestDeleteRangeBuilder().clearPrevKv().getKey());
        case REQUEST_TXN -> write.setRequestTxn(withoutReads(operation.getRequestTxn()));
        case REQUEST_RANGE, REQUEST_NOT_SET -> {
          // The member that answers refuses such a transaction, and the others may apply it.
          long revision = operation.getRequestRange().getRevision();
          require(
              revision == 0
                  || (revision > state.compactedRevision() && revision <= state.revision()),
              "reads a compacted or future revision within a transaction");
          continue;
        }
      }
      writes.add(write.build());
    }
    return writes;
  }

  private static void requireStored(ByteString key) throws UncertainException {
    require(!FenceKeys.isFence(key), "names a key below " + FenceKeys.PREFIX);
  }

  /** etcd's clients may still watch from the revision itself. */
  private void compact(long revision) throws UncertainException {
    if (revision > state.compactedRevision() + 1 && revision <= state.revision()) {
      run(new Command.Compact(revision - 1));
    }
  }

  private void grant(LeaseGrantRequest grant) throws UncertainException {
    if (grant.getID() != 0 && grant.getTTL() <= EtcdLeases.MOST_SECONDS) {
      long seconds = Math.max(EtcdLeases.LEAST_SECONDS, grant.getTTL());
      run(new Command.GrantLeaseAs(grant.getID(), TimeUnit.SECONDS.toMillis(seconds)));
    }
  }

  private void revoke(long lease) throws UncertainException {
    if (state.ownership().lease(lease) != null) {
      run(new Command.RevokeLease(lease, List.of()));
    }
  }

  private void alarm(AlarmRequest request) {
    AlarmMember alarm =
        AlarmMember.newBuilder()
            .setMemberID(request.getMemberID())
            .setAlarmValue(request.getAlarmValue())
            .build();
    if (request.getAction() == AlarmAction.ACTIVATE) {
      alarms.add(alarm);
    } else if (request.getAction() == AlarmAction.DEACTIVATE) {
      alarms.remove(alarm);
    }
  }

  private void run(Command command) throws UncertainException {
    Request request =
        new Request(null, command).by(Caller.NODE).with(new Request.Room(Long.MAX_VALUE));
    EntryId next = new EntryId(state.applied().index() + 1, state.applied().term());
    Outcome outcome =
        state
            .apply(List.of(new Entry(next, EntryKind.COMMAND, 0, RequestCodec.encode(request))))
            .getFirst();
    if (outcome instanceof Outcome.Refused && !isRefusedByEtcdToo(outcome)) {
      throw new UncertainException(
          "is refused here ("
              + (outcome instanceof Outcome.Invalid(var why)
                  ? why
                  : outcome.getClass().getSimpleName())
              + ")");
    }
  }

  private static boolean isRefusedByEtcdToo(Outcome outcome) {
    return outcome instanceof Outcome.LeaseEnded
        || (outcome instanceof Outcome.Impossible(var reason, _)
            && (reason == Outcome.Impossible.Reason.NO_SUCH_KEY
                || reason == Outcome.Impossible.Reason.LEASE_EXISTS));
  }

  private static void require(boolean isCertain, String otherwise) throws UncertainException {
    if (!isCertain) {
      throw new UncertainException(otherwise);
    }
  }
}
