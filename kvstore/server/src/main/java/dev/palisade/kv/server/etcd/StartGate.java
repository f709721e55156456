package dev.palisade.kv.server.etcd;

import dev.palisade.kv.etcd.auth.CurrentRoles;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.call.Scheduler;
import io.netty.channel.Channel;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Holds connections of TLS or HTTP/2 back after a start, until the node has applied all that the
 * cluster had committed. Go's client uses other members meanwhile, or waits. If it were served, it
 * would end its watches for good at "no leader", or see a revision below the one that it knows.
 */
public final class StartGate {
  private static final long RETRY_MILLIS = 50;

  /** A node whose name the leader cannot record, for whatever reason, still serves. */
  private static final int MOST_READS_WITHOUT_NAME = 200;

  /** Only for the thread that serves clients. */
  private final SequencedMap<Channel, Runnable> held = new LinkedHashMap<>();

  private volatile boolean isOpen;
  private int readsWithoutName;

  public StartGate(boolean isOpen) {
    this.isOpen = isOpen;
  }

  /** Any thread. */
  public boolean isOpen() {
    return isOpen;
  }

  /**
   * Opens for good once a linearizable read has succeeded on this node. Any thread.
   *
   * @param isPublished whether the list of members has this node's name and URLs
   */
  public void openWhenCurrent(EtcdNode node, BooleanSupplier isPublished) {
    if (!isOpen) {
      node.clients().execute(() -> read(node, new CurrentRoles(node), isPublished));
    }
  }

  /** Serves a connection now, or when the gate opens; only once, however often it asks before. */
  void pass(Channel connection, Runnable serve) {
    if (isOpen) {
      held.remove(connection);
      serve.run();
    } else if (held.put(connection, serve) == null) {
      connection.closeFuture().addListener(_ -> held.remove(connection));
    }
  }

  private void read(EtcdNode node, CurrentRoles reads, BooleanSupplier isPublished) {
    Runnable retry =
        () ->
            node.clients()
                .schedule(
                    () -> read(node, reads, isPublished), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    if (!node.leadership().isKnown()) {
      retry.run();
      return;
    }
    reads.await(
        isCurrent -> {
          if (isCurrent
              && (isPublished.getAsBoolean() || ++readsWithoutName > MOST_READS_WITHOUT_NAME)) {
            isOpen = true;
            release(node.clients());
          } else {
            retry.run();
          }
        });
  }

  /** A task for each, so that the failure of one connection leaves the others alone. */
  private void release(Scheduler thread) {
    if (!held.isEmpty()) {
      thread.execute(() -> release(thread));
      held.pollFirstEntry().getValue().run();
    }
  }
}
