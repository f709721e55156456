package dev.palisade.raft.transport;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.replica.roster.RosterMessage;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import dev.palisade.raft.replica.spi.StateReport;
import dev.palisade.raft.replica.spi.TracedEntry;

/** Receives the messages of peers. Called on network threads; must not block. */
public interface PeerListener {
  /** Whether to pass on this message of a peer that runs on this folder. */
  default boolean admits(NodeId from, long folder, Message message) {
    return true;
  }

  /** A message about rosters arrived from a peer that runs on this folder. */
  default void received(NodeId from, long folder, RosterMessage message) {}

  /**
   * A message arrived.
   *
   * @param entries the bytes of an Append's entries; none for other messages
   */
  default void received(NodeId from, Message message, EntryBatch entries) {}

  /** A request or an answer about a snapshot arrived. */
  default void received(NodeId from, SnapshotMessage message) {}

  /** A peer reports the hash of its state. */
  default void received(NodeId from, StateReport report) {}

  /** The leader says that a traced call waits for this entry. */
  default void received(TracedEntry entry) {}

  /** A beat of a peer's failure detectors arrived. */
  default void received(NodeId from, Beat beat) {}

  /** A peer connected; it supports feature levels up to this one. */
  default void supports(NodeId peer, int level) {}

  /** A peer connected; the number is new with each of its starts. */
  default void connected(NodeId peer, long run) {}

  /** A node of another cluster, which claims this address, takes this one for its peer. */
  default void calledByOtherCluster(String address, boolean isCertified) {}

  /** The peer's process seems to have ended. */
  default void gone(NodeId peer) {}
}
