package dev.palisade.kv.edge.session;

import static dev.palisade.kv.edge.TestClient.keepAlive;
import static dev.palisade.kv.edge.TestClient.openSession;
import static dev.palisade.kv.edge.TestClient.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.state.session.SessionView;
import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The leader frees the answers that idle clients keep. */
class KeptAnswersTest {
  /** Opens a session that keeps so many answers. */
  private static long burst(OneNode node, int answers) throws IOException {
    TestClient client = new TestClient(node);
    client.send(openSession(1, 600_000));
    node.settle();
    long session = client.results.getFirst().getOpenSession().getSession();
    for (int sequence = 1; sequence <= answers; sequence++) {
      send(client, session, sequence);
      if (sequence % 100 == 0 || sequence == answers) {
        node.settle();
      }
    }
    assertThat(client.results).hasSize(answers + 1).noneMatch(result -> result.hasError());
    return session;
  }

  private static void send(TestClient client, long session, long sequence) {
    client.send(
        put(sequence + 1, "k", "v")
            .setOnce(Once.newBuilder().setSession(session).setSequence(sequence)));
  }

  @Test
  void aKeepAliveDropsTheAnswersThatItAcknowledges() throws IOException {
    OneNode node = OneNode.leadingAt(FeatureLevel.BASELINE);
    long session = burst(node, 10);
    Operation.Builder acknowledging = keepAlive(1, session);
    acknowledging.getKeepAliveBuilder().setAcknowledgedBelow(8);

    new TestClient(node).send(acknowledging);
    node.pass(50);

    assertThat(node.sessions()).extracting(SessionView::answers).containsExactly(3);
  }

  @Test
  void idleSessionsEndOnlyUntilTheyKeepAQuarterAndBusyOnesNever() throws IOException {
    OneNode node = OneNode.leadingAt(FeatureLevel.BASELINE);
    long small = burst(node, 1);
    long medium = burst(node, 3_000);
    long large = burst(node, 3_100);
    node.pass(3_000);
    assertThat(node.sessions()).as("below a quarter of 24,576").hasSize(3);

    long busy = burst(node, 4_000);
    long last = burst(node, 100);
    TestClient client = new TestClient(node);
    for (int i = 1; i <= 10; i++) {
      send(client, busy, 4_000 + i);
      node.pass(300);
    }

    assertThat(node.sessions())
        .extracting(SessionView::id)
        .containsExactly(small, medium, last, busy)
        .doesNotContain(large);
  }

  @Test
  void aFewLargeAnswersEndAnIdleSessionToo() throws IOException {
    OneNode node = OneNode.leadingAt(FeatureLevel.BASELINE);
    long oldest = keepLargeAnswers(node);
    long second = keepLargeAnswers(node);
    node.pass(3_000);
    assertThat(node.sessions()).as("below a quarter of 64 MiB").hasSize(2);

    long third = keepLargeAnswers(node);
    node.pass(3_000);

    assertThat(node.sessions())
        .extracting(SessionView::id)
        .containsExactly(second, third)
        .doesNotContain(oldest);
  }

  /** Opens a session that keeps six answers of 1 MB. */
  private static long keepLargeAnswers(OneNode node) throws IOException {
    long session = burst(node, 0);
    TestClient client = new TestClient(node);
    String value = "v".repeat(1_000_000);
    client.send(put(100, "large", value));
    node.settle();
    for (int sequence = 1; sequence <= 6; sequence++) {
      Operation.Builder replacing = put(sequence, "large", value);
      replacing.getPutBuilder().setReturnPrevious(true);
      replacing.setOnce(Once.newBuilder().setSession(session).setSequence(sequence));
      TestClient fresh = new TestClient(node);
      fresh.send(replacing);
      node.pass(10);
      assertThat(fresh.results).singleElement().matches(result -> result.hasPut());
    }
    return session;
  }
}
