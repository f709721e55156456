package dev.palisade.sim.lasting;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import dev.palisade.sim.etcd.Messages;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Watches a prefix, and reads all that it gets at once. Not thread-safe. */
final class EagerWatcher {
  private final Clients clients;
  private final String prefix;
  private final ByteString lastKey;
  private Deadlines.@Nullable Due lastChange;
  private boolean isCreated;

  EagerWatcher(Clients clients, String prefix) {
    this.clients = clients;
    this.prefix = prefix;
    lastKey = Messages.bytes(prefix + "last");
  }

  void begin() {
    long sinceNanos = clients.nowNanos();
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request
        .getCreateRequestBuilder()
        .setKey(Messages.bytes(prefix))
        .setRangeEnd(Messages.endOf(prefix))
        .setFragment(clients.rng().chance(0.5));
    clients
        .calls()
        .open(0, WatchGrpc.getWatchMethod(), this::received, status -> ended(sinceNanos, status))
        .send(request.build());
  }

  /** Writes one more key, which must arrive behind all earlier changes. */
  void expectLastChange() {
    lastChange =
        clients
            .deadlines()
            .expect(
                Oracle.WATCH_GOES_ON,
                "the last change of " + prefix,
                clients.bounds().longWorkNanos());
    putLast();
  }

  private void putLast() {
    if (isCreated && lastChange != null) {
      clients.call(KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(lastKey).build(), _ -> {});
    }
  }

  private void received(WatchResponse response) {
    if (response.getCanceled()) {
      throw violation(response.getCompactRevision() > 0 ? "compacted" : response.getCancelReason());
    }
    if (response.getCreated()) {
      isCreated = true;
      putLast();
    }
    if (lastChange != null
        && response.getEventsList().stream()
            .anyMatch(event -> event.getKv().getKey().equals(lastKey))) {
      lastChange.met();
    }
  }

  private void ended(long sinceNanos, Status status) {
    if (isCreated && clients.tenure().isSettledSince(sinceNanos)) {
      throw violation(status.getCode() + " " + status.getDescription());
    }
    isCreated = false;
    clients.world().scheduler().after(EtcdCalls.RETRY_NANOS, this::begin);
  }

  private Violation violation(String why) {
    return new Violation(Oracle.WATCH_GOES_ON, "the watch of " + prefix + " ends: " + why);
  }
}
