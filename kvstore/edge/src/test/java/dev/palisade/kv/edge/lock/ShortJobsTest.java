package dev.palisade.kv.edge.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TextClient;
import dev.palisade.proto.kv.AcquireResponse;
import dev.palisade.proto.kv.KeyRead;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/** The forms of calls that save a job a call or an entry, and when a node leaves them out. */
class ShortJobsTest {
  private static final String WRITE = "txn {success {put {key: 'a' value: '1'}} end_lease: %d}";

  private final OneNode node = OneNode.leadingAt(FeatureLevel.SAFE_DEFAULTS);
  private final TextClient client = new TextClient(node);

  ShortJobsTest() throws IOException {}

  private static long leaseOf(TextClient client) throws IOException {
    return client.run("grant_lease {ttl_millis: 60000}").getGrantLease().getLease();
  }

  private static boolean revokes(TextClient client, long lease) throws IOException {
    return client.run("revoke_lease {lease: %d}", lease).getRevokeLease().getExisted();
  }

  private static AcquireResponse acquire(TextClient client, String lock) throws IOException {
    return client
        .run("acquire {lock: '%s' lease: %d read_keys: ['a', 'b']}", lock, leaseOf(client))
        .getAcquire();
  }

  @Test
  void duringAnUpgradeTheAnswersSayAtOnceThatNoLeaseHasEnded() throws IOException {
    TextClient early = new TextClient(OneNode.leadingAt(FeatureLevel.SAFE_DEFAULTS - 1));
    long lease = leaseOf(early);

    assertThat(early.run(WRITE, lease).getTxn().getLeaseEnded()).isFalse();
    assertThat(early.run("revoke_lease {leases: %d}", lease).getRevokeLease().getEnded()).isZero();

    assertThat(early.run("get {key: 'a'}").getGet().hasKv()).isTrue();
    assertThat(revokes(early, lease)).isTrue();
  }

  @Test
  void aRepeatedCommitGetsItsFirstAnswer() throws IOException {
    long session = client.run("open_session {}").getOpenSession().getSession();
    long lease = leaseOf(client);
    String once = "once {session: " + session + " sequence: 1} " + WRITE;

    Result first = client.run(once, lease);

    assertThat(first.getTxn().getLeaseEnded()).isTrue();
    assertThat(client.run(once, lease).getTxn()).isEqualTo(first.getTxn());
    assertThat(revokes(client, lease)).isFalse();
  }

  @Test
  void onlyAnOutermostWriteEndsALease() throws IOException {
    for (String fields :
        new String[] {"success {txn {end_lease: 1}}", "read: LINEARIZABLE end_lease: 1"}) {
      assertThat(client.ask("txn {whole: true %s}", fields).getError().getMessage())
          .contains("cannot end a lease");
    }
  }

  @Test
  void aCallerGetsOnlyWhatItMayReadAndEndsOnlyItsOwnLeases() throws IOException {
    client.addPrincipal("ann", "rules {verbs: ['admin', 'lease']}");
    client.addPrincipal(
        "bob",
        "rules {verbs: 'lease'} rules {verbs: 'fence.grant' fences {}}"
            + " rules {verbs: 'write' keys {}} rules {verbs: 'read' keys {from: 'b' to: 'c'}}");
    TextClient ann = new TextClient(node, "ann");
    ann.run("change_access {enforce: true}");
    TextClient bob = new TextClient(node, "bob");
    long ofAnn = leaseOf(ann);

    assertThat(acquire(bob, "job").getReadsList()).map(KeyRead::getIndex).containsExactly(1);

    assertThat(bob.run(WRITE, ofAnn).getTxn().getLeaseEnded()).isFalse();
    Result both = bob.run("revoke_lease {leases: [%d, %d]}", leaseOf(bob), ofAnn);
    assertThat(both.getRevokeLease().getEnded()).isEqualTo(1);
    assertThat(revokes(ann, ofAnn)).isTrue();
  }

  @Test
  void aWaiterGetsNoValuesAndASlowDiskGivesNone() throws IOException {
    assertThat(acquire(client, "job").getReadsList()).hasSize(2);
    assertThat(acquire(client, "job").getReadsList()).isEmpty();

    node.holdGetsIn(new ArrayList<>());

    AcquireResponse held = acquire(client, "other");
    assertThat(held.getToken()).isPositive();
    assertThat(held.getReadsList()).isEmpty();
  }
}
