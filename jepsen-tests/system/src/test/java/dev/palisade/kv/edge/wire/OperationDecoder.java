package dev.palisade.kv.edge.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.palisade.fuzz.Decoder;
import dev.palisade.kv.access.Caller;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.PreparedState;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.codec.OutcomeCodec;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.proto.kv.AccessCredential;
import dev.palisade.proto.kv.AccessRange;
import dev.palisade.proto.kv.AccessRole;
import dev.palisade.proto.kv.AccessRule;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.FenceHistoryRequest;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.ListFencesRequest;
import dev.palisade.proto.kv.LockMode;
import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.PasswordHash;
import dev.palisade.proto.kv.PrincipalCredential;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRange;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.log.format.MembershipCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the operations of a client and runs them, as a server does without a network. An
 * operation within the limits arrives at the state machine as it was sent, and gets an answer.
 */
public final class OperationDecoder implements Decoder {
  private static final PreparedState PREPARED = new PreparedState();

  @Override
  public boolean accepts(byte[] input) {
    OperationBatch batch;
    try {
      batch = OperationBatch.parseFrom(input);
    } catch (InvalidProtocolBufferException refused) {
      return false;
    }
    KvStateMachine machine = atNewestLevel();
    boolean isAccepted = false;
    for (Operation operation : batch.getOperationsList()) {
      isAccepted |= resultOf(operation, machine) != null;
    }
    Decoder.check(
        Arrays.equals(machine.stateHash(), machine.recomputeHash()),
        "the hash of the state is that of its rows");
    return isAccepted;
  }

  /** Runs one operation on the prepared state; null if it is refused before. */
  public static @Nullable Result resultOf(Operation operation) {
    return resultOf(operation, atNewestLevel());
  }

  private static KvStateMachine atNewestLevel() {
    KvStateMachine machine = PREPARED.copy();
    Membership one = Membership.ofVoters(List.of(new NodeId(1)));
    ByteBuffer payload = MembershipCodec.encode(one.atFeatureLevel(FeatureLevel.newest()));
    EntryId next = new EntryId(machine.applied().index() + 1, 1);
    machine.apply(List.of(new Entry(next, EntryKind.MEMBERSHIP, machine.lastHlc(), payload)));
    return machine;
  }

  private static @Nullable Result resultOf(Operation operation, KvStateMachine machine) {
    Request request;
    WireQueries.Lookup lookup;
    try {
      request = WireCommands.request(operation);
      lookup = request == null ? WireQueries.lookup(operation) : null;
    } catch (IllegalArgumentException refused) {
      return null;
    }
    Result.Builder result = Result.newBuilder();
    if (request != null) {
      Limits.Breach breach = Limits.check(request, RequestLimits.of(machine.rules()));
      if (breach != null) {
        Decoder.check(!WireErrors.of(breach).getMessage().isEmpty(), "a refusal says why");
        return null;
      }
      Decoder.check(
          machine.denialOf(Caller.STRANGER, Needs.of(request)) == null,
          "everything is allowed until roles are enforced");
      WireOutcomes.write(applied(request, machine), result);
    } else if (lookup != null) {
      if (Limits.check(lookup.guards()) != null || Limits.check(lookup.query()) != null) {
        return null;
      }
      WireOutcomes.write(machine.read(lookup.query()), lookup.stale(), machine.revision(), result);
    } else {
      return null;
    }
    Decoder.check(
        result.getOutcomeCase() != Result.OutcomeCase.OUTCOME_NOT_SET,
        "an operation gets an answer: " + operation);
    return result.build();
  }

  private static Outcome applied(Request request, KvStateMachine machine) {
    ByteBuffer payload = RequestCodec.encode(request);
    Decoder.check(
        RequestCodec.encode(RequestCodec.decode(payload)).equals(payload),
        "the log has the request as it was: " + request);
    Outcome outcome = PreparedState.apply(machine, payload.asReadOnlyBuffer());
    byte[] kept = OutcomeCodec.encode(outcome);
    Decoder.check(
        Arrays.equals(OutcomeCodec.encode(OutcomeCodec.decode(kept)), kept),
        "a session keeps the answer as it was: " + outcome);
    return outcome;
  }

  @Override
  public List<byte[]> examples() {
    ByteString a = ByteString.copyFromUtf8("a");
    ByteString end = ByteString.copyFrom(new byte[] {0});
    Guard guard = Guard.newBuilder().setFence("jobs").setToken(2).build();
    return List.of(
        bytes(
            operation().setPut(PutRequest.newBuilder().setKey(a).setValue(a).setLease(2)),
            operation().setGet(GetRequest.newBuilder().setKey(a).setAtRevision(4)),
            operation().setRange(RangeRequest.newBuilder().setKey(a).setRangeEnd(end).setLimit(2)),
            operation().setDelete(DeleteRequest.newBuilder().setKey(a).addGuards(guard))),
        bytes(
            operation().setGrant(GrantRequest.newBuilder().setFence("f").setParent(guard)),
            operation().setGrantLease(GrantLeaseRequest.newBuilder().setTtlMillis(9_000)),
            operation()
                .setAcquire(
                    AcquireRequest.newBuilder()
                        .setLock("some")
                        .setLease(2)
                        .setMode(LockMode.PERMITS)
                        .setPermits(1)
                        .setLimit(3)),
            operation().setListFences(ListFencesRequest.newBuilder().setLimit(1)),
            operation().setFenceHistory(FenceHistoryRequest.newBuilder().setFence("jobs"))),
        bytes(
            operation()
                .setOnce(Once.newBuilder().setSession(1).setSequence(2).setAcknowledgedBelow(1))
                .setTxn(txn(a, end))),
        bytes(
            operation().setChangeAccess(ChangeAccessRequest.newBuilder().setPutRole(role(a, end))),
            operation()
                .setChangeAccess(ChangeAccessRequest.newBuilder().setAddCredential(password()))));
  }

  private static Operation.Builder operation() {
    return Operation.newBuilder().setId(1);
  }

  private static TxnRequest txn(ByteString key, ByteString end) {
    return TxnRequest.newBuilder()
        .addCompares(
            Compare.newBuilder().setKey(key).setTarget(Compare.Target.VERSION).setNumber(2))
        .addSuccess(TxnOperation.newBuilder().setPut(TxnPut.newBuilder().setKey(key)))
        .addFailure(
            TxnOperation.newBuilder()
                .setRange(TxnRange.newBuilder().setKey(key).setRangeEnd(end).setDescending(true)))
        .build();
  }

  private static AccessRole role(ByteString from, ByteString to) {
    AccessRange range = AccessRange.newBuilder().setFrom(to).setTo(from).build();
    return AccessRole.newBuilder()
        .setName("r")
        .addRules(AccessRule.newBuilder().addVerbs("read").setKeys(range).setFences(range))
        .build();
  }

  private static PrincipalCredential password() {
    ByteString hash = ByteString.copyFrom(new byte[64]);
    return PrincipalCredential.newBuilder()
        .setPrincipal("p")
        .setCredential(
            AccessCredential.newBuilder()
                .setPassword(
                    PasswordHash.newBuilder()
                        .setIterations(200_000)
                        .setSalt(hash.substring(16))
                        .setHash(hash)))
        .build();
  }

  private static byte[] bytes(Operation.Builder... operations) {
    OperationBatch.Builder batch = OperationBatch.newBuilder();
    for (Operation.Builder operation : operations) {
      batch.addOperations(operation);
    }
    return batch.build().toByteArray();
  }
}
