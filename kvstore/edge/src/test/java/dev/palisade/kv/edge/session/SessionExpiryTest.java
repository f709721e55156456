package dev.palisade.kv.edge.session;

import static dev.palisade.kv.edge.TestClient.keepAlive;
import static dev.palisade.kv.edge.TestClient.openSession;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.state.session.SessionView;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Once;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader ends sessions whose clients are silent, and no others. */
class SessionExpiryTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void aSilentSessionIsEndedAndOneThatIsKeptAliveIsNot() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    client.send(openSession(1, 3_000), openSession(2, 3_000));
    node.settle();
    long kept = client.results.get(0).getOpenSession().getSession();
    long silent = client.results.get(1).getOpenSession().getSession();

    for (int second = 0; second < 10; second++) {
      client.results.clear();
      client.send(keepAlive(3, kept));
      node.pass(1_000);
      assertThat(client.results.getFirst().hasKeepAlive()).isTrue();
    }

    client.results.clear();
    client.send(keepAlive(4, silent));
    node.settle();
    assertThat(client.results.getFirst().getError().getCode()).isEqualTo(ErrorCode.SESSION_EXPIRED);
    assertThat(node.edge.silentSessions()).isEqualTo(1);
  }

  @Test
  void aSessionLivesWhileItsWriteWaits() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    client.send(openSession(1, 3_000));
    node.pass(1_100);
    Once.Builder once =
        Once.newBuilder().setSession(node.sessions().getFirst().id()).setSequence(1);
    client.send(TestClient.put(2, "k", "v").setOnce(once).setTimeoutMillis(20_000));

    node.sleep(10_000);
    node.pass(2_000);

    assertThat(node.sessions()).hasSize(1);
  }

  @Test
  void inAnotherTermEverySessionHasItsFullTimeAgain() {
    SessionExpiry sessions = new SessionExpiry();
    List<SessionView> all = List.of(new SessionView(7, 5_000, 7, 0, 0, ""));

    assertThat(sessions.silent(all, 1, 0)).isEmpty();
    assertThat(sessions.silent(all, 2, 6 * SECOND)).isEmpty();
    assertThat(sessions.silent(all, 2, 11 * SECOND)).isEmpty();
    assertThat(sessions.silent(all, 2, 11 * SECOND + 1)).containsExactly(7L);
  }

  @Test
  void aSessionThatWasClosedIsForgotten() {
    SessionExpiry sessions = new SessionExpiry();
    SessionView session = new SessionView(7, 5_000, 7, 0, 0, "");

    assertThat(sessions.silent(List.of(session), 1, 0)).isEmpty();
    assertThat(sessions.silent(List.of(), 1, SECOND)).isEmpty();
    assertThat(sessions.silent(List.of(session), 1, 6 * SECOND)).isEmpty();
  }
}
