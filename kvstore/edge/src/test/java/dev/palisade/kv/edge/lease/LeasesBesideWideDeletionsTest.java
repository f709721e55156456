package dev.palisade.kv.edge.lease;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.state.Progress;
import dev.palisade.kv.state.session.SessionView;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** In each test, the deletion of 12,000 keys is committed, and not applied yet. */
class LeasesBesideWideDeletionsTest {
  private static final long DELETION = 1;

  private final OneNode node = OneNode.leadingAt(FeatureLevel.BASELINE);
  private final TestClient client = new TestClient(node);

  LeasesBesideWideDeletionsTest() throws IOException {
    for (int first = 0; first < 12_000; first += 200) {
      client.sendPuts(first, 200);
      node.settle();
    }
    send(0, "grant_lease {lease: 7 ttl_millis: 5000}");
    send(0, "grant_lease {lease: 8 ttl_millis: 5000}");
    send(0, "open_session {ttl_millis: 5000}");
    send(0, "open_session {ttl_millis: 5000}");
    node.pass(1_200);
    client.results.clear();
    send(DELETION, "delete {key: 'k' range_end: 'l'}");
  }

  @Test
  void aRenewalOvertakesItButNotARevokeOfItsLease() throws IOException {
    send(2, "revoke_lease {lease: 8}");
    send(3, "renew_leases {leases: 8}");
    send(4, "renew_leases {leases: 7}");
    node.settle();

    assertThat(client.answeredIds()).containsExactly(4L, DELETION, 2L, 3L);
    assertThat(client.results.getFirst().getRenewLeases().getEndedList()).isEmpty();
    assertThat(client.results.get(1).getDelete().getDeleted()).isEqualTo(12_000);
    assertThat(client.results.getLast().getRenewLeases().getEndedList()).containsExactly(8L);
  }

  @Test
  void aLeaseThatIsGrantedBehindItIsNotReportedAsEnded() throws IOException {
    send(2, "grant_lease {lease: 9 ttl_millis: 5000}");
    send(3, "renew_leases {leases: 9}");
    node.settle();

    assertThat(client.answeredIds()).containsExactly(DELETION, 2L, 3L);
    assertThat(client.results.getLast().getRenewLeases().getEndedList()).isEmpty();
  }

  @Test
  void anObserverThatOvertakesItSeesTheStateBeforeIt() throws IOException {
    Progress before = node.progress();
    List<Progress> seen = new ArrayList<>();
    node.observe(
        new ObserverRead(
            node.monotonicNanos() + 1, () -> seen.add(node.progress()), () -> {}, true));
    node.settle();

    assertThat(seen).usingRecursiveFieldByFieldElementComparator().containsExactly(before);
    assertThat(node.progress().revision()).isEqualTo(before.revision() + 1);
  }

  @Test
  void itsTimeCountsOnlyForClientsThatAreSilent() throws IOException {
    long session = node.sessions().getFirst().id();
    send(2, "keep_alive {session: %d} timeout_millis: 60000".formatted(session));
    long began = node.monotonicNanos();
    node.applySlowly(150);
    assertThat(node.monotonicNanos() - began).isGreaterThan(7_000_000_000L);

    send(3, "renew_leases {leases: 7}");
    node.pass(10);
    assertThat(node.ownership().lease(7)).isNotNull();
    assertThat(node.ownership().lease(8)).isNull();
    assertThat(node.sessions()).extracting(SessionView::id).containsExactly(session);
    node.pass(6_100);
    assertThat(node.ownership().leaseCount()).isZero();
    assertThat(node.sessions()).isEmpty();
  }

  private void send(long id, String operation) throws IOException {
    client.send(TextFormat.parse(operation, Operation.class).toBuilder().setId(id));
    node.commitButDoNotApply();
  }
}
