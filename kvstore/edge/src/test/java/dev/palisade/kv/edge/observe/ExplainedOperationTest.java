package dev.palisade.kv.edge.observe;

import static dev.palisade.kv.edge.TestClient.get;
import static dev.palisade.kv.edge.TestClient.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Stage;
import dev.palisade.proto.kv.StageTime;
import org.junit.jupiter.api.Test;

/** An operation can ask where its time goes. */
class ExplainedOperationTest {
  @Test
  void aPutNamesTheStageThatTookLong() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);

    client.send(explained(put(1, "a", "1")));
    node.replicaTurn();
    node.sleep(300); // The disk is slow.
    node.settle();

    assertThat(client.results.getFirst().getStagesList())
        .extracting(StageTime::getStage)
        .containsExactly(
            Stage.ARRIVED,
            Stage.ADMITTED,
            Stage.PROPOSED,
            Stage.APPENDED,
            Stage.DURABLE_HERE,
            Stage.DURABLE_AT_MAJORITY,
            Stage.APPLIED,
            Stage.ANSWERED);
    assertThat(client.results.getFirst().getStagesList())
        .extracting(StageTime::getAfterNanos)
        .startsWith(0L, 0L, 0L, 300_000_000L);
  }

  @Test
  void aReadWaitsForTheConfirmationOfItsLeader() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);

    client.send(explained(get(1, "a")));
    node.settle();

    assertThat(client.results.getFirst().getStagesList())
        .extracting(StageTime::getStage)
        .containsExactly(
            Stage.ARRIVED,
            Stage.ADMITTED,
            Stage.LEADERSHIP_CONFIRMED,
            Stage.APPLIED,
            Stage.ANSWERED);
  }

  @Test
  void theDurationsOfTheLastStagesAreCounted() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);

    client.send(put(1, "a", "1"), get(2, "a"));
    node.settle();

    assertThat(node.edge.counts().untilRead().count()).as("reads").isEqualTo(1);
    assertThat(node.edge.counts().untilAnswered().count()).as("answers").isEqualTo(2);
  }

  @Test
  void anExplanationLeavesNoTraceInTheState() throws Exception {
    assertThat(hashAfter(explained(put(1, "a", "1")))).isEqualTo(hashAfter(put(1, "a", "1")));
  }

  @Test
  void aTracedCallLeavesTheSameState() throws Exception {
    String span = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    assertThat(hashAfter(put(1, "a", "1").setTraceParent(span)))
        .isEqualTo(hashAfter(put(1, "a", "1")));
  }

  private static byte[] hashAfter(Operation.Builder operation) throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    client.send(operation);
    node.settle();
    assertThat(client.results.getFirst().getStagesCount() > 0).isEqualTo(operation.getExplain());
    assertThat(node.ended).as("traced calls").hasSize(operation.getTraceParent().isEmpty() ? 0 : 1);
    return node.stateHash();
  }

  private static Operation.Builder explained(Operation.Builder operation) {
    return operation.setExplain(true);
  }
}
