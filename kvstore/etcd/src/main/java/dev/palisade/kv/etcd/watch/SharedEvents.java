package dev.palisade.kv.etcd.watch;

import dev.palisade.kv.etcd.call.Scheduler;
import dev.palisade.kv.etcd.kv.EtcdPairs;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.kv.WatchEvent;
import dev.palisade.proto.kv.WatchRevision;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * Converts revisions into etcd's events. The edge gives the same object to all watches that ask for
 * the same, within one turn, so each is converted once. Keys and values are never copied. Only for
 * the thread that serves clients.
 */
final class SharedEvents {
  private final Scheduler clients;
  private IdentityHashMap<WatchRevision, List<Event>> ofThisTurn = new IdentityHashMap<>();

  SharedEvents(Scheduler clients) {
    this.clients = clients;
  }

  List<Event> of(WatchRevision revision) {
    if (ofThisTurn.isEmpty()) {
      clients.execute(this::forget);
    }
    return ofThisTurn.computeIfAbsent(
        revision, _ -> revision.getEventsList().stream().map(SharedEvents::eventOf).toList());
  }

  private void forget() {
    ofThisTurn = new IdentityHashMap<>();
  }

  private static Event eventOf(WatchEvent change) {
    Event.Builder event =
        Event.newBuilder()
            .setType(change.getDeleted() ? Event.EventType.DELETE : Event.EventType.PUT)
            .setKv(EtcdPairs.of(change.getKv()));
    if (change.hasPrevious()) {
      event.setPrevKv(EtcdPairs.of(change.getPrevious()));
    }
    return event.build();
  }
}
