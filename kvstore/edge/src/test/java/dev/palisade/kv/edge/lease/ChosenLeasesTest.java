package dev.palisade.kv.edge.lease;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.TextClient;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.InvalidReason;
import dev.palisade.proto.kv.ListLeasesResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Leases whose ids their clients choose. */
class ChosenLeasesTest {
  private final OneNode node = OneNode.leadingAt(FeatureLevel.BASELINE);
  private final TextClient client = new TextClient(node);

  ChosenLeasesTest() throws IOException {}

  @Test
  void leasesEndWithTheirKeysWhateverTheirIds() throws IOException {
    for (long id : new long[] {Long.MAX_VALUE, -1, Long.MIN_VALUE, 1, 0}) {
      client.run("txn {success {put {key: 'k%d' lease: %d}}}", id, grant(id, 500));
    }
    node.pass(400);
    assertThat(node.ownership().leaseCount()).isEqualTo(5);

    node.pass(300);

    assertThat(node.ownership().leaseCount()).isZero();
    assertThat(client.ask(TestClient.count(0)).getRange().getCount()).isZero();
  }

  @Test
  void aTakenIdIsRefusedToClientsAndSkippedByTheStore() throws IOException {
    long first = grant(0, 60_000);
    long taken = grant(first + 1, 60_000);

    long spare = grant(0, 60_000);

    assertThat(spare).isEqualTo(taken + 1);
    assertThat(client.ask("grant_lease {ttl_millis: 1 lease: %d}", taken).getError().getReason())
        .isEqualTo(InvalidReason.LEASE_EXISTS);
  }

  @Test
  void theLongestLeaseNeitherEndsNorDelaysOthers() throws IOException {
    long longest = grant(0, Limits.LONGEST_LEASE_MILLIS);
    long brief = grant(0, 100);

    node.pass(300);

    assertThat(
            client
                .run("renew_leases {leases: [%d, %d, %d] with_ttl: true}", longest, brief, longest)
                .getRenewLeases()
                .getTtlMillisList())
        .containsExactly(Limits.LONGEST_LEASE_MILLIS, 0L, Limits.LONGEST_LEASE_MILLIS);
    assertThat(
            client
                .ask("grant_lease {ttl_millis: %d}", Limits.LONGEST_LEASE_MILLIS + 1)
                .getError()
                .getCode())
        .isEqualTo(ErrorCode.INVALID);
  }

  @Test
  void pagesOfTheListReachNegativeIds() throws IOException {
    for (long id : new long[] {-1, 7, Long.MIN_VALUE}) {
      grant(id, 60_000);
    }
    List<Long> listed = new ArrayList<>(List.of(0L));

    for (boolean more = true; more; ) {
      ListLeasesResponse page =
          client.run("list_leases {after_lease: %d limit: 1}", listed.getLast()).getListLeases();
      listed.add(page.getLeases(0).getLease());
      more = page.getMore();
    }

    assertThat(listed).containsExactly(0L, 7L, Long.MIN_VALUE, -1L);
  }

  @Test
  void theKeysOfALeaseAreShownOnlyToThoseWhoMayReadThemAll() throws IOException {
    grant(-1, 60_000);
    client.run("put {key: 'payroll' lease: -1}");
    client.run("put {key: 'a' lease: -1}");
    client.addPrincipal("ann", "rules {verbs: 'admin'}");
    client.addPrincipal("bob", "rules {verbs: ['read', 'lease'] keys {from: 'a' to: 'b'}}");
    TextClient ann = new TextClient(node, "ann");
    ann.run("change_access {enforce: true}");

    Result shown = ann.run("lease_time_to_live {lease: -1 with_keys: true}");
    Result refused =
        new TextClient(node, "bob").ask("lease_time_to_live {lease: -1 with_keys: true}");

    assertThat(shown.getLeaseTimeToLive().getKeysList())
        .extracting(ByteString::toStringUtf8)
        .containsExactly("a", "payroll");
    assertThat(refused.getError().getCode()).isEqualTo(ErrorCode.NOT_ALLOWED);
    assertThat(refused).asString().doesNotContain("payroll");
  }

  private long grant(long id, long ttlMillis) throws IOException {
    return client
        .run("grant_lease {lease: %d ttl_millis: %d}", id, ttlMillis)
        .getGrantLease()
        .getLease();
  }
}
