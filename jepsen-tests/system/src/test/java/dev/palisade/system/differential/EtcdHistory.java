package dev.palisade.system.differential;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What etcd has done in one seed, from a watch of all keys. It guides the choice of requests, and
 * says how long to wait for events. It never says what is correct.
 */
final class EtcdHistory implements AutoCloseable {
  private final WatchStream stream;
  private final List<Event> events = new ArrayList<>();
  private final Map<ByteString, KeyValue> pairs = new HashMap<>();
  private long revision;
  private long compacted;

  /** Begins after this revision, at which the store has no keys. */
  EtcdHistory(Endpoint etcd, long revision) {
    this.revision = revision;
    stream = new WatchStream(etcd);
    WatchCreateRequest.Builder all =
        WatchCreateRequest.newBuilder().setKey(Requests.ZERO).setRangeEnd(Requests.ZERO);
    stream.ask(WatchRequest.newBuilder().setCreateRequest(all).build());
  }

  /** Learns the events up to a revision that etcd has named. */
  void advanceTo(long newest) {
    if (newest > revision) {
      revision = newest;
      for (Event event : stream.takeEvents(0, newest)) {
        events.add(event);
        pairs.put(event.getKv().getKey(), event.getKv());
      }
    }
  }

  void compactedAt(long revision) {
    compacted = revision;
  }

  long revision() {
    return revision;
  }

  long compacted() {
    return compacted;
  }

  List<Event> events() {
    return events;
  }

  /** What the last event of the key said; empty if it had none. */
  KeyValue newest(ByteString key) {
    return pairs.getOrDefault(key, KeyValue.getDefaultInstance());
  }

  @Override
  public void close() {
    stream.close();
  }
}
