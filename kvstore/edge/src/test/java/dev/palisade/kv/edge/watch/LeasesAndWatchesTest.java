package dev.palisade.kv.edge.watch;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.kv.edge.watch.TestWatcher.all;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.RevokeLeaseRequest;
import dev.palisade.proto.kv.WatchItem;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Mistakes that other stores made where leases, locks and watches meet. */
class LeasesAndWatchesTest {
  private static final int KEYS = 500;

  private OneNode node;
  private TestClient client;
  private long lease;

  @BeforeEach
  void attachKeys() throws Exception {
    node = OneNode.leading();
    client = new TestClient(node);
    lease =
        ask(Operation.newBuilder()
                .setGrantLease(GrantLeaseRequest.newBuilder().setTtlMillis(60_000)))
            .getGrantLease()
            .getLease();
    Operation.Builder[] puts = new Operation.Builder[KEYS];
    for (int i = 0; i < KEYS; i++) {
      PutRequest.Builder put =
          PutRequest.newBuilder()
              .setKey(copyFromUtf8("k" + i))
              .setValue(copyFromUtf8("v"))
              .setLease(lease);
      puts[i] = Operation.newBuilder().setId(i).setPut(put);
    }
    client.send(puts);
    node.settle();
  }

  private Result ask(Operation.Builder operation) throws Exception {
    client.results.clear();
    client.send(operation.setId(1).setTimeoutMillis(60_000));
    node.settle();
    assertThat(client.results).hasSize(1);
    return client.results.getFirst();
  }

  @Test
  void aWatchThatResumesAtTheEndOfALeaseGetsAllOfItsKeysOrNone() throws Exception {
    long end =
        ask(Operation.newBuilder().setRevokeLease(RevokeLeaseRequest.newBuilder().setLease(lease)))
            .getRevokeLease()
            .getRevision();

    TestWatcher watcher = new TestWatcher(node);
    watcher.start(all(1, end), all(2, end + 1));
    node.settle();

    assertThat(watcher.items.stream().filter(WatchItem::hasRevision))
        .singleElement()
        .satisfies(
            item -> {
              assertThat(item.getWatch()).isEqualTo(1);
              assertThat(item.getRevision().getEventsCount()).isEqualTo(KEYS);
            });
  }

  @Test
  void watchesThatCatchUpDoNotDelayRenewals() throws Exception {
    TestWatcher watcher = new TestWatcher(node);
    for (int i = 1; i <= 1_000; i++) {
      watcher.start(all(i, 1));
    }
    node.confirmAndPropose();
    node.clientsTurn();
    client.results.clear();

    client.send(
        Operation.newBuilder()
            .setId(1)
            .setRenewLeases(RenewLeasesRequest.newBuilder().addLeases(lease)));
    node.confirmAndPropose();
    node.clientsTurn();

    assertThat(client.results).singleElement().matches(Result::hasRenewLeases);
    assertThat(watcher.items).as("none has read the past yet").noneMatch(WatchItem::hasRevision);
    node.settle();
    assertThat(watcher.items).anyMatch(WatchItem::hasRevision);
  }

  @Test
  void aLockWithoutALeaseIsRefusedInsteadOfGettingOneThatNobodyRenews() throws Exception {
    Result refused =
        ask(Operation.newBuilder().setAcquire(AcquireRequest.newBuilder().setLock("job")));

    assertThat(refused.getError().getCode()).isEqualTo(ErrorCode.LEASE_ENDED);
  }
}
