package dev.palisade.client;

import dev.palisade.proto.kv.ChangeMembershipRequest;
import dev.palisade.proto.kv.Member;

/**
 * A change of the cluster's membership. It may add, promote and remove several nodes in one step.
 * Immutable.
 *
 * <pre>
 *   MembershipChange.none().add(4, "10.0.0.4:7002", "10.0.0.4:7001")
 *   MembershipChange.none().promote(4).remove(1)     // 4 replaces 1
 * </pre>
 */
public final class MembershipChange {
  private static final int MOST_REASON_CHARS = 1_000;
  private static final MembershipChange NONE =
      new MembershipChange(ChangeMembershipRequest.getDefaultInstance());

  private final ChangeMembershipRequest request;

  private MembershipChange(ChangeMembershipRequest request) {
    this.request = request;
  }

  /** An empty change, to start with. */
  public static MembershipChange none() {
    return NONE;
  }

  /**
   * Adds a learner as etcd's tools do. The leader chooses its id, and the node publishes its name
   * and client URLs when it runs. This change takes no other parts.
   *
   * @param peerUrl for example {@code https://10.0.0.4:2380}
   */
  public static MembershipChange addByUrl(String peerUrl) {
    return new MembershipChange(
        NONE.request.toBuilder().setByUrl(Member.newBuilder().addPeerUrls(peerUrl)).build());
  }

  /** As {@link #addByUrl}, and the leader promotes the learner when it has caught up. */
  public static MembershipChange addVoterByUrl(String peerUrl) {
    return new MembershipChange(
        NONE.request.toBuilder()
            .setByUrl(Member.newBuilder().addPeerUrls(peerUrl).setAddedAsVoter(true))
            .build());
  }

  /**
   * Also adds this node as a learner.
   *
   * @param node an id that no node of this cluster has ever had
   * @param peerEndpoint host:port for the other nodes
   * @param clientEndpoint host:port for clients
   */
  public MembershipChange add(int node, String peerEndpoint, String clientEndpoint) {
    Member member =
        Member.newBuilder()
            .setNode(node)
            .setPeerEndpoint(Endpoints.requireValid(peerEndpoint))
            .setClientEndpoint(Endpoints.requireValid(clientEndpoint))
            .build();
    return new MembershipChange(request.toBuilder().addAdd(member).build());
  }

  /** Also promotes this learner to a voter. */
  public MembershipChange promote(int node) {
    return new MembershipChange(request.toBuilder().addPromote(node).build());
  }

  /** Also removes this member; its id can never be used again. */
  public MembershipChange remove(int node) {
    return new MembershipChange(request.toBuilder().addRemove(node).build());
  }

  /**
   * Also removes this member, and has the leader call its {@code fence-command} for it; {@link
   * NodeStatus#evictions} shows the progress.
   *
   * @param reason one line for the fence command; the leader keeps its first 1,000 bytes
   * @throws IllegalStateException if this change already evicts a member
   */
  public MembershipChange evict(int node, String reason) {
    if (request.getEvict() != 0) {
      throw new IllegalStateException(
          "this change already evicts node " + request.getEvict() + "; evict one at a time");
    }
    String start = reason.substring(0, Math.min(reason.length(), MOST_REASON_CHARS));
    return new MembershipChange(
        request.toBuilder().addRemove(node).setEvict(node).setReason(start).build());
  }

  /**
   * Also skips the check that enough voters answer. Normally the leader refuses a change of voters
   * unless a majority of the current and a majority of the new voters have answered recently and
   * are caught up. A forced change that lacks one of these majorities stops the cluster: it commits
   * nothing, elects no leader and accepts no other change until enough voters are back.
   */
  public MembershipChange force() {
    return new MembershipChange(request.toBuilder().setForce(true).build());
  }

  ChangeMembershipRequest request() {
    return request;
  }
}
