package dev.palisade.cli;

import static dev.palisade.cli.ReplaceableNode.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.KeyRange;
import dev.palisade.client.LockHandle;
import dev.palisade.client.LockQueue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import dev.palisade.proto.kv.LeasesGrpc;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.proto.kv.RevokeLeaseRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The calls that name many leases at once, on a real node. */
@Timeout(300)
class ManyLeasesTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final AcquireOptions FOR_LONG = AcquireOptions.ttl(HOUR);

  private final ReplaceableNode node;
  private final PalisadeClient client;
  private final ManagedChannel channel;
  private final LeasesGrpc.LeasesBlockingStub leases;

  ManyLeasesTest(@TempDir Path folder) throws IOException {
    node = new ReplaceableNode(folder);
    node.replaceBy("first");
    client = node.newClient();
    channel = Grpc.newChannelBuilder(node.endpoint, InsecureChannelCredentials.create()).build();
    leases = LeasesGrpc.newBlockingStub(channel);
  }

  @AfterEach
  void stop() throws IOException {
    channel.shutdownNow();
    client.close();
    node.stop();
  }

  @Test
  void theReleasesOfAClosingClientShareEntries() {
    PalisadeClient closing = node.newClient();
    for (int round = 0; round < 150; round++) { // So few at a time overload no node.
      IntStream.range(0, 10)
          .mapToObj(_ -> closing.leases().grantAsync(HOUR))
          .toList()
          .forEach(CompletableFuture::join);
    }
    closing.put("worker/1", "busy", WriteOptions.none().attachedTo(closing.leases().grant(HOUR)));
    closing.locks().acquire("job", FOR_LONG);
    CompletableFuture<LockHandle> next = client.locks().acquireAsync("job", FOR_LONG);
    await().atMost(PATIENCE).until(() -> client.locks().queue("job").waiting() == 1);
    long before = client.status(node.endpoint).lastIndex();

    closing.close();

    assertThat(client.status(node.endpoint).lastIndex() - before).isLessThan(20);
    assertThat(client.range(KeyRange.prefix("worker/")).kvs()).isEmpty();
    try (LockHandle held = next.join()) {
      assertThat(client.leases().list()).singleElement().matches(it -> it.lease() == held.lease());
    }
  }

  @Test
  void aRevokeOfManyLeasesIsSafeToRepeat() {
    long first = client.leases().grantUnrenewed(HOUR);
    long second = client.leases().grantUnrenewed(HOUR);
    RevokeLeaseRequest.Builder all =
        RevokeLeaseRequest.newBuilder().addAllLeases(List.of(second, first, second));

    assertThat(leases.revoke(all.build()).getEnded()).isEqualTo(3);
    assertThat(leases.revoke(all.build()).getEnded()).isEqualTo(3);

    assertThat(client.leases().list()).isEmpty();
    assertThatThrownBy(() -> leases.revoke(all.setLease(first).build()))
        .hasMessageContaining("lease and leases are both set");
  }

  @Test
  void aRenewalConfirmsOnlyTheTicketsWithWhichItsLeasesHoldALock() {
    LockHandle holder = client.locks().acquire("job", FOR_LONG);
    var unused = client.locks().acquireAsync("job", FOR_LONG);
    await().atMost(PATIENCE).until(() -> client.locks().queue("job").waiting() == 1);
    List<LockQueue.Place> places = client.locks().queue("job").places();
    long held = places.getFirst().ticket();
    LockQueue.Place waiter = places.getLast();
    RenewLeasesRequest renewal =
        RenewLeasesRequest.newBuilder()
            .addAllLeases(List.of(holder.lease(), waiter.lease(), waiter.lease()))
            .addAllTickets(List.of(held, waiter.ticket(), held))
            .build();

    assertThat(leases.renew(renewal).getHeldTicketsList()).containsExactly(held);
    client.fences().release(holder.token());
    assertThat(leases.renew(renewal).getHeldTicketsList()).containsExactly(waiter.ticket());

    assertThatThrownBy(() -> leases.renew(renewal.toBuilder().addTickets(1).build()))
        .hasMessageContaining("4 tickets for 3 leases");
  }
}
