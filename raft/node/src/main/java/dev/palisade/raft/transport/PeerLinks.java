package dev.palisade.raft.transport;

import dev.palisade.raft.detect.LinkErrors;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The links to a peer.
 *
 * @param heardAt the time of its last message
 * @param traffic what these links send, and what the peer sends
 */
record PeerLinks(
    InetSocketAddress address,
    PeerScheme scheme,
    PeerLink replicate,
    PeerLink heartbeat,
    CallLink calls,
    SnapshotLink snapshots,
    Silence silence,
    AtomicLong heardAt,
    PeerTraffic traffic) {
  PeerFigures figures() {
    return new PeerFigures(
        heartbeat.roundTrips(),
        heartbeat.dropped() + replicate.dropped(),
        traffic.sentBytes(),
        traffic.receivedBytes(),
        Math.max(heartbeat.waiting(), replicate.waiting()));
  }

  /** The failures of the links for entries and heartbeats, with the cause of the worse one. */
  LinkErrors errors() {
    LinkErrors entries = replicate.errors();
    LinkErrors heartbeats = heartbeat.errors();
    LinkErrors worse = entries.count() >= heartbeats.count() ? entries : heartbeats;
    return new LinkErrors(entries.count() + heartbeats.count(), worse.cause());
  }

  /** Whether they are down, and have tried to connect. */
  boolean haveFailed() {
    return heartbeat.downNanos() > 0 && heartbeat.errors().count() > 0;
  }

  /** What the peer's port seems to speak; null if nothing shows it. */
  @Nullable PeerScheme seen() {
    return heartbeat.portAnswer().suggests(scheme);
  }

  void connect() {
    replicate.connect();
    heartbeat.connect();
    calls.link().connect();
  }

  void peerIsUp() {
    replicate.peerIsUp();
    heartbeat.peerIsUp();
    calls.link().peerIsUp();
  }

  void close() {
    replicate.close();
    heartbeat.close();
    calls.link().close();
    snapshots.close();
  }
}
