package dev.palisade.kv.etcd.cluster;

import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.proto.etcd.ClusterGrpc;
import dev.palisade.proto.etcd.Member;
import dev.palisade.proto.etcd.MemberAddRequest;
import dev.palisade.proto.etcd.MemberAddResponse;
import dev.palisade.proto.etcd.MemberListRequest;
import dev.palisade.proto.etcd.MemberListResponse;
import dev.palisade.proto.etcd.MemberPromoteRequest;
import dev.palisade.proto.etcd.MemberPromoteResponse;
import dev.palisade.proto.etcd.MemberRemoveRequest;
import dev.palisade.proto.etcd.MemberRemoveResponse;
import dev.palisade.proto.etcd.MemberUpdateRequest;
import dev.palisade.proto.etcd.MemberUpdateResponse;
import dev.palisade.proto.forward.OperatorAnswer;
import dev.palisade.proto.forward.OperatorRequest;
import dev.palisade.proto.kv.ChangeMembershipRequest;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.Replica;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** etcd's service Cluster. The id of a member is that of its node. */
public final class EtcdMembers extends ClusterGrpc.ClusterImplBase {
  private final EtcdNode node;
  private final Replica<?> replica;
  private final String scheme;
  private final Function<NodeId, String> urls;

  /**
   * @param scheme of the members' ports for peers: http or https
   * @param urls the URL of each member's port for etcd; empty if it has none, or if it has not run
   *     since this node started
   */
  public EtcdMembers(
      EtcdNode node, Replica<?> replica, String scheme, Function<NodeId, String> urls) {
    this.node = node;
    this.replica = replica;
    this.scheme = scheme;
    this.urls = urls;
  }

  @Override
  public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> observer) {
    LeaderAction<MemberListResponse> call = new LeaderAction<>(node, replica, observer);
    Runnable answer =
        () ->
            call.answer(
                MemberListResponse.newBuilder()
                    .setHeader(node.header())
                    .addAllMembers(members())
                    .build());
    if (request.getLinearizable()) {
      call.withMembers(_ -> answer.run());
    } else {
      answer.run();
    }
  }

  @Override
  public void memberRemove(
      MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> observer) {
    LeaderAction<MemberRemoveResponse> action = new LeaderAction<>(node, replica, observer);
    action.withMembers(
        members -> {
          NodeId member = LeaderAction.memberOf(members, request.getID());
          if (member == null) {
            action.refuse(Status.NOT_FOUND, "member not found");
            return;
          }
          action.run(
              OperatorRequest.newBuilder()
                  .setChange(ChangeMembershipRequest.newBuilder().addRemove(member.value())),
              done ->
                  MemberRemoveResponse.newBuilder()
                      .setHeader(node.header())
                      .addAllMembers(membersAfter(done))
                      .build());
        });
  }

  @Override
  public void memberPromote(
      MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> observer) {
    LeaderAction<MemberPromoteResponse> action = new LeaderAction<>(node, replica, observer);
    action.withMembers(
        members -> {
          NodeId member = LeaderAction.memberOf(members, request.getID());
          if (member == null) {
            action.refuse(Status.NOT_FOUND, "member not found");
          } else if (members.isVoter(member)) {
            action.refuse(Status.FAILED_PRECONDITION, "can only promote a learner member");
          } else {
            action.run(
                OperatorRequest.newBuilder()
                    .setChange(ChangeMembershipRequest.newBuilder().addPromote(member.value())),
                done ->
                    MemberPromoteResponse.newBuilder()
                        .setHeader(node.header())
                        .addAllMembers(membersAfter(done))
                        .build());
          }
        });
  }

  @Override
  public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> observer) {
    observer.onError(
        EtcdErrors.own(
            Status.UNIMPLEMENTED,
            "a new member needs an id and two addresses; add it with 'palisade member add"
                + " ID=PEER_HOST:PORT,CLIENT_HOST:PORT'"));
  }

  @Override
  public void memberUpdate(
      MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> observer) {
    observer.onError(
        EtcdErrors.own(
            Status.UNIMPLEMENTED,
            "a member keeps its addresses; move it to a new id with 'palisade member replace'"));
  }

  private List<Member> members() {
    Membership membership = replica.membership();
    List<Member> members = new ArrayList<>();
    for (NodeId id : membership.members()) {
      MemberAddress address = membership.addresses().get(id);
      members.add(
          member(id, address == null ? "" : address.peer())
              .setIsLearner(!membership.isVoter(id))
              .build());
    }
    return members;
  }

  /** As the leader has them; this node may not have the change yet. */
  private List<Member> membersAfter(OperatorAnswer change) {
    return change.getChange().getMembersList().stream()
        .map(
            each ->
                member(new NodeId(each.getNode()), each.getPeerEndpoint())
                    .setIsLearner(!each.getVoter())
                    .build())
        .toList();
  }

  private Member.Builder member(NodeId id, String peerEndpoint) {
    Member.Builder member = Member.newBuilder().setID(id.value()).setName(id.toString());
    if (!peerEndpoint.isEmpty()) {
      member.addPeerURLs(scheme + "://" + peerEndpoint);
    }
    String url = urls.apply(id);
    return url.isEmpty() ? member : member.addClientURLs(url);
  }
}
