package dev.palisade.kv.migration.rules;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Rights;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.edge.wire.WireCommands;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.log.LoggedRequest;

/**
 * Whether etcd allowed a request in its log. Some checks came with later releases, or run only on
 * the member that answers; a request that fails only such a check has no certain outcome.
 */
final class LoggedRights {
  enum Verdict {
    ALLOWED,
    UNCERTAIN,
    DENIED
  }

  private final KvStateMachine state;
  private final Rights rights;
  private final boolean isCurrent;
  private Verdict verdict = Verdict.ALLOWED;

  private LoggedRights(KvStateMachine state, LoggedRequest.Header caller, long authRevision) {
    this.state = state;
    rights = state.policy().rightsOf(caller.getUser());
    isCurrent = caller.getAuthRevision() != 0 && caller.getAuthRevision() >= authRevision;
  }

  /**
   * @param authRevision etcd's count of the changes of users and roles
   */
  static Verdict judge(LoggedRequest request, KvStateMachine state, long authRevision) {
    LoggedRights checks = new LoggedRights(state, request.getHeader(), authRevision);
    if (!state.policy().isEnforced() || (checks.isCurrent && checks.rights.isAdmin())) {
      return Verdict.ALLOWED;
    }
    if (request.hasPut()) {
      checks.put(request.getPut(), Verdict.DENIED, Verdict.DENIED);
    } else if (request.hasDelete()) {
      checks.delete(request.getDelete(), Verdict.DENIED);
    } else if (request.hasTxn()) {
      checks.txn(request.getTxn(), Verdict.DENIED);
    } else if (request.hasRevoke()) {
      checks.lease(
          request.getRevoke().getID(),
          checks.rights.isAdmin() ? Verdict.UNCERTAIN : Verdict.DENIED);
    }
    return checks.verdict;
  }

  private void txn(TxnRequest txn, Verdict otherwise) {
    for (Compare compare : txn.getCompareList()) {
      need(Verb.READ, compare.getKey(), compare.getRangeEnd(), otherwise);
    }
    txn.getSuccessList().forEach(each -> operation(each, otherwise));
    txn.getFailureList().forEach(each -> operation(each, otherwise));
  }

  private void operation(RequestOp operation, Verdict otherwise) {
    switch (operation.getRequestCase()) {
      case REQUEST_PUT -> put(operation.getRequestPut(), otherwise, Verdict.UNCERTAIN);
      case REQUEST_DELETE_RANGE -> delete(operation.getRequestDeleteRange(), otherwise);
      case REQUEST_TXN -> txn(operation.getRequestTxn(), Verdict.UNCERTAIN);
      case REQUEST_RANGE -> {
        RangeRequest range = operation.getRequestRange();
        need(Verb.READ, range.getKey(), range.getRangeEnd(), Verdict.UNCERTAIN);
      }
      case REQUEST_NOT_SET -> {}
    }
  }

  private void put(PutRequest put, Verdict withoutKey, Verdict withoutOptions) {
    need(Verb.WRITE, put.getKey(), ByteString.EMPTY, withoutKey);
    lease(put.getLease(), withoutOptions);
    if (put.getPrevKv()) {
      need(Verb.READ, put.getKey(), ByteString.EMPTY, withoutOptions);
    }
  }

  private void delete(DeleteRangeRequest delete, Verdict otherwise) {
    need(Verb.WRITE, delete.getKey(), delete.getRangeEnd(), otherwise);
    if (delete.getPrevKv()) {
      need(Verb.READ, delete.getKey(), delete.getRangeEnd(), otherwise);
    }
  }

  private void lease(long id, Verdict otherwise) {
    state
        .ownership()
        .keysOf(id, new byte[0])
        .forEachRemaining(
            key -> need(Verb.WRITE, ByteString.copyFrom(key), ByteString.EMPTY, otherwise));
  }

  private void need(Verb verb, ByteString key, ByteString end, Verdict otherwise) {
    Command.KeyRange range = WireCommands.range(key, end);
    Interval keys = new Interval(range.from(), range.toExclusive());
    if (verdict == Verdict.DENIED) {
      return;
    }
    if (keys.isEmpty()) {
      verdict = Verdict.UNCERTAIN; // It depends on the shape of etcd's tree of permissions.
    } else if (!isCurrent || !rights.allowsKeys(verb, keys)) {
      verdict = otherwise;
    }
  }
}
