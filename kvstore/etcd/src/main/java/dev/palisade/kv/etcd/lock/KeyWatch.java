package dev.palisade.kv.etcd.lock;

import dev.palisade.kv.edge.watch.WatchSink;
import dev.palisade.kv.edge.watch.WatchStream;
import dev.palisade.kv.etcd.call.EtcdCaller;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.WatchEvent;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;
import dev.palisade.proto.kv.WatchStart;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Watches some keys for a call that waits, with its caller's rights. The edge never calls the
 * listener directly, so the listener may use the edge. Only for the thread that serves clients.
 */
final class KeyWatch implements WatchSink {
  /**
   * Gets nothing after {@link #close}.
   *
   * @param isReady whether it takes changes now
   * @param ended the watch was refused, or cannot continue; it is closed
   */
  record Listener(BooleanSupplier isReady, Consumer<WatchEvent> changed, Consumer<Error> ended) {}

  private final EtcdNode node;
  private final Listener listener;
  private final WatchStream stream;
  private int undelivered;
  private boolean isClosed;

  KeyWatch(EtcdNode node, EtcdCaller caller, Listener listener) {
    this.node = node;
    this.listener = listener;
    stream = node.edge().watch(caller.connection(), caller.proof(), this);
  }

  /** Delivers the changes that follow this revision. Call it once. */
  void start(List<WatchStart.Builder> keys, long afterRevision) {
    WatchRequest.Builder request = WatchRequest.newBuilder();
    for (WatchStart.Builder each : keys) {
      request.addStart(
          each.setWatch(request.getStartCount() + 1L)
              .setFromRevision(afterRevision + 1)
              .setFragments(true));
    }
    stream.take(request.build());
  }

  void close() {
    isClosed = true;
    stream.end();
  }

  @Override
  public boolean isReady() {
    return undelivered == 0 && listener.isReady().getAsBoolean();
  }

  @Override
  public boolean wantsProgress() {
    return false;
  }

  @Override
  public void joinFragments(long eventBytes) {
    throw new IllegalStateException("the edge joins fragments for a watch that takes them");
  }

  @Override
  public void send(WatchResponse response) {
    if (response.getItemsList().stream().anyMatch(item -> item.hasRevision() || item.hasEnded())) {
      undelivered++;
      node.clients().execute(() -> deliver(response));
    }
  }

  private void deliver(WatchResponse response) {
    undelivered--;
    for (WatchItem item : response.getItemsList()) {
      for (WatchEvent event : item.getRevision().getEventsList()) {
        if (!isClosed) {
          listener.changed().accept(event);
        }
      }
      if (item.hasEnded() && !isClosed) {
        close();
        listener.ended().accept(item.getEnded());
      }
    }
    if (!isClosed) {
      stream.ready();
    }
  }

  /** Does nothing: there is only one request. */
  @Override
  public void request(int messages) {}

  @Override
  public void complete() {
    throw new IllegalStateException("the edge completed a stream that its owner had not");
  }

  @Override
  public void refuse(String why) {
    throw new IllegalStateException("the edge refused a request for a few watches: " + why);
  }
}
