package dev.palisade.kv.etcd.watch;

import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.call.JoinedFragments;
import dev.palisade.kv.etcd.call.LongMessageCall;
import dev.palisade.kv.etcd.watch.SharedEvents.Events;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.WatchResponse;
import dev.palisade.proto.kv.WatchRevision;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the answers of one stream from the revisions and fragments of its watches. The header of an
 * answer has the revision of its last event, because some clients continue after that of the
 * header. Only for the thread that serves clients.
 */
final class EventSender {
  /** An answer is longer only if it is one revision, or with fragments one event. */
  private static final int MOST_ANSWER_BYTES = 3 << 19;

  /** A longer answer leaves in pieces, so that it does not fill the memory of the network. */
  private static final int MOST_BYTES_AT_ONCE = 9 << 20;

  /** Successive revisions of a watch that leave in one answer. */
  private static final class Batch {
    final List<Events> revisions = new ArrayList<>(1);
    long bytes;
    long lastRevision;
  }

  private final EtcdNode node;
  private final SharedEvents shared;
  private final LongMessageCall<?, ?> call = LongMessageCall.current();
  private final Consumer<WatchResponse> client;
  private final Runnable whenReady;
  private final LinkedHashMap<EtcdWatch, Batch> batches = new LinkedHashMap<>(2);
  private long joinedBytes;
  private @Nullable JoinedFragments joined;
  private boolean isWithinRevision;

  /**
   * Create it before the method of the service returns.
   *
   * @param whenReady runs when a long message takes its next fragment
   */
  EventSender(
      EtcdNode node, SharedEvents shared, Consumer<WatchResponse> client, Runnable whenReady) {
    this.node = node;
    this.shared = shared;
    this.client = client;
    this.whenReady = whenReady;
  }

  /** Whether a fragment must follow, and nothing else may. */
  boolean isWithinRevision() {
    return isWithinRevision;
  }

  /** The message that waits for its next fragment; null if none does. */
  @Nullable JoinedFragments joined() {
    return joined;
  }

  /** The next fragments are one message. */
  void joinFragments(long eventBytes) {
    joinedBytes = eventBytes;
  }

  /** The rest of the revision will not come. */
  void breakOff() {
    isWithinRevision = false;
  }

  /** Adds a revision or a fragment; {@link #flush} must follow in this turn. */
  void add(EtcdWatch watch, WatchRevision revision) {
    Events events = shared.of(revision, watch.showsPrevious(revision.getRevision()));
    isWithinRevision = revision.getFragment();
    if (joinedBytes > 0) {
      joined = beginLong(head(watch, revision.getRevision()).build(), joinedBytes);
      joinedBytes = 0;
    }
    if (joined != null) {
      joined.add(events.serialized());
      joined = isWithinRevision ? joined : null;
      return;
    }
    Batch batch = batches.get(watch);
    if (batch != null && batch.bytes + events.bytes() > MOST_ANSWER_BYTES) {
      send(watch, batch);
      batches.remove(watch);
    }
    batch = batches.computeIfAbsent(watch, _ -> new Batch());
    batch.revisions.add(events);
    batch.bytes += events.bytes();
    batch.lastRevision = revision.getRevision();
  }

  void flush() {
    batches.forEach(this::send);
    batches.clear();
  }

  private void send(EtcdWatch watch, Batch batch) {
    if (batch.revisions.size() == 1 && !watch.takesFragments()) {
      sendWhole(watch, batch.lastRevision, batch.revisions.getFirst());
      return;
    }
    WatchResponse.Builder answer = head(watch, batch.lastRevision);
    long bytes = 0;
    for (Events events : batch.revisions) {
      for (Event event : events.list()) {
        int more = SharedEvents.bytesOf(event);
        if (watch.takesFragments() && bytes > 0 && bytes + more > MOST_ANSWER_BYTES) {
          send(answer.setFragment(true).build());
          answer.clearEvents();
          bytes = 0;
        }
        answer.addEvents(event);
        bytes += more;
      }
    }
    send(answer.setFragment(isWithinRevision).build());
  }

  private void send(WatchResponse answer) {
    if (answer.getSerializedSize() > MOST_BYTES_AT_ONCE) {
      beginLong(answer, 0);
    } else {
      client.accept(answer);
    }
  }

  private void sendWhole(EtcdWatch watch, long revision, Events events) {
    if (events.bytes() > MOST_BYTES_AT_ONCE) {
      beginLong(head(watch, revision).build(), events.bytes()).add(events.serialized());
    } else {
      client.accept(events.answer(watch.id(), () -> head(watch, revision)));
    }
  }

  private JoinedFragments beginLong(WatchResponse head, long furtherBytes) {
    JoinedFragments message = new JoinedFragments(head.toByteString(), furtherBytes, whenReady);
    call.send(message, () -> {});
    return message;
  }

  private WatchResponse.Builder head(EtcdWatch watch, long revision) {
    return WatchResponse.newBuilder().setHeader(node.header(revision)).setWatchId(watch.id());
  }
}
