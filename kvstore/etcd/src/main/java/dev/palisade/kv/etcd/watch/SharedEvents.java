package dev.palisade.kv.etcd.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.palisade.kv.edge.watch.EventEncoding;
import dev.palisade.kv.etcd.call.LongMessage;
import dev.palisade.kv.etcd.call.Scheduler;
import dev.palisade.kv.etcd.kv.EtcdPairs;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.WatchResponse;
import dev.palisade.proto.kv.WatchEvent;
import dev.palisade.proto.kv.WatchRevision;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts revisions into etcd's events. The edge gives the same object to all watches that ask for
 * the same, within one turn, so each is converted, measured and serialized once. Only for the
 * thread that serves clients.
 */
final class SharedEvents {
  /** The rest of a message is its header and the id of its watch. */
  private static final long MOST_BYTES = LongMessage.MOST_BYTES - 1_024L;

  static final EventEncoding WITH_PREVIOUS =
      new EventEncoding(change -> bytesOf(eventOf(change, true)), MOST_BYTES, Integer.MAX_VALUE);
  static final EventEncoding WITHOUT_PREVIOUS =
      new EventEncoding(change -> bytesOf(eventOf(change, false)), MOST_BYTES, Integer.MAX_VALUE);

  /** The events of a revision or a fragment. */
  static final class Events {
    /** It has no other field. */
    private final WatchResponse message;

    private @Nullable ByteString serialized;
    private @Nullable WatchResponse lastAnswer;

    private Events(WatchRevision revision, boolean withPrevious) {
      WatchResponse.Builder all = WatchResponse.newBuilder();
      revision.getEventsList().forEach(change -> all.addEvents(eventOf(change, withPrevious)));
      message = all.build();
    }

    List<Event> list() {
      return message.getEventsList();
    }

    int bytes() {
      return message.getSerializedSize();
    }

    ByteString serialized() {
      if (serialized == null) {
        serialized = message.toByteString();
      }
      return serialized;
    }

    /**
     * The answer with only these events. Most watches are the first of their stream, and share it.
     */
    WatchResponse answer(long id, Supplier<WatchResponse.Builder> head) {
      if (lastAnswer == null || lastAnswer.getWatchId() != id) {
        lastAnswer = head.get().mergeFrom(message).build();
      }
      return lastAnswer;
    }
  }

  private final Scheduler clients;
  private IdentityHashMap<WatchRevision, Events> ofThisTurn = new IdentityHashMap<>();

  SharedEvents(Scheduler clients) {
    this.clients = clients;
  }

  Events of(WatchRevision revision, boolean withPrevious) {
    if (!withPrevious) {
      return new Events(revision, false);
    }
    if (ofThisTurn.isEmpty()) {
      clients.execute(this::forget);
    }
    return ofThisTurn.computeIfAbsent(revision, _ -> new Events(revision, true));
  }

  static int bytesOf(Event event) {
    return CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, event);
  }

  private void forget() {
    ofThisTurn = new IdentityHashMap<>();
  }

  private static Event eventOf(WatchEvent change, boolean withPrevious) {
    Event.Builder event =
        Event.newBuilder()
            .setType(change.getDeleted() ? Event.EventType.DELETE : Event.EventType.PUT)
            .setKv(EtcdPairs.of(change.getKv()));
    if (withPrevious && change.hasPrevious()) {
      event.setPrevKv(EtcdPairs.of(change.getPrevious()));
    }
    return event.build();
  }
}
