package dev.palisade.raft.replica.roster;

import dev.palisade.raft.NodeId;

/**
 * This node began on an empty folder, but its id has run before. It has forgotten its votes and
 * what it acknowledged, so it must stop.
 */
public final class IdHasRunException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  private final int witness;

  IdHasRunException(NodeId self, NodeId witness) {
    super(
        ("node %d started on an empty folder, but node %d knows that it has run before; without"
                + " its votes and its log it could lose acknowledged writes. If its data still"
                + " exists, correct the setting data or mount the volume, and start it again."
                + " Otherwise replace it: start a node with a new id, an empty folder and"
                + " --join=true, and run 'palisade member replace %d NEW_ID=PEERS,CLIENTS'")
            .formatted(self.value(), witness.value(), self.value()));
    this.witness = witness.value();
  }

  /** The peer that knows it. */
  public NodeId witness() {
    return new NodeId(witness);
  }
}
