package dev.palisade.harness.internal.etcd.grpc;

import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchProgressRequest;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A watch of a prefix. When its stream ends or stays silent, it continues at another node, after
 * the last revision that an event or a progress notification has named. Thread-safe.
 */
final class ResumingWatch {
  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  private final Nodes nodes;
  private final Keys keys;
  private final String prefix;

  /** A cache asks for progress and for previous versions, as Kubernetes' does. */
  private final @Nullable Consumer<KeyValue> cache;

  private final List<Map<String, Object>> responses = new ArrayList<>();
  private @Nullable ResponseStream<WatchRequest, WatchResponse> stream;
  private long heardNanos;
  private long takenRevision;
  private volatile long position;
  private boolean isCompacted;

  ResumingWatch(
      Nodes nodes,
      Keys keys,
      String prefix,
      long afterRevision,
      @Nullable Consumer<KeyValue> cache) {
    this.nodes = nodes;
    this.keys = keys;
    this.prefix = prefix;
    this.cache = cache;
    takenRevision = afterRevision;
    position = afterRevision;
  }

  /** Watches all keys of a workload from the first revision on. */
  static ResumingWatch ofHistory(Nodes nodes, Keys keys) {
    return new ResumingWatch(nodes, keys, "", 0, null);
  }

  /** It has received everything up to this revision. */
  long position() {
    return position;
  }

  synchronized boolean isCompacted() {
    return isCompacted;
  }

  /**
   * Adds the responses since the last success to the fields of a call.
   *
   * @param leastRevision waits for this revision; 0 takes only what has arrived
   * @return false if there is no response, or that revision has not come
   */
  synchronized boolean take(long leastRevision, Map<String, Object> fields)
      throws InterruptedException {
    if (!isCompacted) {
      receive(leastRevision);
    }
    if (position < leastRevision || responses.isEmpty()) {
      return false;
    }
    fields.put("prefix", prefix);
    fields.put("after", takenRevision);
    fields.put("parts", List.copyOf(responses));
    responses.clear();
    takenRevision = position;
    return true;
  }

  private void receive(long leastRevision) throws InterruptedException {
    ResponseStream<WatchRequest, WatchResponse> from = connect();
    WatchResponse response;
    while ((response = from.poll(position < leastRevision ? Nodes.TIMEOUT : Duration.ZERO))
        != null) {
      heardNanos = System.nanoTime();
      add(response);
      if (response.getCanceled()) {
        disconnect();
        return;
      }
    }
    if (from.hasEnded() || System.nanoTime() - heardNanos >= Nodes.TIMEOUT.toNanos()) {
      disconnect();
      connect();
    } else if (cache != null) {
      from.send(PROGRESS);
    }
  }

  /** Opens a stream at the next node, unless it has one. */
  synchronized ResponseStream<WatchRequest, WatchResponse> connect() {
    if (stream != null) {
      return stream;
    }
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder()
            .setKey(keys.onWire(prefix))
            .setRangeEnd(keys.onWire(Keys.endOf(prefix)))
            .setStartRevision(position + 1)
            .setPrevKv(cache != null)
            .setProgressNotify(cache != null);
    nodes.moveOn();
    stream =
        new ResponseStream<>(
            nodes.channel(),
            WatchGrpc.getWatchMethod(),
            WatchRequest.newBuilder().setCreateRequest(create).build());
    heardNanos = System.nanoTime();
    return stream;
  }

  private void add(WatchResponse response) {
    if (response.getCompactRevision() != 0) {
      isCompacted = true;
      responses.add(Map.of("compacted", response.getCompactRevision()));
    } else if (response.getEventsCount() > 0) {
      addEvents(response.getEventsList());
    } else if (!response.getCreated() && !response.getCanceled()) {
      responses.add(Map.of("revision", response.getHeader().getRevision()));
      position = Math.max(position, response.getHeader().getRevision());
    }
  }

  private void addEvents(List<Event> events) {
    List<KeyValue> pairs = new ArrayList<>();
    List<@Nullable Object> previous = new ArrayList<>();
    for (Event event : events) {
      pairs.add(withTypeAsVersion(event));
      previous.add(event.hasPrevKv() ? keys.recorded(event.getPrevKv()) : null);
      position = Math.max(position, event.getKv().getModRevision());
    }
    if (cache == null) {
      responses.add(Map.of("pairs", keys.recorded(pairs)));
    } else {
      responses.add(Map.of("pairs", keys.recorded(pairs), "previous", previous));
      pairs.forEach(cache);
    }
  }

  /** In a history, version 0 means a deletion. A type that disagrees gets an impossible version. */
  private static KeyValue withTypeAsVersion(Event event) {
    KeyValue pair = event.getKv();
    boolean agrees = (event.getType() == Event.EventType.DELETE) == (pair.getVersion() == 0);
    return agrees ? pair : pair.toBuilder().setVersion(-1).build();
  }

  synchronized void disconnect() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }
}
