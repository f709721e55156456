package dev.palisade.system.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.LeaseLeasesRequest;
import dev.palisade.proto.etcd.LeaseLeasesResponse;
import dev.palisade.proto.etcd.LeaseTimeToLiveRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Gives an empty etcd a random history, and checks that another store tells the same one. */
public final class RandomPast implements AutoCloseable {
  private final Endpoint etcd;
  private final EtcdHistory history;

  /** Sends this many requests, and compacts the first quarter of the revisions. */
  public RandomPast(String address, long seed, int count) {
    etcd = new GrpcEndpoint(address);
    history = new EtcdHistory(etcd, 1);
    Requests requests = new Requests(new SplittableRandom(seed), history);
    for (int i = 0; i < count; i++) {
      Message request = requests.next();
      if (!(request instanceof CompactionRequest)
          && etcd.call(request) instanceof Answer.Response(Message response)) {
        history.advanceTo(Comparison.revision(response));
      }
    }
    history.compactedAt(history.revision() / 4);
    Comparison.must(etcd, CompactionRequest.newBuilder().setRevision(history.compacted()).build());
  }

  /** Compares all keys at every revision, all events, and the leases. */
  public void assertSameAt(String address) {
    try (Endpoint other = new GrpcEndpoint(address)) {
      List<Message> reads = new ArrayList<>(List.of(LeaseLeasesRequest.getDefaultInstance()));
      for (var lease :
          ((LeaseLeasesResponse) Comparison.must(etcd, reads.getFirst())).getLeasesList()) {
        reads.add(LeaseTimeToLiveRequest.newBuilder().setID(lease.getID()).setKeys(true).build());
      }
      for (long at = history.compacted() - 1; at <= history.revision() + 1; at++) {
        reads.add(
            RangeRequest.newBuilder()
                .setKey(Requests.ZERO)
                .setRangeEnd(Requests.ZERO)
                .setRevision(at)
                .build());
      }
      for (Message read : reads) {
        assertThat(KnownDifferences.normalize(other.call(read)))
            .as(Answer.text(read))
            .isEqualTo(KnownDifferences.normalize(etcd.call(read)));
      }
      assertThat(eventsOf(other)).isNotEmpty().isEqualTo(eventsOf(etcd));
    }
  }

  private List<Event> eventsOf(Endpoint store) {
    try (WatchStream stream = new WatchStream(store)) {
      WatchCreateRequest.Builder all =
          WatchCreateRequest.newBuilder().setKey(Requests.ZERO).setRangeEnd(Requests.ZERO);
      all.setStartRevision(history.compacted() + 1).setPrevKv(true);
      stream.ask(WatchRequest.newBuilder().setCreateRequest(all).build());
      return stream.takeEvents(0, history.revision()).stream()
          .map(event -> KnownDifferences.normalize(event, history))
          .toList();
    }
  }

  @Override
  public void close() {
    history.close();
    etcd.close();
  }
}
