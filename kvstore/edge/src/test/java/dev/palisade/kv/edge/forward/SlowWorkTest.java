package dev.palisade.kv.edge.forward;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.forward.ThreeNodes.Call;
import dev.palisade.kv.edge.forward.ThreeNodes.Node;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Leases and compactions of a follower's clients, while the log or the leader's applier is slow.
 */
class SlowWorkTest {
  private static final String RENEWAL = "renew_leases {leases: 7}";

  private final ThreeNodes cluster = new ThreeNodes(FeatureLevel.newest());
  private final Node leader = cluster.leader();
  private final Node follower = cluster.followers().getFirst();

  @Test
  void lateRenewalsWaitNeitherForSlowSyncsNorForReleases() throws IOException {
    letSync(false);
    Call grant = call("grant_lease {lease: 7 ttl_millis: 2000}");
    cluster.pass(300);
    letSync(true);
    grant.result();
    cluster.pass(1_500);
    letSync(false);
    for (int i = 0; i < 1_000; i++) {
      call("revoke_lease {lease: 8}");
    }
    cluster.settle();
    assertThat(leader.edge.figures().waiting()).isPositive();

    Call renewal = call(RENEWAL);
    cluster.pass(20);

    assertThat(renewal.isAnswered()).isTrue();
    assertThat(renewal.result().hasRenewLeases()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"20000, 9000", "100, 1500"})
  void aRenewalThatWaitsOrTimesOutKeepsItsLeaseAndNoOther(int timeoutMillis, int stallMillis)
      throws IOException {
    call("grant_lease {lease: 7 ttl_millis: 2000}").result();
    call("grant_lease {lease: 8 ttl_millis: 2000}").result();
    cluster.pass(900);
    leader.applies = false;
    call(RENEWAL + " timeout_millis: " + timeoutMillis);
    cluster.pass(stallMillis);
    leader.applies = true;
    cluster.pass(20);

    assertThat(leader.state().ownership().lease(7)).isNotNull();
    assertThat(leader.state().ownership().lease(8)).isNull();
    cluster.pass(2_000);
    assertThat(leader.state().ownership().lease(7)).isNull();
  }

  @Test
  void aRenewalOvertakesABacklogOfOrdinaryEntries() throws IOException {
    call("grant_lease {lease: 7 ttl_millis: 5000}").result();
    leader.applies = false;
    for (int i = 0; i < 15; i++) {
      follower.call(TestClient.put(0, "k", "v".repeat(100_000)));
    }
    cluster.pass(20);
    Call renewal = call(RENEWAL);
    cluster.pass(20);

    leader.replica.applier().runOnce();

    assertThat(renewal.result().hasRenewLeases()).isTrue();
    assertThat(leader.state().appliedIndex()).isLessThan(leader.replica.status().commitIndex());
  }

  @Test
  void aRenewalOvertakesWhatOnlyTheFollowersHaveSyncedButNotARevoke() throws IOException {
    call("grant_lease {lease: 7 ttl_millis: 5000}").result();
    call("grant_lease {lease: 8 ttl_millis: 5000}").result();
    leader.syncs = false;
    call("revoke_lease {lease: 8}").result();

    Call ofRevoked = call("renew_leases {leases: 8}");
    Call renewal = call(RENEWAL);
    cluster.pass(20);

    assertThat(renewal.isAnswered()).isTrue();
    leader.syncs = true;
    assertThat(ofRevoked.result().getRenewLeases().getEndedList()).containsExactly(8L);
  }

  @Test
  void anExpiryOvertakesTheCallsThatAreNotProposed() throws IOException {
    call("grant_lease {lease: 7 ttl_millis: 200}").result();
    call("put {key: 'holder' lease: 7}").result();
    letSync(false);
    Call last = call("put {key: 'k'}");
    for (int i = 1; i < 400; i++) {
      last = call("put {key: 'k'}");
    }
    cluster.pass(250);
    letSync(true);

    assertThat(last.result().getPut().getRevision()).isEqualTo(2 + 400 + 1);
  }

  @Test
  void theNextLeaderFinishesACompactionWhoseCallerHasLeft() throws IOException {
    beginCompaction().cancel();
    leader.isUp = false;

    cluster.until(() -> !follower.state().isSweeping());

    assertThat(follower.state().stateHash()).isEqualTo(follower.state().recomputeHash());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void aCompactionSucceedsOnceItIsSweptOrHalfOfItsTimeIsOver(boolean sweeps) throws IOException {
    Call compaction = beginCompaction();
    leader.applies = sweeps;

    assertThat(compaction.result().hasCompact()).isTrue();
    assertThat(follower.state().isSweeping()).isEqualTo(!sweeps);
  }

  private Call beginCompaction() throws IOException {
    for (int i = 0; i < 1_100; i++) {
      follower.call(TestClient.put(0, "k", "v")).result();
    }
    Call compaction = call("compact {keep: 1} timeout_millis: 1000");
    cluster.until(() -> follower.state().compactedRevision() > 0);
    assertThat(follower.state().compactedRevision()).isEqualTo(1_101);
    assertThat(follower.state().isSweeping()).isTrue();
    return compaction;
  }

  private void letSync(boolean syncs) {
    cluster.nodes.forEach(node -> node.syncs = syncs);
  }

  private Call call(String operation) throws IOException {
    return follower.call(TextFormat.parse(operation, Operation.class).toBuilder());
  }
}
