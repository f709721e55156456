package dev.palisade.kv.edge.forward;

import dev.palisade.proto.forward.ForwardedAnswer;
import dev.palisade.proto.forward.ForwardedCall;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Origin;

/**
 * One attempt to have the leader run a call. The {@link Forwarder} sends it at most once, and calls
 * the methods in turns that serve clients.
 */
interface LeaderRequest {
  /**
   * The attempt as it is sent: to which leader of which term, under which mark, and in which frame.
   */
  record Departure(NodeId leader, long term, Origin origin, long frame) {}

  /** Writes the call; returns false if it is over and must not be sent. */
  boolean depart(Departure departure, ForwardedCall.Builder call);

  /** The leader has sent an answer that is not empty. */
  void answered(ForwardedAnswer answer);

  /** No leader has run it, and none will. */
  void notRun();

  /** It was sent, and this node no longer follows that leader in that term. */
  void leaderLost();

  /** Whether it needs nothing more. Asked every few milliseconds, so it may end itself here. */
  boolean isOver();
}
