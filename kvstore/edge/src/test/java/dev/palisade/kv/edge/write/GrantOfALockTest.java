package dev.palisade.kv.edge.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TextClient;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.FencedDetail;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A grant meets the lock of its name. */
class GrantOfALockTest {
  private final OneNode node = OneNode.leadingAt(FeatureLevel.SAFE_DEFAULTS);
  private TextClient client = new TextClient(node);

  GrantOfALockTest() throws IOException {}

  @ParameterizedTest
  @ValueSource(
      strings = {
        "grant {fence: 'job'}",
        "grant {fence: 'job' parent {fence: 'boss' token: PARENT}}",
        "txn {whole: true success {put {key: 'a'}} success {take_fence {fence: 'job'}}}"
      })
  void aPlainGrantTakesNoLockFromItsHolder(String grant) throws IOException {
    long parent = client.run("grant {fence: 'boss'}").getGrant().getToken();
    long token = acquire();

    FencedDetail refusal = client.ask(grant.replace("PARENT", "" + parent)).getError().getFenced();

    assertThat(refusal.getReason()).isEqualTo(FencedDetail.Reason.HELD);
    assertThat(refusal.getState().getHolder()).isEqualTo("worker");
    assertThat(isLive(token)).isTrue();
    assertThat(client.run("get {key: 'a'}").getGet().hasKv()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {FeatureLevel.SAFE_DEFAULTS - 1, FeatureLevel.SAFE_DEFAULTS})
  void aForcedGrantDoesAndTheNextPlainOneReplacesIt(int level) throws IOException {
    client = new TextClient(OneNode.leadingAt(level));
    long held = acquire();

    long forced = client.run("grant {fence: 'job' force: true}").getGrant().getToken();
    assertThat(isLive(held)).isFalse();
    assertThat(isLive(forced)).isTrue();

    assertThat(acquire()).as("the token of a waiter").isZero();
    client.run("grant {fence: 'job'}");
    assertThat(isLive(forced)).isFalse();
  }

  @Test
  void forceNeedsTheRightToReleaseAndContradictsOnlyIfFree() throws IOException {
    assertThat(
            client
                .ask("grant {fence: 'job' force: true only_if_free: true}")
                .getError()
                .getMessage())
        .contains("give one of them");
    client.addPrincipal("ann", "rules {verbs: 'admin'}");
    client.addPrincipal("bob", "rules {verbs: 'fence.grant' fences {}}");
    new TextClient(node, "ann").run("change_access {enforce: true}");
    TextClient bob = new TextClient(node, "bob");

    bob.run("grant {fence: 'job'}");
    assertThat(bob.ask("grant {fence: 'job' force: true}").getError().getCode())
        .isEqualTo(ErrorCode.NOT_ALLOWED);
  }

  private long acquire() throws IOException {
    long lease = client.run("grant_lease {ttl_millis: 60000}").getGrantLease().getLease();
    return client
        .run("acquire {lock: 'job' lease: %d holder: 'worker'}", lease)
        .getAcquire()
        .getToken();
  }

  private boolean isLive(long token) throws IOException {
    return client.run("check {fence: 'job' token: %d}", token).getCheck().getLive();
  }
}
