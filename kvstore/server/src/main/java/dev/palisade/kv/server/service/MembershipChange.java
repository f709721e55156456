package dev.palisade.kv.server.service;

import dev.palisade.proto.kv.ChangeMembershipRequest;
import dev.palisade.proto.kv.Member;
import dev.palisade.raft.Endpoint;
import dev.palisade.raft.Eviction;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Event.Caution;
import dev.palisade.raft.core.Event.MembershipRequested;
import dev.palisade.raft.core.NamedMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Applies the change that an operator requests to the membership in force. */
final class MembershipChange {
  /** The request is invalid for any membership. */
  static final class InvalidRequest extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    InvalidRequest(String message) {
      super(message);
    }
  }

  private MembershipChange() {}

  /**
   * The change to request from the replica, which refuses it if another membership is in force by
   * then.
   *
   * @throws InvalidRequest if a number or an address is out of range
   * @throws IllegalArgumentException saying what is impossible and what to do
   */
  static MembershipRequested of(Membership now, ChangeMembershipRequest request) {
    Caution caution = request.getForce() ? Caution.FORCE : Caution.WAIT_FOR_MAJORITIES;
    return new MembershipRequested(
        now, request.hasByUrl() ? byUrl(now, request) : target(now, request), caution);
  }

  /** The eviction that is part of this request; null for none. */
  static @Nullable Eviction evictionOf(ChangeMembershipRequest request) {
    return request.getEvict() > 0
        ? Eviction.decided(new NodeId(request.getEvict()), request.getReason())
        : null;
  }

  private static Membership byUrl(Membership now, ChangeMembershipRequest request) {
    if (request.getAddCount() + request.getPromoteCount() + request.getRemoveCount() > 0
        || request.getEvict() != 0) {
      throw new InvalidRequest("a change by URL has no other parts; request them separately");
    }
    Member member = request.getByUrl();
    try {
      return member.getNode() == 0
          ? NamedMembers.add(now, member.getPeerUrlsList(), member.getAddedAsVoter())
          : NamedMembers.move(now, new NodeId(member.getNode()), member.getPeerUrlsList());
    } catch (IllegalArgumentException e) {
      throw new InvalidRequest(String.valueOf(e.getMessage()));
    }
  }

  private static Membership target(Membership now, ChangeMembershipRequest request) {
    requireValid(request);
    List<NodeId> voters = new ArrayList<>(now.voters());
    List<NodeId> learners = new ArrayList<>(now.learners());
    Map<NodeId, MemberAddress> addresses = new TreeMap<>(now.addresses());
    for (int id : request.getRemoveList()) {
      NodeId node = member(now, id);
      voters.remove(node);
      learners.remove(node);
    }
    for (int id : request.getPromoteList()) {
      NodeId node = member(now, id);
      if (!learners.remove(node)) {
        throw new IllegalArgumentException(
            voters.contains(node)
                ? node + " is already a voter"
                : node + " cannot be removed and promoted in one change");
      }
      voters.add(node);
    }
    for (Member added : request.getAddList()) {
      NodeId node = new NodeId(added.getNode());
      if (now.isMember(node)) {
        throw new IllegalArgumentException(node + " is already a member");
      }
      MemberAddress address = new MemberAddress(added.getPeerEndpoint(), added.getClientEndpoint());
      if (addresses.put(node, address) != null) {
        throw new InvalidRequest(node + " is added twice");
      }
      learners.add(node);
    }
    if (voters.isEmpty()) {
      throw new IllegalArgumentException("a cluster needs at least one voter");
    }
    return new Membership(voters, List.of(), learners).withAddresses(addresses);
  }

  private static void requireValid(ChangeMembershipRequest request) {
    if (request.getAddCount() + request.getPromoteCount() + request.getRemoveCount() == 0) {
      throw new InvalidRequest("name a node to add, to promote or to remove");
    }
    if (request.getEvict() != 0 && !request.getRemoveList().contains(request.getEvict())) {
      throw new InvalidRequest(
          "node %d is evicted but not removed; name it in remove too"
              .formatted(Integer.toUnsignedLong(request.getEvict())));
    }
    request.getRemoveList().forEach(MembershipChange::requireId);
    request.getPromoteList().forEach(MembershipChange::requireId);
    for (Member added : request.getAddList()) {
      requireId(added.getNode());
      requireEndpoint(added.getNode(), "peers", added.getPeerEndpoint());
      requireEndpoint(added.getNode(), "clients", added.getClientEndpoint());
    }
  }

  private static void requireId(int id) {
    if (id < 1) {
      throw new InvalidRequest(
          "invalid node id %d; expected 1 to %d"
              .formatted(Integer.toUnsignedLong(id), Integer.MAX_VALUE));
    }
  }

  private static void requireEndpoint(int node, String whose, String text) {
    String defect = Endpoint.defectOf(text);
    if (defect == null && Endpoint.parse(text).isWildcard()) {
      defect =
          "invalid endpoint '%s'; other machines cannot dial it; expected an address of node %d"
              .formatted(text, node);
    }
    if (defect != null) {
      throw new InvalidRequest("n%d, for %s: %s".formatted(node, whose, defect));
    }
  }

  private static NodeId member(Membership now, int id) {
    NodeId node = new NodeId(id);
    if (!now.isMember(node)) {
      throw new IllegalArgumentException(
          node + " is not a member; the members are " + now.members());
    }
    return node;
  }
}
