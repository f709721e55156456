package dev.palisade.raft.transport;

import dev.palisade.raft.DurationCounts;

/**
 * The figures of the links to a peer, for observers.
 *
 * @param roundTrips from a heartbeat until its answer; only a leader sends heartbeats
 * @param dropped messages that were not sent, because there was no link or too many waited
 * @param sentBytes of messages to the peer
 * @param receivedBytes of messages from the peer
 * @param waiting messages that the fuller of the links has not sent yet
 */
public record PeerFigures(
    DurationCounts roundTrips, long dropped, long sentBytes, long receivedBytes, int waiting) {
  /** A link with this many waiting messages drops further ones. */
  public static final int MOST_WAITING = PeerLink.MAX_WAITING;
}
