package dev.palisade.kv.edge.forward;

import static dev.palisade.kv.edge.TestClient.get;
import static dev.palisade.kv.edge.TestClient.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.DiskBudget;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.admission.StateBudget;
import dev.palisade.kv.edge.forward.ThreeNodes.Call;
import dev.palisade.kv.edge.forward.ThreeNodes.Node;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Callers that wait instead of being refused, at a leader and at a follower. */
class WaitingCallersTest {
  private static final int IN_FLIGHT = 16;

  /** A connection has room for 64 KiB of answers, and 96 KiB of its requests may wait. */
  private static final EdgeSettings SMALL =
      new EdgeSettings(
          new EdgeSettings.Most(IN_FLIGHT, 64 << 10),
          new EdgeSettings.Most(8, 1 << 20),
          256 << 10,
          500,
          0,
          0,
          false,
          ClientLimits.STANDARD);

  private final ThreeNodes cluster = new ThreeNodes(FeatureLevel.newest(), SMALL);
  private final Node leader = cluster.leader();
  private final Node follower = cluster.followers().getFirst();
  private final Connection client = leader.connect();

  @AfterEach
  void allRoomIsGivenBack() {
    for (Node node : cluster.nodes) {
      node.edge.stop();
      node.edge.close();
    }
  }

  @Test
  void aBurstRunsInItsOrderWithoutAPauseAndCountsAsNoRefusal() {
    List<Call> calls = puts(leader, client, 150, "v");

    cluster.settle();

    assertThat(calls).allMatch(Call::isAnswered);
    assertThat(calls.stream().map(each -> each.result().getPut().getRevision()))
        .isSorted()
        .doesNotContain(0L);
    assertThat(version()).isEqualTo(150);
    assertThat(leader.edge.counts().arrivedOf(Operation.RequestCase.PUT)).isEqualTo(150);
    assertThat(leader.edge.counts().failedOf(Operation.RequestCase.PUT, ErrorCode.OVERLOADED))
        .isZero();
  }

  @Test
  void aFollowerAsksAnOverloadedLeaderOnceAPauseAndWritesOnce() {
    fillLeader();
    List<Call> calls = puts(follower, follower.connect(), 100, "v");

    cluster.pass(1_000);
    assertThat(calls).noneMatch(Call::isAnswered);
    assertThat(follower.edge.figures().waiting()).isEqualTo(100);
    assertThat(follower.edge.figures().forwardedCalls()).isBetween(9L, 8L + 50);
    leader.applies = true;

    assertThat(calls).allMatch(each -> each.result().hasPut());
    assertThat(version()).isEqualTo(100);
  }

  @Test
  void aWaitEndsWithTheRefusalShortlyBeforeTheDeadline() {
    fillLeader();
    Call call = leader.await(client, put(1, "k", "v").setTimeoutMillis(2_000), 0);

    cluster.pass(1_890);
    assertThat(call.isAnswered()).isFalse();
    cluster.pass(10);

    assertThat(call.isAnswered()).isTrue();
    assertRefused(call, ErrorCode.OVERLOADED);
    leader.applies = true;
    assertThat(version()).isZero();
  }

  @Test
  void aLeaderThatHandsOverAtItsStopDoesNotCallItselfOverloaded() {
    leader.replica.transfer(follower.id, (_, _) -> {});
    Call call = leader.await(client, put(1, "k", "v"), 0);
    leader.edge.stop();

    assertRefused(call, ErrorCode.NODE_FAILED);
  }

  @Test
  void aFullDiskIsReportedAtOnce() {
    leader
        .edge
        .space()
        .observe(new Space.Measurement(new DiskBudget(100, 10, 0, 0, 0), StateBudget.NONE));
    Call call = follower.await(follower.connect(), put(1, "k", "v"), 0);

    cluster.settle();

    assertThat(call.isAnswered()).isTrue();
    assertThat(WireErrors.isOutOfSpace(call.result().getError())).isTrue();
  }

  /** A deposed leader does not look for a write of its own process in the log. */
  @Test
  void aWriteOfUnknownOutcomeIsNotRepeated() {
    Node deposed = cluster.leader();
    cluster.followers().forEach(node -> node.sends = _ -> false);

    Call call = deposed.await(deposed.connect(), new Proof.Within(), put(1, "k", "v"), 9_000);

    assertThat(call.result().getError().getOutcome()).isEqualTo(Error.Outcome.UNKNOWN);
    assertThat(deposed.leadership.isHere()).isFalse();
    cluster.nodes.forEach(node -> node.sends = _ -> true);
    cluster.pass(9_000);
    assertThat(cluster.leader().call(get(1, "k")).result().getGet().getKv().getVersion()).isOne();
  }

  @Test
  void aConnectionHasAShareOfTheBytesThatWaitAndCallersThatLeaveFreeIt() {
    fillLeader();
    for (int round = 0; round < 2; round++) {
      List<Call> greedy = puts(leader, client, 12, "v".repeat(10_000));
      Call other = leader.await(leader.connect(), put(1, "k", "v".repeat(10_000)), 0);
      cluster.settle();
      assertThat(greedy)
          .filteredOn(Call::isAnswered)
          .hasSize(3)
          .allSatisfy(each -> assertRefused(each, ErrorCode.OVERLOADED));
      assertThat(other.isAnswered()).isFalse();

      greedy.forEach(Call::cancel);
      other.cancel();
      cluster.pass(10);
      assertThat(leader.edge.figures().waiting()).isZero();
    }
    leader.applies = true;
    assertThat(version()).isZero();
  }

  @Test
  void aNewConnectionGetsRoomBeforeTheBacklogOfTheOthers() {
    leader.applies = false;
    String half = "v".repeat(33_000); // Only one fits at a time.
    List<Call> backlog = puts(leader, client, 2, half);
    Call newcomer = leader.await(leader.connect(), put(1, "k", half), 0);
    cluster.settle();
    cluster.pass(10);

    leader.applies = true;

    assertThat(newcomer.result().getPut().getRevision())
        .isBetween(1L, backlog.getLast().result().getPut().getRevision());
  }

  @Test
  void aReadWaitsForRoomForItsAnswerAndARenewalDoesNot() {
    Operation.Builder renewal = renewal();
    Connection reader = follower.connect();
    List<Call> unread = fillAnswers(follower, reader);

    Call read = follower.await(reader, get(1, "large"), 0);
    Call renewed = follower.await(reader, renewal, 0);
    Call renewedNatively = follower.call(reader, Proof.NOTHING, renewal);

    assertThat(renewed.result().hasRenewLeases()).isTrue();
    assertThat(renewedNatively.result().hasRenewLeases()).isTrue();
    assertThat(read.isAnswered()).isFalse();
    unread.forEach(Call::cancel);
    assertThat(read.result().getGet().getKv().getValue().size()).isEqualTo(40_000);
  }

  @Test
  void aRenewalCanWaitWhenWritesHaveUsedUpTheBytesThatWait() {
    Operation.Builder renewal = renewal();
    fillLeader();
    for (int i = 0; i < 8; i++) {
      leader.call(renewal);
    }
    Connection busy = follower.connect();
    List<Call> writes = puts(follower, busy, 300, "");
    cluster.settle();
    assertThat(writes).anyMatch(Call::isAnswered);

    Call renewed = follower.await(busy, renewal, 0);
    cluster.settle();
    leader.applies = true;

    assertThat(renewed.result().hasRenewLeases()).isTrue();
  }

  @Test
  void anOperationThatNeverFindsRoomDoesNotHoldUpThoseBehindIt() {
    Call tooLarge = leader.await(client, put(1, "large", "v".repeat(70_000)), 0);
    cluster.settle();

    assertThat(puts(leader, client, 20, "v")).allMatch(each -> each.result().hasPut());
    assertThat(tooLarge.isAnswered()).isFalse();
  }

  @Test
  void withoutAQuorumEachCallerWaitsAsLongAsItHasSaid() {
    cluster.nodes.forEach(node -> node.isUp = node == follower);
    cluster.until(() -> follower.leadership.lacksQuorum(cluster.monotonicNanos()));
    Connection connection = follower.connect();
    Call hasty = follower.await(connection, put(1, "k", "v"), 0);
    Call brief = follower.await(connection, put(2, "k", "v"), 3_000);
    Call write = follower.await(connection, put(3, "k", "v"), 9_000);
    Call read = follower.await(connection, get(4, "k"), 9_000);
    Operation.Builder stale = get(5, "k");
    stale.getGetBuilder().setConsistency(Consistency.STALE);
    Call staleRead = follower.await(connection, stale, 9_000);

    cluster.pass(2_990);
    assertThat(List.of(hasty, staleRead)).allMatch(Call::isAnswered);
    assertThat(List.of(brief, write, read)).noneMatch(Call::isAnswered);
    assertRefused(hasty, ErrorCode.NO_QUORUM);
    assertRefused(brief, ErrorCode.NO_QUORUM);
    cluster.nodes.forEach(node -> node.isUp = true);

    assertThat(List.of(write, read, staleRead)).noneMatch(each -> each.result().hasError());
    assertThat(version()).isOne();
  }

  @Test
  void theFirstLeaseOfANewClusterWaitsForAnIdThatDoesNotRepeat() throws IOException {
    OneNode node = new OneNode(SMALL, FeatureLevel.newest());
    List<Result> results = new ArrayList<>();
    Operation.Builder grant = Operation.newBuilder();
    grant.getGrantLeaseBuilder().setTtlMillis(60_000);
    long startMicros = 1_000 * node.wallMillis();
    node.edge.call(client, Proof.NOTHING, results::add).runWaiting(grant.build(), 7_000_000_000L);

    node.pass(5_000);

    assertThat(results.getFirst().getGrantLease().getLease()).isGreaterThan(startMicros);
  }

  @Test
  void aCallWaitsForTheFirstLeaderOfANewCluster() throws IOException {
    OneNode node = new OneNode(SMALL);
    List<Result> results = new ArrayList<>();
    node.edge
        .call(client, Proof.NOTHING, results::add)
        .runWaiting(put(1, "k", "v").build(), 7_000_000_000L);

    node.pass(5_000);

    assertThat(results).singleElement().matches(Result::hasPut);
  }

  @Test
  void aStandingQueueRefusesNoCallerThatWaitsAndKeepsItsOrder() {
    ThreeNodes roomy = new ThreeNodes(FeatureLevel.newest());
    Node slow = roomy.leader();
    slow.applies = false;
    List<Call> calls = puts(slow, slow.connect(), 600, "v");

    roomy.pass(3_000);
    assertThat(slow.edge.figures().operations().used()).isEqualTo(600);
    slow.applies = true;

    assertThat(calls.stream().map(each -> each.result().getPut().getRevision()))
        .isSorted()
        .doesNotContain(0L);
  }

  @Test
  void aNodeThatStopsSendsThoseWhoWaitElsewhere() {
    fillLeader();
    List<Call> calls = puts(leader, client, 50, "v");

    leader.edge.stop();
    cluster.pass(10);

    assertThat(calls)
        .allMatch(Call::isAnswered)
        .allSatisfy(each -> assertRefused(each, ErrorCode.NODE_FAILED));
  }

  private void fillLeader() {
    leader.applies = false;
    for (int i = 0; i < IN_FLIGHT; i++) {
      leader.call(put(i, "other", "v"));
    }
    cluster.settle();
  }

  private List<Call> fillAnswers(Node node, Connection connection) {
    leader.call(put(1, "large", "v".repeat(40_000))).result();
    List<Call> unread =
        Stream.generate(() -> node.call(connection, Proof.NOTHING, get(1, "large")))
            .limit(2)
            .toList();
    cluster.until(() -> unread.stream().allMatch(Call::isAnswered));
    return unread;
  }

  /** Of a new lease. */
  private Operation.Builder renewal() {
    Operation.Builder grant = Operation.newBuilder();
    grant.getGrantLeaseBuilder().setTtlMillis(60_000);
    Operation.Builder renewal = Operation.newBuilder();
    renewal
        .getRenewLeasesBuilder()
        .addLeases(leader.call(grant).result().getGrantLease().getLease());
    return renewal;
  }

  private static List<Call> puts(Node node, Connection connection, int count, String value) {
    return Stream.generate(() -> node.await(connection, put(1, "k", value), 0))
        .limit(count)
        .toList();
  }

  /** How often the key was written. */
  private long version() {
    cluster.pass(1_100);
    return cluster.leader().call(get(1, "k")).result().getGet().getKv().getVersion();
  }

  private static void assertRefused(Call call, ErrorCode code) {
    assertThat(call.result().getError())
        .extracting(Error::getCode, Error::getOutcome)
        .containsExactly(code, Error.Outcome.REFUSED);
  }
}
