package dev.palisade.raft.transport;

import com.google.protobuf.ByteString;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.raft.Endpoint;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.log.format.MembershipCodec;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the members tell each other about themselves: a short text, and the address from their own
 * settings. Both travel with every beat, and are not stored. Thread-safe.
 */
public final class Announcements {
  public static final int MOST_CHARACTERS = 300;

  private final NodeId self;
  private final Predicate<NodeId> isPeer;
  private final Map<NodeId, String> texts = new ConcurrentHashMap<>();

  private final Map<NodeId, MemberAddress> addresses = new ConcurrentHashMap<>();
  private final Set<NodeId> heard = ConcurrentHashMap.newKeySet();
  private volatile ByteString ownAddress = ByteString.EMPTY;

  Announcements(NodeId self, Predicate<NodeId> isPeer) {
    this.self = self;
    this.isPeer = isPeer;
  }

  /**
   * Sets the text of this node. Connected peers have it within a fraction of a second.
   *
   * @throws IllegalArgumentException if it has more than 300 characters
   */
  public void announce(String text) {
    if (text.length() > MOST_CHARACTERS) {
      throw new IllegalArgumentException(
          "an announcement of %d characters exceeds %d; use a shorter one"
              .formatted(text.length(), MOST_CHARACTERS));
    }
    texts.put(self, text);
  }

  /** Sets the address of this node. */
  public void announce(MemberAddress own) {
    addresses.put(self, own);
    ownAddress = ByteString.copyFrom(MembershipCodec.encodeAddress(own));
  }

  /** The addresses of this node, and of the peers that have announced one since the last call. */
  public SortedMap<NodeId, MemberAddress> takeAddresses() {
    TreeMap<NodeId, MemberAddress> fresh = new TreeMap<>(addresses);
    fresh.keySet().removeIf(node -> !heard.remove(node) && !node.equals(self));
    return fresh;
  }

  /** Where a named peer last said that it is; null for any other node. */
  @Nullable InetSocketAddress locationOf(NodeId peer) {
    MemberAddress address = addresses.get(peer);
    if (address == null || address.profile() == null || address.defect() != null) {
      return null;
    }
    Endpoint endpoint = Endpoint.parse(address.peer());
    return InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port());
  }

  /** What this node or a peer announced last; empty if nothing since this node started. */
  public String of(NodeId node) {
    return texts.getOrDefault(node, "");
  }

  PeerFrame attachTo(PeerFrame beat) {
    return beat.toBuilder().setAnnouncement(of(self)).setOwnAddress(ownAddress).build();
  }

  /**
   * @throws IllegalArgumentException if the address is damaged
   */
  void received(NodeId from, PeerFrame beat) {
    if (!beat.getOwnAddress().isEmpty()) {
      MemberAddress address =
          MembershipCodec.decodeAddress(beat.getOwnAddress().asReadOnlyByteBuffer());
      boolean isNew = addresses.put(from, address) == null;
      heard.add(from);
      if (isNew) {
        addresses.keySet().removeIf(node -> !node.equals(self) && !isPeer.test(node));
        heard.retainAll(addresses.keySet());
      }
    }
    String text = beat.getAnnouncement();
    if (text.length() <= MOST_CHARACTERS && !text.equals(of(from))) {
      texts.put(from, text);
      texts.keySet().removeIf(node -> !node.equals(self) && !isPeer.test(node));
    }
  }
}
