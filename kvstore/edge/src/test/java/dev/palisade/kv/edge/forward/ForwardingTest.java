package dev.palisade.kv.edge.forward;

import static dev.palisade.kv.edge.TestClient.get;
import static dev.palisade.kv.edge.TestClient.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.ResultStream;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.audit.AuditedAction;
import dev.palisade.kv.edge.forward.ThreeNodes.Call;
import dev.palisade.kv.edge.forward.ThreeNodes.Node;
import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.proto.forward.OperatorAnswer;
import dev.palisade.proto.forward.OperatorRequest;
import dev.palisade.proto.kv.AccessCredential;
import dev.palisade.proto.kv.AccessPrincipal;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.AwaitRequest;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.KeyRead;
import dev.palisade.proto.kv.LeaseTimeToLiveRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.PrincipalCredential;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.ResultBatch;
import dev.palisade.proto.kv.RevokeLeaseRequest;
import dev.palisade.proto.kv.TransferLeadershipRequest;
import dev.palisade.proto.kv.TransferLeadershipResponse;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.Hlc;
import dev.palisade.raft.core.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Any node answers any call. */
class ForwardingTest {
  private static final Proof ROOT = new Proof.Certificate("root");
  private static final Proof EVE = new Proof.Certificate("eve");

  private final ThreeNodes cluster = new ThreeNodes(FeatureLevel.BASELINE);
  private final Node leader = cluster.leader();
  private final Node follower = cluster.followers().getFirst();
  private final Node other = cluster.followers().getLast();

  @Test
  void aStaleReadIsAnsweredThoughNobodyLeadsAndAnythingElseIsRefused() {
    cluster.nodes.forEach(node -> node.sends = _ -> false);
    cluster.until(() -> !follower.leadership.isKnown());
    TestClient client = new TestClient(follower.edge, cluster.monotonicNanos());
    client.wantsRedirect = true;
    Operation.Builder stale = get(1, "a");
    stale.getGetBuilder().setConsistency(Consistency.STALE);
    client.send(stale, put(2, "a", "1"), get(3, "a"));
    cluster.settle();

    assertThat(client.results)
        .filteredOn(Result::hasGet)
        .singleElement()
        .satisfies(
            read -> {
              assertThat(read.getId()).isEqualTo(1);
              assertThat(read.getGet().getStale()).isTrue();
              assertThat(read.getTerm()).as("no leader answers for it").isZero();
            });
    assertThat(client.results)
        .filteredOn(Result::hasError)
        .extracting(result -> result.getError().getCode())
        .containsExactly(ErrorCode.NOT_LEADER, ErrorCode.NOT_LEADER);
  }

  @Test
  void aFollowerAnswersAWriteOnlyAfterItHasAppliedIt() {
    follower.applies = false;
    Call call = follower.call(put(1, "a", "1"));
    cluster.pass(500);
    assertThat(leader.state().revision()).isEqualTo(2);
    assertThat(call.isAnswered()).isFalse();

    follower.applies = true;

    assertThat(call.result().getPut().getRevision()).isEqualTo(2);
    assertThat(call.result().getNode()).isEqualTo(leader.id.value());
    assertThat(follower.state().sessions()).isEmpty();
  }

  @Test
  void callsAtFollowersWaitForNoPace() {
    for (int round = 0; round < 3; round++) {
      for (Node node : List.of(leader, leader, follower, leader, other)) {
        for (Operation.Builder operation : List.of(get(1, "a"), put(1, "a", "1"))) {
          Call call = node.call(operation);
          cluster.settle(); // The clock stands still.
          assertThat(call.isAnswered()).as("%s at %s", operation, node.id).isTrue();
        }
      }
    }
  }

  @Test
  void aFollowerWithoutClientsCatchesUpAfterItsPace() {
    for (int round = 0; round < 5; round++) {
      leader.call(put(1, "a", "1"));
      cluster.settle();
    }
    assertThat(leader.state().revision()).isEqualTo(6);
    assertThat(cluster.followers()).allMatch(node -> node.state().revision() < 6);
    cluster.pass(20);
    assertThat(cluster.followers()).allMatch(node -> node.state().revision() == 6);
  }

  @Test
  void callsThatArriveTogetherShareAFrame() {
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      calls.add(follower.call(put(1, "k" + i, "v")));
    }

    assertThat(calls).extracting(call -> call.result().getPut().getRevision()).isSorted();
    assertThat(cluster.frames).hasSize(1);
    assertThat(follower.edge.figures().forwardedCalls()).isEqualTo(100);
    assertThat(leader.edge.figures().callsOfFollowers()).isEqualTo(100);
  }

  @Test
  void aFollowerReadsWhatTheLeaderHasAcknowledgedWithoutForwarding() {
    follower.applies = false;
    leader.call(put(1, "a", "1")).result();
    Call read = follower.call(get(1, "a"));
    cluster.pass(100);
    assertThat(read.isAnswered()).isFalse();

    follower.applies = true;

    assertThat(read.result().getGet().getKv().getValue().toStringUtf8()).isEqualTo("1");
    assertThat(read.result().getNode()).isEqualTo(leader.id.value());
    assertThat(cluster.frames).isEmpty();
  }

  @Test
  void aReadAsOfALaterTimeMakesTheLeaderAppendAnEntry() {
    Operation.Builder read = get(1, "a");
    long later = Hlc.of(cluster.wallMillis() + 300, 0);
    read.getGetBuilder().setAtHlc(later);

    Call call = follower.call(read);
    cluster.settle();

    assertThat(call.isAnswered()).isTrue();
    assertThat(call.result().hasGet()).isTrue();
    assertThat(follower.state().lastHlc()).isGreaterThanOrEqualTo(later);
  }

  @Test
  void aWriteThatTheDeadLeaderHadReplicatedIsNotSentAgain() {
    follower.sends = other.sends = message -> !(message instanceof Message.AppendReply);
    Call call = follower.call(put(1, "a", "1"));
    cluster.settle();

    leader.isUp = false;
    follower.sends = other.sends = _ -> true;

    assertThat(call.result().getPut().getRevision()).isEqualTo(2);
    assertThat(follower.edge.figures().forwardedCalls()).isEqualTo(1);
    assertWrittenOnce();
  }

  @Test
  void writesThatDiedWithTheLeaderGoToTheNextOne() {
    leader.sends = message -> !(message instanceof Message.Append);
    List<Call> calls = List.of(follower.call(put(1, "a", "1")), other.call(put(1, "b", "1")));
    cluster.settle();

    leader.isUp = false;

    assertThat(calls)
        .extracting(call -> call.result().getPut().getRevision())
        .containsExactlyInAnyOrder(2L, 3L);
  }

  @Test
  void aDeposedLeaderFindsOutWhatBecameOfItsOwnWrite() {
    leader.sends = _ -> false;
    Call call = leader.call(put(1, "a", "1"));
    cluster.until(() -> follower.leadership.isHere() || other.leadership.isHere());
    assertThat(call.isAnswered()).isFalse();

    leader.sends = _ -> true;

    assertThat(call.result().getPut().getRevision()).isEqualTo(2);
    assertWrittenOnce();
  }

  @Test
  void callsWaitForAnElection() {
    leader.isUp = false;
    follower.sends = other.sends = _ -> false;
    cluster.until(() -> !follower.leadership.isKnown() && !other.leadership.isKnown());
    List<Call> calls = new ArrayList<>();
    for (Node node : List.of(follower, other)) {
      calls.add(node.call(put(1, "a", "1")));
      calls.add(node.call(get(1, "a")));
    }
    cluster.pass(100);

    follower.sends = other.sends = _ -> true;

    assertThat(calls).noneMatch(call -> call.result().hasError());
  }

  @Test
  void aTransferCostsNoError() {
    leader.replica.transfer(follower.id, (_, _) -> {});
    List<Call> calls = new ArrayList<>();
    for (Node node : cluster.nodes) {
      calls.add(node.call(put(1, "a", "1")));
      calls.add(node.call(get(1, "a")));
    }

    assertThat(calls).noneMatch(call -> call.result().hasError());
    assertThat(cluster.leader()).isSameAs(follower);
    assertThat(follower.state().revision()).isEqualTo(4);
  }

  @Test
  void withoutAQuorumOnlyAWriteThatHasLeftIsInDoubt() {
    leader.isUp = false;
    other.isUp = false;
    Call sent = follower.call(put(1, "a", "1"));
    Call read = follower.call(get(1, "a"));
    cluster.until(() -> !follower.leadership.isKnown());
    Call kept = follower.call(put(1, "b", "1"));

    assertThat(List.of(sent, kept, read))
        .extracting(call -> call.result().getError())
        .extracting(Error::getCode, Error::getOutcome)
        .containsExactly(
            tuple(ErrorCode.NO_QUORUM, Error.Outcome.UNKNOWN),
            tuple(ErrorCode.NO_QUORUM, Error.Outcome.REFUSED),
            tuple(ErrorCode.NO_QUORUM, Error.Outcome.REFUSED));
    assertThat(follower.edge.inFlight()).isZero();
  }

  @Test
  void aWriteWhoseDeadlinePassesBeforeTheLinkIsReadyIsNeverSent() {
    follower.forwards = false;
    Error error = follower.call(put(1, "a", "1").setTimeoutMillis(50)).result().getError();
    follower.forwards = true;
    cluster.pass(100);

    assertThat(error.getCode()).isEqualTo(ErrorCode.DEADLINE);
    assertThat(error.getOutcome()).isEqualTo(Error.Outcome.REFUSED);
    assertThat(cluster.frames).isEmpty();
  }

  @Test
  void aFrameThatArrivesTwiceWritesOnce() {
    cluster.copies = _ -> 2;

    assertThat(follower.call(put(1, "a", "1")).result().hasPut()).isTrue();
    assertWrittenOnce();
  }

  @Test
  void aLostFrameIsReplacedAndHasNoEffectIfItArrivesAfterAll() {
    cluster.copies = _ -> cluster.frames.size() == 1 ? 0 : 1;

    assertThat(follower.call(put(1, "a", "1")).result().hasPut()).isTrue();
    leader.edge.received(follower.id, cluster.frames.getFirst());

    assertWrittenOnce();
  }

  @Test
  void aLeaderRunsNoCallOfAnotherTermOfAStrangerOrOutsideTheSlots() {
    cluster.copies = _ -> 0;
    follower.call(put(1, "a", "1"));
    cluster.settle();
    ForwardFrame frame = cluster.frames.getFirst();

    leader.edge.received(follower.id, frame.toBuilder().setTerm(frame.getTerm() - 1).build());
    leader.edge.received(new NodeId(9), frame);
    for (int slot : List.of(-1, Slots.MOST)) {
      ForwardFrame.Builder outside = frame.toBuilder();
      outside.getCallsBuilder(0).getAttemptBuilder().setSlot(slot);
      outside.addProbes(outside.getCalls(0).getAttempt());
      leader.edge.received(follower.id, outside.build());
    }
    cluster.settle();

    assertThat(leader.edge.figures().callsOfFollowers()).isZero();
  }

  @Test
  void aCallThatWaitedAtItsLeaderIsNotAppendedWhenThatNodeLeadsAgain() {
    leader.applies = false;
    Operation.Builder compact =
        Operation.newBuilder().setCompact(CompactRequest.newBuilder().setKeep(1));
    follower.call(compact); // It reads the state before it is proposed.
    cluster.settle();
    follower.isUp = false;
    leader.replica.transfer(other.id, (_, _) -> {});
    cluster.until(other.leadership::isHere);
    other.replica.transfer(leader.id, (_, _) -> {});
    cluster.until(leader.leadership::isHere);

    leader.applies = true;
    cluster.pass(100);

    assertThat(leader.edge.figures().callsOfFollowers()).isEqualTo(1);
    assertThat(leader.state().compactedRevision()).isZero();
  }

  @Test
  void aLongAnswerComesFromTheFollowersOwnState() {
    String value = "x".repeat(100_000);
    follower.call(put(1, "a", value)).result();
    cluster.frames.clear();
    Operation.Builder replace = put(1, "a", "1");
    replace.getPutBuilder().setReturnPrevious(true);

    Result result = follower.call(replace).result();

    assertThat(result.getPut().getPrevious().getValue().toStringUtf8()).isEqualTo(value);
    assertThat(result.getPut().getRevision()).isEqualTo(3);
    assertThat(cluster.frames).allMatch(frame -> frame.getSerializedSize() < 200);
    assertThat(follower.edge.figures().answerBytes().used()).isZero();
  }

  @Test
  void renewalsThroughAFollowerKeepALeaseEvenIfAnAnswerIsLost() {
    long lease = grant(follower, 1_000);
    Operation.Builder renew =
        Operation.newBuilder().setRenewLeases(RenewLeasesRequest.newBuilder().addLeases(lease));
    cluster.copies = _ -> cluster.frames.size() == 3 ? 0 : 1;
    for (int i = 0; i < 5; i++) {
      assertThat(follower.call(renew).result().hasRenewLeases()).isTrue();
      cluster.pass(500);
    }
    Operation.Builder ask =
        Operation.newBuilder()
            .setLeaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setLease(lease));

    assertThat(cluster.frames.get(2).getAnswersCount()).isEqualTo(1);
    assertThat(other.call(ask).result().getLeaseTimeToLive().getState().getRemainingMillis())
        .isBetween(1L, 1_000L);
  }

  @Test
  void aFollowerGivesValuesWithALockOnlyToItsHolder() {
    ByteString key = ByteString.copyFromUtf8("a");
    long first = grant(follower, 60_000);
    AcquireRequest.Builder acquire = AcquireRequest.newBuilder().setLock("l").addReadKeys(key);
    leader.call(put(1, "a", "1")).result();
    Result held =
        follower.call(Operation.newBuilder().setAcquire(acquire.setLease(first))).result();
    assertThat(valuesOf(held.getAcquire().getReadsList())).containsExactly("1");

    acquire.setLease(grant(other, 60_000));
    Result queued = other.call(Operation.newBuilder().setAcquire(acquire)).result();
    assertThat(queued.getAcquire().getPosition()).isEqualTo(1);
    assertThat(queued.getAcquire().getReadsList()).isEmpty();

    AwaitRequest.Builder await = AwaitRequest.newBuilder().setLock("l").setAtMostMillis(9_000);
    await.setTicket(queued.getAcquire().getTicket()).addReadKeys(key);
    Call waiting = other.call(Operation.newBuilder().setAwait(await));
    leader.call(put(1, "a", "2")).result();
    leader.call(
        Operation.newBuilder().setRevokeLease(RevokeLeaseRequest.newBuilder().setLease(first)));
    assertThat(valuesOf(waiting.result().getAwait().getReadsList())).containsExactly("2");
  }

  private static List<String> valuesOf(List<KeyRead> reads) {
    return reads.stream().map(read -> read.getGet().getKv().getValue().toStringUtf8()).toList();
  }

  @Test
  void aWaitForALockAtAFollowerOutlastsTheLeaderAndEndsWithItsCaller() {
    long first = grant(follower, 60_000);
    acquire(first);
    Operation.Builder await =
        Operation.newBuilder()
            .setAwait(
                AwaitRequest.newBuilder()
                    .setLock("l")
                    .setTicket(acquire(grant(follower, 60_000)))
                    .setAtMostMillis(9_000));
    Call waiting = follower.call(await);
    follower.call(await).cancel();
    cluster.settle();
    leader.isUp = false;
    cluster.pass(2_000);
    assertThat(waiting.isAnswered()).isFalse();
    assertThat(follower.edge.inFlight()).isEqualTo(1);

    other.call(
        Operation.newBuilder().setRevokeLease(RevokeLeaseRequest.newBuilder().setLease(first)));
    cluster.pass(20);

    assertThat(waiting.isAnswered()).isTrue();
    assertThat(waiting.result().getAwait().getToken()).isPositive();
  }

  @Test
  void aForwardedCallHasItsCallersRightsAndIsAuditedOnce() {
    enforceRoles();
    cluster.nodes.forEach(node -> node.audited.clear());

    Result denied = follower.call(follower.connect(), EVE, put(1, "palisade/a", "1")).result();
    Result done = follower.call(follower.connect(), ROOT, put(1, "a", "1")).result();

    assertThat(denied.getError().getCode()).isEqualTo(ErrorCode.NOT_ALLOWED);
    assertThat(done.hasPut()).isTrue();
    assertThat(leader.audited).isEmpty();
    assertThat(follower.audited)
        .extracting(AuditedAction::principal, AuditedAction::from, AuditedAction::decision)
        .containsExactly(
            tuple("eve", "client of " + follower.id, "not-allowed"),
            tuple("root", "client of " + follower.id, "done"));
  }

  @Test
  void aFollowerWithOldRolesDeniesNobody() {
    enforceRoles();
    follower.applies = false;
    change(
        ChangeAccessRequest.newBuilder()
            .setPutPrincipal(AccessPrincipal.newBuilder().setName("eve").addRoles("root")));
    Call write = follower.call(follower.connect(), EVE, put(1, "a", "1"));
    Call read = follower.call(follower.connect(), EVE, get(1, "a"));
    cluster.pass(50);

    follower.applies = true;

    assertThat(write.result().hasPut()).isTrue();
    assertThat(read.result().hasGet()).isTrue();
  }

  @Test
  void theNodesOwnWritesAreNotForwarded() {
    Result result = follower.call(follower.connect(), Proof.WITHIN, put(1, "a", "1")).result();

    assertThat(result.getError().getCode()).isEqualTo(ErrorCode.NOT_LEADER);
  }

  @Test
  void aClientThatFloodsAFollowerDoesNotDelayItsNeighbour() {
    Connection flooding = follower.connect();
    for (int i = 0; i < 3_000; i++) {
      follower.call(flooding, Proof.NOTHING, put(1, "flood", "1"));
    }

    Result modest = follower.call(put(1, "modest", "1")).result();

    assertThat(modest.getPut().getRevision()).isBetween(2L, 1_500L);
  }

  @Test
  void aClientThatAsksForRedirectsGetsThem() {
    List<Result> results = new ArrayList<>();
    OperationBatch.Builder batch =
        OperationBatch.newBuilder().addOperations(put(1, "a", "1")).addOperations(get(2, "a"));

    follower
        .edge
        .open(follower.connect(), Proof.NOTHING, new Collector(results))
        .take(batch.setRedirect(true).build());
    cluster.settle();

    assertThat(results)
        .extracting(result -> result.getError().getNotLeader().getLeader())
        .containsExactly(leader.id.value(), leader.id.value());
  }

  @Test
  void anOperatorsActionReachesTheLeaderOnceIfItsCallerMayTakeIt() {
    enforceRoles();
    List<Proof> served = new ArrayList<>();
    leader
        .edge
        .adminRequests()
        .servedBy(
            (_, proof, then) -> {
              served.add(proof);
              then.accept(
                  OperatorAnswer.newBuilder()
                      .setTransfer(TransferLeadershipResponse.getDefaultInstance())
                      .build());
            });

    assertThat(operate(EVE).getError().getCode()).isEqualTo(ErrorCode.NOT_ALLOWED);
    assertThat(operate(ROOT).hasTransfer()).isTrue();
    cluster.copies = frame -> frame.getAnswersCount() == 0 ? 2 : 0;
    assertThat(operate(ROOT).getError().getOutcome()).isEqualTo(Error.Outcome.UNKNOWN);
    assertThat(served).containsExactly(ROOT, ROOT);
  }

  @Test
  void aNodeThatClosesEndsWhatWaits() {
    leader.isUp = false;
    follower.call(put(1, "a", "1"));
    follower.call(get(1, "a"));
    cluster.settle();

    follower.edge.stop();
    follower.replica.stopped();
    follower.edge.close();

    assertThat(follower.edge.inFlight()).isZero();
  }

  private void assertWrittenOnce() {
    cluster.pass(1_000);
    assertThat(cluster.leader().state().revision()).isEqualTo(2);
  }

  private OperatorAnswer operate(Proof proof) {
    List<OperatorAnswer> answers = new ArrayList<>();
    OperatorRequest request =
        OperatorRequest.newBuilder()
            .setTransfer(TransferLeadershipRequest.getDefaultInstance())
            .build();
    follower.edge.adminRequests().run(request, proof, 1_000, answers::add);
    cluster.until(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  private static long grant(Node node, long ttlMillis) {
    GrantLeaseRequest.Builder grant = GrantLeaseRequest.newBuilder().setTtlMillis(ttlMillis);
    return node.call(Operation.newBuilder().setGrantLease(grant))
        .result()
        .getGrantLease()
        .getLease();
  }

  private long acquire(long lease) {
    AcquireRequest.Builder acquire = AcquireRequest.newBuilder().setLock("l").setLease(lease);
    return follower
        .call(Operation.newBuilder().setAcquire(acquire))
        .result()
        .getAcquire()
        .getTicket();
  }

  /** Root may do everything, and eve nothing. */
  private void enforceRoles() {
    for (AccessPrincipal.Builder principal :
        List.of(
            AccessPrincipal.newBuilder().setName("root").addRoles("root"),
            AccessPrincipal.newBuilder().setName("eve"))) {
      change(ChangeAccessRequest.newBuilder().setPutPrincipal(principal));
      change(
          ChangeAccessRequest.newBuilder()
              .setAddCredential(
                  PrincipalCredential.newBuilder()
                      .setPrincipal(principal.getName())
                      .setCredential(
                          AccessCredential.newBuilder().setCertificate(principal.getName()))));
    }
    change(ChangeAccessRequest.newBuilder().setEnforce(true));
  }

  private void change(ChangeAccessRequest.Builder change) {
    Operation.Builder operation = Operation.newBuilder().setChangeAccess(change);
    assertThat(other.call(other.connect(), ROOT, operation).result().getError().getMessage())
        .isEmpty();
  }

  private record Collector(List<Result> results) implements ResultStream {
    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(ResultBatch batch) {
      results.addAll(batch.getResultsList());
    }

    @Override
    public void request(int batches) {}

    @Override
    public void complete() {}

    @Override
    public void refuse(String why) {
      throw new AssertionError(why);
    }
  }
}
