package dev.palisade.kv.etcd.cluster;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;

/**
 * The ids under which etcd's clients see the members. A member without URLs has the id of its node.
 * A named one has 16 hexadecimal digits, since scripts search the whole list of members for an id.
 * The last eight are the id of the node. The first eight differ too, for tools that round numbers
 * of JSON.
 */
public final class MemberIds {
  private MemberIds() {}

  /** Scripts keep these ids: never change the formula. */
  public static long of(long clusterId, NodeId node, boolean isNamed) {
    if (!isNamed) {
      return node.value();
    }
    long mixed = (clusterId + node.value()) * 0x9E3779B97F4A7C15L;
    return (1L << 62) | (mixed >>> 34 << 32) | node.value();
  }

  static long of(long clusterId, NodeId node, Membership membership) {
    return of(clusterId, node, membership.profileOf(node) != null);
  }
}
