package dev.palisade.kv.edge.wire;

import dev.palisade.proto.kv.Member;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.List;

/** The members as answers show them. */
public final class WireMembers {
  private WireMembers() {}

  /** Ascending by id. */
  public static List<Member> of(Membership membership) {
    return membership.members().stream().map(node -> of(membership, node)).toList();
  }

  private static Member of(Membership membership, NodeId node) {
    Member.Builder wire =
        Member.newBuilder().setNode(node.value()).setVoter(membership.isVoter(node));
    MemberAddress address = membership.addresses().get(node);
    if (address != null) {
      wire.setPeerEndpoint(address.peer()).setClientEndpoint(address.client());
    }
    MemberProfile profile = membership.profileOf(node);
    if (profile != null) {
      wire.setName(profile.name())
          .addAllPeerUrls(profile.peerUrls())
          .addAllClientUrls(profile.clientUrls())
          .setAddedAsVoter(profile.isAddedAsVoter());
    }
    return wire.build();
  }
}
