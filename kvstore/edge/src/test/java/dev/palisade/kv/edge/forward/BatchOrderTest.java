package dev.palisade.kv.edge.forward;

import static dev.palisade.kv.edge.TestClient.get;
import static dev.palisade.kv.edge.TestClient.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.forward.ThreeNodes.Node;
import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.FeatureLevel;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The mutations of a batch take effect in their order, whatever happens on their way. */
class BatchOrderTest {
  private final ThreeNodes cluster = new ThreeNodes(FeatureLevel.BASELINE);
  private final Node leader = cluster.leader();
  private final Node follower = cluster.followers().getFirst();

  @AfterEach
  void allRoomIsFreeAgain() {
    cluster.until(
        () -> cluster.nodes.stream().allMatch(node -> !node.isUp || node.edge.inFlight() == 0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLateQueueKeepsTheOrderOfABatch(boolean isForwarded) {
    TestClient client = clientOf(isForwarded ? follower : leader);
    leader.applies = false;
    client.send(puts(300, 1));
    cluster.pass(1_100);
    assertThat(leader.edge.figures().waiting()).isGreaterThan(1);
    leader.applies = true;

    assertAppliedInOrder(client, 300);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReleaseDoesNotOvertakeTheWritesThatItsTokenGuards(boolean isForwarded) {
    GrantRequest.Builder grant = GrantRequest.newBuilder().setFence("job");
    long token = leader.call(Operation.newBuilder().setGrant(grant)).result().getGrant().getToken();
    Guard guard = Guard.newBuilder().setFence("job").setToken(token).build();
    Operation.Builder[] batch = puts(301, 1);
    for (Operation.Builder each : batch) {
      each.getPutBuilder().addGuards(guard);
    }
    batch[300].getReleaseBuilder().setGuard(guard);
    TestClient client = clientOf(isForwarded ? follower : leader);
    client.send(batch);

    assertThat(results(client, 301).stream().filter(Result::hasError).count()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWriteWithALongAnswerKeepsItsPlace(boolean isForwarded) {
    TestClient client = clientOf(isForwarded ? follower : leader);
    client.send(put(0, "k", "v".repeat(10_000)), swap(1), put(2, "k", "last"));

    assertAppliedInOrder(client, 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCompactionKeepsItsPlace(boolean isForwarded) {
    Operation.Builder[] batch = puts(5, 1);
    batch[2].getCompactBuilder().setKeep(1);
    TestClient client = clientOf(isForwarded ? follower : leader);
    client.send(batch);

    List<Result> results = results(client, 5);
    assertThat(results.get(2).getCompact().getCompactedRevision())
        .isEqualTo(results.get(1).getPut().getRevision());
  }

  @Test
  void aBatchOfSeveralFramesOutlivesTheLossOfTheFirst() {
    cluster.copies = _ -> cluster.frames.size() == 1 ? 0 : 1;
    TestClient client = clientOf(follower);
    client.send(puts(60, 10_000));

    assertAppliedInOrder(client, 60);
    assertThat(cluster.frames.getFirst().getCallsCount()).isBetween(2, 59);
  }

  @Test
  void aDeposedLeaderPassesOnWhatItHadProposedBeforeWhatStillWaited() {
    leader.sends = _ -> false;
    TestClient client = clientOf(leader);
    client.send(puts(300, 1));
    cluster.until(
        () -> cluster.nodes.stream().anyMatch(node -> node != leader && node.leadership.isHere()));
    leader.sends = _ -> true;

    assertAppliedInOrder(client, 300);
  }

  @Test
  void aWriteIsNotRepeatedAfterALaterOneWasApplied() {
    cluster.copies = frame -> frame.getAnswersCount() > 0 && cluster.frames.size() == 2 ? 0 : 1;
    Operation.Builder[] batch = puts(2, 1);
    // Only the leader refuses this before the upgrade, and its answer is lost.
    batch[0]
        .getProtectBuilder()
        .setPrefix(ByteString.copyFromUtf8("p/"))
        .setFence("f")
        .setReplace(true);
    TestClient client = clientOf(follower);
    client.send(batch);

    assertThat(results(client, 2).getLast().hasPut()).isTrue();
    assertRefused(results(client, 2).getFirst(), ErrorCode.OVERLOADED);
    assertThat(follower.edge.figures().forwardedCalls()).isEqualTo(2);
  }

  @Test
  void nothingFollowsAWriteThatMayStillArrive() {
    cluster.copies = _ -> cluster.frames.size() == 1 ? 0 : 1;
    TestClient client = clientOf(follower);
    client.send(swap(0).setTimeoutMillis(50), put(1, "k", "last"));

    List<Result> results = results(client, 2);
    assertThat(results.getFirst().getError().getOutcome()).isEqualTo(Error.Outcome.UNKNOWN);
    assertRefused(results.getLast(), ErrorCode.OVERLOADED);
  }

  @Test
  void aWriteThatWaitsKeepsItsDeadlineAndAReadDoesNotWait() {
    follower.forwards = false;
    TestClient client = clientOf(follower);
    client.send(swap(0), put(1, "k", "v").setTimeoutMillis(50), get(2, "k"));
    cluster.pass(100);
    assertThat(client.answeredIds()).containsExactly(2L, 1L);
    follower.forwards = true;

    assertRefused(results(client, 3).get(1), ErrorCode.DEADLINE);
    assertThat(follower.edge.figures().forwardedCalls()).isOne();
  }

  @Test
  void plainPutsAndAClientThatNeedsNoOrderDoNotWait() {
    TestClient client = clientOf(follower);
    client.send(puts(100, 1));
    assertAppliedInOrder(client, 100);
    client.needsOrder = false;
    client.send(swap(100), swap(101), swap(102));
    results(client, 103);

    assertThat(cluster.frames).extracting(ForwardFrame::getCallsCount).containsExactly(100, 3);
  }

  @Test
  void aLaterBatchDoesNotMakeAnEarlierOneRedirect() {
    cluster.copies = _ -> cluster.frames.size() == 1 ? 0 : 1;
    TestClient client = clientOf(follower);
    client.send(put(0, "k", "v"));
    client.stream.take(OperationBatch.newBuilder().setRedirect(true).build());

    assertAppliedInOrder(client, 1);
  }

  private TestClient clientOf(Node node) {
    return new TestClient(node.edge, cluster.monotonicNanos());
  }

  private static Operation.Builder[] puts(int count, int valueBytes) {
    return IntStream.range(0, count)
        .mapToObj(id -> put(id, "k", "v".repeat(valueBytes)))
        .toArray(Operation.Builder[]::new);
  }

  private static Operation.Builder swap(long id) {
    Operation.Builder swap = put(id, "k", "swapped");
    swap.getPutBuilder().setReturnPrevious(true);
    return swap;
  }

  private List<Result> results(TestClient client, int count) {
    cluster.until(() -> client.results.size() == count);
    return client.results.stream().sorted(Comparator.comparingLong(Result::getId)).toList();
  }

  private void assertAppliedInOrder(TestClient client, int count) {
    assertThat(results(client, count))
        .extracting(result -> result.getPut().getRevision())
        .doesNotContain(0L)
        .isSorted();
  }

  private static void assertRefused(Result result, ErrorCode code) {
    assertThat(result.getError().getCode()).isEqualTo(code);
    assertThat(result.getError().getOutcome()).isEqualTo(Error.Outcome.REFUSED);
  }
}
