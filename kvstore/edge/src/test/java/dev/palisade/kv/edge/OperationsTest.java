package dev.palisade.kv.edge;

import static dev.palisade.kv.edge.TestClient.count;
import static dev.palisade.kv.edge.TestClient.get;
import static dev.palisade.kv.edge.TestClient.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Result;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** An operation ends once, and releases everything that it reserved. */
class OperationsTest {
  @Test
  void aPutWhoseDeadlinePassesIsUnknownAndIsNotAnsweredAgainWhenItIsApplied() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    client.send(put(1, "a", "1").setTimeoutMillis(50));
    node.replicaTurn();

    node.sleep(49);
    node.edge.tick();
    node.clientsTurn();
    assertThat(client.results).isEmpty();
    node.sleep(2);
    node.edge.tick();
    node.clientsTurn();
    Error late = client.results.getFirst().getError();
    assertThat(late.getCode()).isEqualTo(ErrorCode.DEADLINE);
    assertThat(late.getOutcome()).isEqualTo(Error.Outcome.UNKNOWN);

    node.settle();
    client.send(get(2, "a"));
    node.settle();
    assertThat(client.answeredIds()).containsExactly(1L, 2L);
    assertThat(client.results.getLast().getGet().getKv().getValue().toStringUtf8())
        .as("it was applied all the same")
        .isEqualTo("1");
    assertThat(node.edge.inFlight()).isZero();
  }

  @Test
  void lateOperationsEndInTheOrderInWhichTheyWereAdmitted() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    client.sendPuts(0, 500);
    node.sleep(10_001);

    node.edge.tick();
    node.clientsTurn();

    assertThat(client.answeredIds())
        .containsExactlyElementsOf(LongStream.range(0, 500).boxed().toList());
  }

  @Test
  void operationsBeyondTheBoundAreRefusedAndTheRoomIsReleased() throws Exception {
    OneNode node = OneNode.leading(OneNode.settings(8, 8));
    TestClient client = new TestClient(node);

    for (int round = 0; round < 3; round++) {
      client.results.clear();
      client.sendPuts(0, 10);
      node.settle();
      assertThat(client.results).filteredOn(Result::hasPut).hasSize(4);
      assertThat(client.results)
          .filteredOn(Result::hasError)
          .hasSize(6)
          .allMatch(result -> result.getError().getCode() == ErrorCode.OVERLOADED);
    }
    node.edge.stop();
    node.edge.close(); // Throws if not everything that was admitted was released.
    assertThat(node.edge.inFlight()).isZero();
  }

  @Test
  void aRangeIsReadInATurnOfTheReader() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    client.sendPuts(0, 3);
    node.settle();

    client.send(count(10));
    node.settle();

    assertThat(client.results.getLast().getRange().getCount()).isEqualTo(3);
    assertThat(client.results.getLast().getTerm()).isPositive();
  }

  @Test
  void aRangeStopsWhenItsDeadlinePasses() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    for (int batch = 0; batch < 3; batch++) {
      client.sendPuts(batch * 1_000, 1_000);
      node.settle();
    }
    client.results.clear();

    // It pauses every thousand keys or so, for longer than its caller waits.
    client.send(count(1_000).setTimeoutMillis(5));
    node.settle();

    assertThat(client.results)
        .singleElement()
        .satisfies(late -> assertThat(late.getError().getCode()).isEqualTo(ErrorCode.DEADLINE));
    assertThat(node.edge.inFlight()).isZero();
  }

  @Test
  void aNodeThatStopsRefusesWhatIsNewAndAnswersWhatItTook() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);

    client.send(put(1, "a", "1"));
    node.edge.stop();
    client.send(put(2, "a", "2"));
    node.settle();

    assertThat(client.results)
        .filteredOn(Result::hasPut)
        .extracting(Result::getId)
        .containsExactly(1L);
    assertThat(client.results)
        .filteredOn(Result::hasError)
        .singleElement()
        .satisfies(
            refused ->
                assertThat(refused.getError().getMessage())
                    .isEqualTo("this node is stopping; use another node"));
  }
}
