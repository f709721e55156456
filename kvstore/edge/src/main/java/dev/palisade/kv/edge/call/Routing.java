package dev.palisade.kv.edge.call;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.replica.Replica;

/**
 * Decides which callers get their answers from any node, and which are sent to the leader with
 * NOT_LEADER. Thread-safe.
 */
public record Routing(Replica<?> replica, Leadership leadership) {
  /** Whether the operations of this caller wait for a leader, and followers serve its reads. */
  public boolean servesAnywhere(Reply reply) {
    return !reply.wantsRedirect();
  }

  /** Whether this node may also pass them to the leader. */
  public boolean mayForward(Reply reply) {
    return !reply.wantsRedirect() && mayForward(reply.proof());
  }

  /** The node's own calls are never forwarded: its rights end at its process. */
  public boolean mayForward(Proof proof) {
    return !(proof instanceof Proof.Within);
  }

  /** Whether it is no mutation, but needs what only the leader has: the time of its callers. */
  public static boolean readsAtLeader(Operation operation) {
    return operation.hasKeepAlive()
        || operation.hasRenewLeases()
        || operation.hasLeaseTimeToLive()
        || operation.hasListLeases();
  }
}
