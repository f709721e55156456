package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.Endpoint;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Who gives an {@link Answer}. Equal senders are one node. */
public sealed interface Sender {
  /**
   * A node that says who it is.
   *
   * @param addresses where its settings and its cluster say that peers reach it, as HOST:PORT
   * @param id null unless it runs
   */
  record Named(List<String> addresses, @Nullable NodeId id) implements Sender {
    /** The URLs of a member, its address as a peer, and the one in its settings. */
    public static final int MOST_ADDRESSES = MemberProfile.MOST_URLS + 2;

    public Named {
      addresses = List.copyOf(addresses);
      if (addresses.isEmpty() || addresses.size() > MOST_ADDRESSES) {
        throw new IllegalArgumentException("a node with " + addresses.size() + " addresses");
      }
      for (String address : addresses) {
        var _ = Endpoint.parse(address);
      }
    }
  }

  /** No node of this cluster has answered. */
  record Nobody() implements Sender {}

  /**
   * The node with this address in its settings.
   *
   * @param member the same node in a list of members, which may spell the address differently
   */
  static Sender of(String address, @Nullable MemberAddress member, @Nullable NodeId id) {
    List<String> all = new ArrayList<>();
    if (member != null) {
      all.add(member.peer());
      if (member.profile() instanceof MemberProfile profile) {
        profile.peerUrls().stream()
            .map(MemberProfile::endpointOf)
            .filter(Objects::nonNull)
            .forEach(all::add);
      }
    }
    all.add(address);
    all.removeIf(each -> Endpoint.defectOf(each) != null);
    // Nobody can ask for a node without a valid address.
    return all.isEmpty() ? new Nobody() : new Named(all.stream().distinct().toList(), id);
  }
}
