package dev.palisade.raft.log.format;

import dev.palisade.raft.NodeId;

/**
 * The cluster and node to which a log belongs. Every segment contains it, and opening the log
 * checks it.
 *
 * @param clusterId chosen when the cluster was created
 */
public record LogIdentity(long clusterId, NodeId node) {
  @Override
  public String toString() {
    return node + " of cluster " + clusterId;
  }
}
