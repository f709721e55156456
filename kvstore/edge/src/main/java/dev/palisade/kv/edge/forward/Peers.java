package dev.palisade.kv.edge.forward;

import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.raft.NodeId;

/** The links to the other nodes; a port. Frames may be lost, duplicated and reordered. */
public interface Peers {

  /** Whether the link accepts a frame now; if not, {@code Edge.peersReady} follows. */
  boolean isReady(NodeId to);

  /** Never blocks. Only in a turn that serves clients. */
  void send(NodeId to, ForwardFrame frame);

  /**
   * Runs this in a turn that serves clients, after the calls that have reached this node by now, so
   * that they share a frame. Any thread.
   */
  void soon(Runnable work);
}
