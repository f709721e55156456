package dev.palisade.kv.server.config;

import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.Identity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cluster of a node, and its place in it.
 *
 * @param members ascending by id, this node included
 * @param joins whether this node is added to an existing cluster
 * @param lacksIds whether the settings have only names, so that both ids are placeholders
 * @param replacesLost see {@link ConfigKey#REPLACE_LOST_MEMBERS}
 * @param identity what a bootstrap has found; null if the settings give ids and members
 */
public record ClusterSettings(
    long id,
    NodeId self,
    List<MemberEndpoints> members,
    boolean joins,
    boolean lacksIds,
    boolean replacesLost,
    @Nullable Identity identity) {

  static ClusterSettings read(GivenSettings given) {
    List<MemberEndpoints> members = given.parsed(ConfigKey.MEMBERS, MemberEndpoints::parseAll);
    List<NodeId> ids = members.stream().map(MemberEndpoints::id).toList();
    NodeId self = new NodeId((int) given.number(ConfigKey.NODE_ID));
    if (!ids.contains(self)) {
      throw given.wrong(ConfigKey.NODE_ID, "is not one of the members " + ids);
    }
    boolean joins = given.isTrue(ConfigKey.JOIN);
    if (joins && members.size() < 2) {
      throw given.wrong(
          ConfigKey.JOIN,
          "needs other members besides this node: those of the cluster that it joins");
    }
    boolean replacesLost = given.isTrue(ConfigKey.REPLACE_LOST_MEMBERS);
    if (replacesLost && !members.get(ids.indexOf(self)).isNamed()) {
      throw given.wrong(
          ConfigKey.REPLACE_LOST_MEMBERS,
          "needs names in members, and neither node-id nor cluster-id");
    }
    return new ClusterSettings(
        given.number(ConfigKey.CLUSTER_ID),
        self,
        members,
        joins,
        given.isDefault(ConfigKey.NODE_ID),
        replacesLost,
        null);
  }

  ClusterSettings with(Identity found) {
    return new ClusterSettings(id, self, members, joins, false, replacesLost, found);
  }

  /**
   * The membership in force until the log has another one; a node that joins is not a member of it.
   */
  public Membership initialMembership() {
    if (identity != null) {
      return identity.initial();
    }
    List<NodeId> voters =
        members.stream().map(MemberEndpoints::id).filter(id -> !joins || !id.equals(self)).toList();
    Map<NodeId, MemberAddress> addresses = new TreeMap<>();
    members.forEach(member -> addresses.put(member.id(), member.address()));
    return Membership.ofVoters(voters).withAddresses(addresses);
  }

  /** How the cluster began; null unless a bootstrap founded it. */
  public @Nullable Charter charter() {
    return identity == null ? null : identity.charter();
  }

  /** This node among the members. */
  public MemberEndpoints own() {
    return members.stream().filter(member -> member.id().equals(self)).findFirst().orElseThrow();
  }
}
