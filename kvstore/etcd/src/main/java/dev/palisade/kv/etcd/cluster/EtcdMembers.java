package dev.palisade.kv.etcd.cluster;

import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.proto.etcd.ClusterGrpc;
import dev.palisade.proto.etcd.Member;
import dev.palisade.proto.etcd.MemberAddRequest;
import dev.palisade.proto.etcd.MemberAddResponse;
import dev.palisade.proto.etcd.MemberListRequest;
import dev.palisade.proto.etcd.MemberListResponse;
import dev.palisade.proto.etcd.MemberUpdateRequest;
import dev.palisade.proto.etcd.MemberUpdateResponse;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.Replica;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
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
    EtcdCall<MemberListResponse> call = new EtcdCall<>(node, observer);
    Runnable answer =
        () ->
            call.answer(
                MemberListResponse.newBuilder()
                    .setHeader(node.header())
                    .addAllMembers(members())
                    .build());
    if (request.getLinearizable()) {
      replica.read(new CaughtUp(node, call, answer));
    } else {
      answer.run();
    }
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
    return membership.members().stream().map(id -> member(id, membership)).toList();
  }

  private Member member(NodeId id, Membership membership) {
    Member.Builder member =
        Member.newBuilder()
            .setID(id.value())
            .setName(id.toString())
            .setIsLearner(!membership.isVoter(id));
    MemberAddress address = membership.addresses().get(id);
    if (address != null) {
      member.addPeerURLs(scheme + "://" + address.peer());
    }
    String url = urls.apply(id);
    if (!url.isEmpty()) {
      member.addClientURLs(url);
    }
    return member.build();
  }
}
