package dev.palisade.kv.edge.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TextClient;
import dev.palisade.proto.kv.AcquireResponse;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Requests that grant a lease and take a lock at once. */
class SpareIdsTest {
  private static final String BOTH = "acquire {lock: '%s' lease: %d grant_ttl_millis: 500 %s}";

  private final OneNode node = OneNode.leadingAt(FeatureLevel.BASELINE);
  private final TextClient client = new TextClient(node);

  SpareIdsTest() throws IOException {}

  private static AcquireResponse takeFirst(TextClient client) throws IOException {
    long lease = client.run("grant_lease {ttl_millis: 60000}").getGrantLease().getLease();
    return client
        .run("acquire {lock: 'first' lease: %d wants_spare_lease: true}", lease)
        .getAcquire();
  }

  private ErrorCode refusalOf(String lock, long lease, String more) throws IOException {
    return client.ask(BOTH, lock, lease, more).getError().getCode();
  }

  @Test
  void oneEntryGrantsALeaseThatEndsInTimeWithItsLock() throws IOException {
    long spare = takeFirst(client).getSpareLease();
    node.pass(1_000);

    AcquireResponse held = client.run(BOTH, "job", spare, "").getAcquire();

    assertThat(held.getToken()).isPositive();
    assertThat(held.getGranted().getLease()).isEqualTo(spare);
    assertThat(held.getSpareLease()).isGreaterThan(spare);
    node.pass(400);
    assertThat(node.ownership().place("job", held.getTicket())).isNotNull();
    node.pass(300);
    assertThat(node.ownership().place("job", held.getTicket())).isNull();
  }

  @Test
  void aRevokeThatOvertakesTheRequestBarsItButNoLaterSpare() throws IOException {
    long overtaken = takeFirst(client).getSpareLease();
    long later = takeFirst(client).getSpareLease();

    client.run("revoke_lease {lease: %d}", overtaken);
    client.run("revoke_lease {lease: %d}", Long.MAX_VALUE);

    assertThat(refusalOf("job", overtaken, "")).isEqualTo(ErrorCode.LEASE_ENDED);
    assertThat(client.run(BOTH, "job", later, "").getAcquire().getToken()).isPositive();
  }

  @Test
  void aRefusalGrantsNoLeaseAndLeavesTheIdUsable() throws IOException {
    long spare = takeFirst(client).getSpareLease();

    assertThat(refusalOf("first", spare, "only_if_free: true")).isEqualTo(ErrorCode.FENCED);

    assertThat(node.ownership().leaseCount()).isOne();
    assertThat(client.run(BOTH, "job", spare, "").getAcquire().getToken()).isPositive();
  }

  @Test
  void anIdThatIsInUseOrWasNeverPickedIsRefused() throws IOException {
    long spare = takeFirst(client).getSpareLease();
    long newest = client.run(BOTH, "job", spare, "").getAcquire().getSpareLease();

    for (long id : new long[] {spare, newest + 1, 0, -1}) {
      assertThat(refusalOf("other", id, "")).isEqualTo(ErrorCode.LEASE_ENDED);
    }
  }
}
