package dev.palisade.kv.etcd.cluster;

import dev.palisade.kv.edge.wire.WireMembers;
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
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.NamedMembers;
import dev.palisade.raft.replica.Replica;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** etcd's service Cluster. {@link MemberIds} has the ids that it shows. */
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
    Consumer<Membership> answer =
        members ->
            call.answer(
                MemberListResponse.newBuilder()
                    .setHeader(node.header())
                    .addAllMembers(shown(WireMembers.of(members)))
                    .build());
    if (request.getLinearizable()) {
      call.withMembers(answer);
    } else {
      answer.accept(replica.membership());
    }
  }

  @Override
  public void memberRemove(
      MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> observer) {
    LeaderAction<MemberRemoveResponse> action = new LeaderAction<>(node, replica, observer);
    action.withMembers(
        members -> {
          NodeId member = action.memberOf(members, request.getID());
          if (member == null) {
            action.refuse(Status.NOT_FOUND, "member not found");
            return;
          }
          if (members.isOnlyVoter(member)) {
            // A learner may be about to become a voter.
            action.retry(
                EtcdErrors.known(
                    Status.FAILED_PRECONDITION,
                    "re-configuration failed due to not enough started members"));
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
          NodeId member = action.memberOf(members, request.getID());
          if (member == null) {
            action.refuse(Status.NOT_FOUND, "member not found");
          } else if (!isLearner(members, member)) {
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
    LeaderAction<MemberAddResponse> action = new LeaderAction<>(node, replica, observer);
    List<String> peerUrls = sorted(request.getPeerURLsList());
    OperatorRequest.Builder add = OperatorRequest.newBuilder();
    add.getChangeBuilder()
        .getByUrlBuilder()
        .addAllPeerUrls(peerUrls)
        .setAddedAsVoter(!request.getIsLearner());
    action.withMembers(
        members -> {
          if (accepts(action, members, peerUrls, null)) {
            action.run(add, done -> added(membersAfter(done), peerUrls));
          }
        });
  }

  @Override
  public void memberUpdate(
      MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> observer) {
    LeaderAction<MemberUpdateResponse> action = new LeaderAction<>(node, replica, observer);
    List<String> peerUrls = sorted(request.getPeerURLsList());
    action.withMembers(
        members -> {
          NodeId member = action.memberOf(members, request.getID());
          if (member == null) {
            action.refuse(Status.NOT_FOUND, "member not found");
          } else if (accepts(action, members, peerUrls, member)) {
            OperatorRequest.Builder move = OperatorRequest.newBuilder();
            move.getChangeBuilder()
                .getByUrlBuilder()
                .setNode(member.value())
                .addAllPeerUrls(peerUrls);
            action.run(
                move,
                done ->
                    MemberUpdateResponse.newBuilder()
                        .setHeader(node.header())
                        .addAllMembers(membersAfter(done))
                        .build());
          }
        });
  }

  /** In etcd, a member that was added as a voter is never a learner. */
  static boolean isLearner(Membership members, NodeId member) {
    return !members.isVoter(member) && !NamedMembers.awaitsPromotion(members, member);
  }

  /**
   * Whether a member can have these peer URLs; if not, this has dealt with the call.
   *
   * @param member null for a new one
   */
  private static boolean accepts(
      LeaderAction<?> action, Membership members, List<String> peerUrls, @Nullable NodeId member) {
    MemberAddress address;
    try {
      address = MemberAddress.of(new MemberProfile("", peerUrls, List.of()));
    } catch (IllegalArgumentException invalid) {
      action.refuse(Status.INVALID_ARGUMENT, "given member URLs are invalid");
      return false;
    }
    if (members.addresses().entrySet().stream()
        .anyMatch(other -> !other.getKey().equals(member) && address.overlaps(other.getValue()))) {
      action.refuse(Status.FAILED_PRECONDITION, "Peer URLs already exists");
      return false;
    }
    return true;
  }

  private static List<String> sorted(List<String> urls) {
    return urls.stream().map(String::strip).sorted().toList();
  }

  private MemberAddResponse added(List<Member> members, List<String> peerUrls) {
    MemberAddResponse.Builder answer =
        MemberAddResponse.newBuilder().setHeader(node.header()).addAllMembers(members);
    members.stream()
        .filter(each -> each.getPeerURLsList().equals(peerUrls))
        .forEach(answer::setMember);
    return answer.build();
  }

  /** As the leader has them; this node may not have the change yet. */
  private List<Member> membersAfter(OperatorAnswer change) {
    return shown(change.getChange().getMembersList());
  }

  private List<Member> shown(List<dev.palisade.proto.kv.Member> members) {
    return members.stream()
        .map(this::shown)
        .sorted(Comparator.comparingLong(Member::getID))
        .toList();
  }

  private Member shown(dev.palisade.proto.kv.Member member) {
    NodeId id = new NodeId(member.getNode());
    boolean isNamed = member.getPeerUrlsCount() > 0;
    Member.Builder shown =
        Member.newBuilder()
            .setID(MemberIds.of(node.clusterId(), id, isNamed))
            .setName(isNamed ? member.getName() : id.toString())
            .addAllPeerURLs(member.getPeerUrlsList())
            .addAllClientURLs(member.getClientUrlsList())
            .setIsLearner(!member.getVoter() && !member.getAddedAsVoter());
    if (!isNamed && !member.getPeerEndpoint().isEmpty()) {
      shown.addPeerURLs(scheme + "://" + member.getPeerEndpoint());
    }
    String url = urls.apply(id);
    if (shown.getClientURLsCount() == 0 && !shown.getName().isEmpty() && !url.isEmpty()) {
      shown.addAllClientURLs(List.of(url.split(",", -1)));
    }
    return shown.build();
  }
}
