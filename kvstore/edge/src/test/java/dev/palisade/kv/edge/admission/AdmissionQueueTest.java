package dev.palisade.kv.edge.admission;

import static dev.palisade.kv.edge.TestClient.get;
import static dev.palisade.kv.edge.TestClient.keepAlive;
import static dev.palisade.kv.edge.TestClient.openSession;
import static dev.palisade.kv.edge.TestClient.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * More operations than the replica may have at a time: who waits, who goes first, who is refused.
 */
class AdmissionQueueTest {
  private static final int ROOM = (int) PipelineLimit.FIRST;

  private OneNode node;
  private TestClient greedy;

  @BeforeEach
  void aClientSendsFarMoreThanTheReplicaMayHave() throws Exception {
    node = OneNode.leading();
    greedy = new TestClient(node);
    for (int i = 0; i < 4; i++) {
      greedy.sendPuts(i * ROOM, ROOM);
    }
    assertThat(node.edge.figures().pipeline().used()).isEqualTo(ROOM);
    assertThat(node.edge.figures().waiting()).isEqualTo(3 * ROOM);
  }

  /** The replica and the applier do what they have, and the clients' turn lets the next ones in. */
  private void round() throws Exception {
    node.settle();
  }

  @Test
  void aShortBacklogIsServedInItsOrder() throws Exception {
    round();
    assertThat(greedy.results).allMatch(Result::hasPut).hasSize(4 * ROOM);
    assertThat(greedy.answeredIds()).isSorted();
  }

  @Test
  void whatWaitsForTooLongIsRefusedAndNeverApplied() throws Exception {
    passWithoutWork(2_001);

    List<Error> refused =
        greedy.results.stream().filter(Result::hasError).map(Result::getError).toList();
    assertThat(refused)
        .hasSize(3 * ROOM)
        .allMatch(error -> error.getCode() == ErrorCode.OVERLOADED)
        .allMatch(error -> error.getOutcome() == Error.Outcome.REFUSED)
        .allMatch(error -> error.getOverloaded().getRetryAfterMillis() >= RetryPause.LEAST_MILLIS);
    round();
    greedy.send(TestClient.count(1));
    round();
    assertThat(greedy.results.getLast().getRange().getCount()).isEqualTo(ROOM);
    assertThat(node.edge.inFlight()).isZero();
  }

  @Test
  void whatHasUsedUpHalfOfItsTimeIsRefusedSoThatItsCallerCanTryAgain() throws Exception {
    TestClient hasty = new TestClient(node);
    hasty.send(put(1, "hasty", "1").setTimeoutMillis(100));
    passWithoutWork(49);
    assertThat(hasty.results).isEmpty();
    passWithoutWork(2);
    assertThat(hasty.results)
        .singleElement()
        .matches(late -> late.getError().getCode() == ErrorCode.OVERLOADED);
  }

  @Test
  void aSingleCallOutlastsSlowCommitsBesideAFlood() throws Exception {
    TestClient modest = new TestClient(node);
    modest.send(put(1, "modest", "1").setTimeoutMillis(20_000));

    for (int second = 0; second < 9; second++) {
      passWithoutWork(1_000);
    }
    round();

    assertThat(modest.results).singleElement().matches(Result::hasPut);
  }

  @Test
  void anotherClientWaitsForItsTurnAndNotForTheBacklog() throws Exception {
    TestClient modest = new TestClient(node);
    modest.send(put(1, "modest", "1"));

    node.replicaTurn();
    node.finishWrites();
    node.clientsTurn(); // The first puts are answered, and the next ones begin.
    assertThat(greedy.results).hasSize(ROOM);
    node.replicaTurn();
    node.finishWrites();
    node.clientsTurn();
    assertThat(modest.results).singleElement().matches(Result::hasPut);
    assertThat(greedy.results).hasSizeLessThan(3 * ROOM);
  }

  @Test
  void readsAndRenewalsDoNotWaitForPuts() throws Exception {
    TestClient other = new TestClient(node);
    other.send(get(1, "k1"), keepAlive(2, 77));
    assertThat(node.edge.figures().waiting()).as("both began").isEqualTo(3 * ROOM);
    round();
    assertThat(other.results).hasSize(2);
  }

  @Test
  void aConnectionFullOfPutsCanStillRenew() throws Exception {
    round();
    greedy.send(openSession(1_000_000, 60_000));
    round();
    long session = greedy.results.getLast().getOpenSession().getSession();
    Operation.Builder large = put(0, "k", "v".repeat(100_000));
    for (int i = 0; i < 50; i++) {
      greedy.send(large.setId(2_000_000 + i));
    }
    greedy.results.clear();
    greedy.send(keepAlive(3_000_000, session));
    round();
    assertThat(greedy.results)
        .filteredOn(result -> result.getId() == 3_000_000)
        .singleElement()
        .matches(Result::hasKeepAlive);
  }

  @Test
  void aStandingQueueRefusesItsOldestAndAfterAQuarterOfItsTimeServesItsNewestFirst()
      throws Exception {
    round();
    greedy.results.clear();
    greedy.sendPuts(0, ROOM);
    greedy.send(
        put(ROOM, "a", "1").setTimeoutMillis(500), put(ROOM + 1, "b", "1").setTimeoutMillis(500));
    passWithoutWork(5);
    passWithoutWork(99);
    assertThat(greedy.results).as("a burst").isEmpty();
    passWithoutWork(1);
    assertThat(greedy.results)
        .singleElement()
        .matches(each -> each.getId() == ROOM && each.getError().getCode() == ErrorCode.OVERLOADED);

    passWithoutWork(21);
    greedy.sendPuts(100_000, 100);
    node.replicaTurn();
    node.finishWrites();
    node.clientsTurn();
    node.settle();
    List<Long> late =
        greedy.results.stream()
            .filter(Result::hasPut)
            .map(Result::getId)
            .filter(id -> id >= ROOM)
            .toList();
    assertThat(late).startsWith(100_000L, 100_001L).endsWith(100_099L, ROOM + 1L);
  }

  @Test
  void theStreamsOfAConnectionWithALongStandingQueueAreNotReadUntilItIsShortAgain()
      throws Exception {
    TestClient flooding = new TestClient(node);
    Operation.Builder[] puts = new Operation.Builder[ConnectionQueue.MOST_STANDING + 10];
    Arrays.setAll(puts, id -> put(id, "k", "v").setTimeoutMillis(500));
    flooding.send(puts);
    assertThat(flooding.requested).as("a burst").isEqualTo(1);
    passWithoutWork(5);
    passWithoutWork(100);

    TestClient sibling = new TestClient(node);
    node.edge
        .open(flooding, Proof.NOTHING, sibling)
        .take(OperationBatch.getDefaultInstance()); // No answer will wake this stream.
    flooding.send(put(1_000, "k", "v"));
    assertThat(flooding.requested).isZero();
    int requested = sibling.requested;

    round();
    assertThat(flooding.requested).isEqualTo(1);
    assertThat(sibling.requested).isEqualTo(requested + 1);

    greedy.sendPuts(0, 4 * ROOM);
    flooding.send(puts);
    assertThat(flooding.requested).as("the flood continues").isZero();
    round();
    node.sleep(1_000);
    greedy.sendPuts(0, 4 * ROOM);
    flooding.send(puts);
    assertThat(flooding.requested).as("a new burst").isEqualTo(1);
  }

  private void passWithoutWork(long millis) {
    node.sleep(millis);
    node.edge.tick();
    node.clientsTurn();
  }
}
