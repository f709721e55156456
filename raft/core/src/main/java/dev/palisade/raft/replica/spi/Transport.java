package dev.palisade.raft.replica.spi;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.detect.LinkErrors;

/**
 * Sends messages to peers; a port. Never blocks; a message that cannot be sent now may be dropped.
 * Heartbeats have a channel of their own.
 */
public interface Transport {
  /**
   * Sends a message. An Append names its entries; the link reads their bytes from the log when it
   * sends, and drops the message if the log no longer has them.
   */
  void send(NodeId to, Message message);

  /** Requests a part of a snapshot; dropped if the link cannot send it. */
  default void ask(NodeId to, SnapshotMessage.Question question) {}

  /** Sends the hash of this replica's state to the leader; dropped if the link cannot send it. */
  default void report(NodeId to, StateReport report) {}

  /**
   * Tells a follower that a traced call waits for this entry; dropped if the link cannot send it.
   */
  default void trace(NodeId to, TracedEntry entry) {}

  /** Sends a beat of the failure detectors; dropped if the link cannot send it now. */
  default void beat(NodeId to, Beat beat) {}

  /** Sends a part of a snapshot; dropped if the link cannot send it. */
  default void answer(NodeId to, SnapshotMessage.Answer answer) {}

  /** Whether this node may not take part in its cluster, so that its messages are dropped. */
  default boolean isHeld() {
    return false;
  }

  /** The connections to a peer that have failed since the start. */
  default LinkErrors errors(NodeId to) {
    return LinkErrors.NONE;
  }
}
