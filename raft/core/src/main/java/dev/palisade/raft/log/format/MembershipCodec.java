package dev.palisade.raft.log.format;

import dev.palisade.raft.Eviction;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A configuration as the payload of an entry, big-endian:
 *
 * <pre>
 *  0  1  version: 1
 *  1  1  feature level; 0 for 1
 *  2  2  count of evictions; 0 below feature level 3
 *  4  4  count of voters, at least 1
 *  8  4  count of outgoing voters, 0 unless joint
 * 12  4  count of learners
 * 16  4  count of retired nodes
 * 20  4  count of addresses
 * 24     the node ids, 4 bytes each: voters, outgoing, learners, retired, each ascending
 *        the addresses, ascending by node: id (4), bytes of each (2, 2), peer, client, in UTF-8;
 *        if the top bit of the peer's length is set, a profile follows: 1 if added as a voter (1),
 *        counts of peer and client URLs (1, 1), then the name and the URLs, each as bytes (2), UTF-8
 *        the evictions, the oldest first: node (4), caller or 0 (4), number (8), 1 if stopped (2),
 *        bytes of the reason (2), the reason in UTF-8
 * </pre>
 *
 * Static and thread-safe.
 */
public final class MembershipCodec {
  private static final byte VERSION = 1;
  private static final int IDS_AT = 24;
  private static final int HAS_PROFILE = 0x8000; // On disk, never renumber.

  /** More than any cluster has of one kind; the bytes may come from a faulty peer. */
  private static final int MOST_IDS = Membership.MOST_RETIRED + 2 * Membership.MOST_MEMBERS;

  private MembershipCodec() {}

  /** The payload, read-only, of {@link Membership#payloadBytes}. */
  public static ByteBuffer encode(Membership membership) {
    ByteBuffer payload = ByteBuffer.allocate(membership.payloadBytes());
    int level = membership.featureLevel();
    payload.put(VERSION).put((byte) (level == FeatureLevel.OLDEST ? 0 : level));
    payload.putShort((short) membership.evictions().size());
    payload.putInt(membership.voters().size());
    payload.putInt(membership.outgoing().size());
    payload.putInt(membership.learners().size());
    payload.putInt(membership.retired().size());
    payload.putInt(membership.addresses().size());
    for (List<NodeId> group : groups(membership)) {
      group.forEach(node -> payload.putInt(node.value()));
    }
    membership.addresses().forEach((node, address) -> put(payload.putInt(node.value()), address));
    membership.evictions().forEach(eviction -> put(payload, eviction));
    return payload.flip().asReadOnlyBuffer();
  }

  /**
   * The configuration of a payload; its position does not move.
   *
   * @throws BadRecordException if it is not a configuration, or has a version that this program
   *     does not know
   */
  public static Membership decode(ByteBuffer payload) {
    ByteBuffer bytes = payload.slice();
    if (bytes.remaining() < IDS_AT) {
      throw new BadRecordException("a membership of " + bytes.remaining() + " bytes");
    }
    int level = bytes.get(1);
    int evictions = Short.toUnsignedInt(bytes.getShort(2));
    if (bytes.get(0) != VERSION || level < 0) {
      throw new BadRecordException(
          "a membership of version " + bytes.get(0) + "; this program knows version " + VERSION);
    }
    if (evictions > (level < FeatureLevel.DRAINING ? 0 : Membership.MOST_EVICTIONS)) {
      throw new BadRecordException(
          "a membership of "
              + evictions
              + " evictions at feature level "
              + Math.max(level, FeatureLevel.OLDEST));
    }
    int voters = bytes.getInt(4);
    int outgoing = bytes.getInt(8);
    int learners = bytes.getInt(12);
    int retired = bytes.getInt(16);
    int addresses = bytes.getInt(20);
    boolean negative = (outgoing | learners | retired | addresses) < 0;
    boolean isTooLong =
        IntStream.of(voters, outgoing, learners, retired, addresses).max().orElse(0) > MOST_IDS;
    long least = IDS_AT + 4L * voters + 4L * outgoing + 4L * learners + 4L * retired;
    if (voters < 1 || negative || isTooLong || least + 8L * addresses > bytes.remaining()) {
      throw new BadRecordException(
          "a membership of %d voters, %d outgoing, %d learners, %d retired, %d addresses in %d bytes"
              .formatted(voters, outgoing, learners, retired, addresses, bytes.remaining()));
    }
    bytes.position(IDS_AT);
    Membership membership =
        new Membership(
            ids(bytes, voters),
            ids(bytes, outgoing),
            ids(bytes, learners),
            ids(bytes, retired),
            addresses(bytes, addresses),
            Math.max(level, FeatureLevel.OLDEST),
            evictions(bytes, evictions));
    if (bytes.hasRemaining()) {
      throw new BadRecordException(bytes.remaining() + " bytes after a membership");
    }
    return membership;
  }

  /** One address as a membership has it, without the id. */
  public static ByteBuffer encodeAddress(MemberAddress address) {
    ByteBuffer bytes = ByteBuffer.allocate(address.encodedBytes());
    put(bytes, address);
    return bytes.flip();
  }

  /**
   * The address with which these bytes begin; their position does not move.
   *
   * @throws BadRecordException if there is none
   */
  public static MemberAddress decodeAddress(ByteBuffer bytes) {
    return address(bytes.slice());
  }

  private static List<List<NodeId>> groups(Membership membership) {
    return List.of(
        membership.voters(), membership.outgoing(), membership.learners(), membership.retired());
  }

  private static void put(ByteBuffer payload, MemberAddress address) {
    byte[] peer = address.peer().getBytes(StandardCharsets.UTF_8);
    byte[] client = address.client().getBytes(StandardCharsets.UTF_8);
    MemberProfile profile = address.profile();
    payload.putShort((short) (peer.length | (profile == null ? 0 : HAS_PROFILE)));
    payload.putShort((short) client.length).put(peer).put(client);
    if (profile != null) {
      payload.put((byte) (profile.isAddedAsVoter() ? 1 : 0));
      payload.put((byte) profile.peerUrls().size()).put((byte) profile.clientUrls().size());
      for (String text : profile.texts()) {
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        payload.putShort((short) encoded.length).put(encoded);
      }
    }
  }

  private static void put(ByteBuffer payload, Eviction eviction) {
    NodeId caller = eviction.caller();
    byte[] reason = eviction.reason().getBytes(StandardCharsets.UTF_8);
    payload.putInt(eviction.node().value()).putInt(caller == null ? 0 : caller.value());
    payload.putLong(eviction.number()).putShort((short) (eviction.isStopped() ? 1 : 0));
    payload.putShort((short) reason.length).put(reason);
  }

  private static List<Eviction> evictions(ByteBuffer bytes, int count) {
    List<Eviction> evictions = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      if (bytes.remaining() < 20) {
        throw new BadRecordException("a membership ends within an eviction");
      }
      int node = bytes.getInt();
      int caller = bytes.getInt();
      long number = bytes.getLong();
      int stopped = bytes.getShort();
      boolean isValid = caller == 0 ? number == 0 && stopped == 0 : caller > 0 && number > 0;
      if (node < 1 || !isValid || (stopped & ~1) != 0) {
        throw new BadRecordException(
            "an eviction of node %d with caller %d, number %d and state %d in a membership"
                .formatted(node, caller, number, stopped));
      }
      String reason = text(bytes, bytes.getShort(), Eviction.MOST_REASON_BYTES, "a reason");
      NodeId by = caller == 0 ? null : new NodeId(caller);
      evictions.add(new Eviction(new NodeId(node), reason, by, number, stopped == 1));
    }
    return evictions;
  }

  private static TreeMap<NodeId, MemberAddress> addresses(ByteBuffer bytes, int count) {
    TreeMap<NodeId, MemberAddress> addresses = new TreeMap<>();
    int before = 0;
    for (int i = 0; i < count; i++) {
      int id = within(bytes, 8).getInt();
      if (id <= before) {
        throw new BadRecordException(
            "the address of node " + id + " follows that of node " + before + " in a membership");
      }
      addresses.put(new NodeId(id), address(bytes));
      before = id;
    }
    return addresses;
  }

  private static MemberAddress address(ByteBuffer bytes) {
    int peer = Short.toUnsignedInt(within(bytes, 4).getShort());
    int client = bytes.getShort();
    return new MemberAddress(
        address(bytes, peer & ~HAS_PROFILE),
        address(bytes, client),
        (peer & HAS_PROFILE) == 0 ? null : profile(bytes));
  }

  private static MemberProfile profile(ByteBuffer bytes) {
    int flags = within(bytes, 3).get();
    int peers = bytes.get();
    int clients = bytes.get();
    if ((flags & ~1) != 0
        || peers < 1
        || clients < 0
        || Math.max(peers, clients) > MemberProfile.MOST_URLS) {
      throw new BadRecordException(
          "a member with flags %d, %d peer URLs and %d client URLs in a membership"
              .formatted(flags, peers, clients));
    }
    return new MemberProfile(
        texts(bytes, 1).getFirst(), texts(bytes, peers), texts(bytes, clients), flags == 1);
  }

  private static List<String> texts(ByteBuffer bytes, int count) {
    List<String> texts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      texts.add(text(bytes, within(bytes, 2).getShort(), MemberAddress.MAX_BYTES, "a name or URL"));
    }
    return texts;
  }

  private static ByteBuffer within(ByteBuffer bytes, int needed) {
    if (bytes.remaining() < needed) {
      throw new BadRecordException("a membership ends within an address");
    }
    return bytes;
  }

  private static String address(ByteBuffer bytes, int length) {
    return text(bytes, length, MemberAddress.MAX_BYTES, "an address");
  }

  private static String text(ByteBuffer bytes, int length, int mostBytes, String what) {
    if (length < 0 || length > mostBytes || length > bytes.remaining()) {
      throw new BadRecordException(what + " of " + length + " bytes in a membership");
    }
    byte[] encoded = new byte[length];
    bytes.get(encoded);
    String text = new String(encoded, StandardCharsets.UTF_8);
    if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), encoded)) {
      throw new BadRecordException(what + " in a membership that is not UTF-8: " + text);
    }
    return text;
  }

  private static List<NodeId> ids(ByteBuffer bytes, int count) {
    List<NodeId> ids = new ArrayList<>(count);
    int before = 0;
    for (int i = 0; i < count; i++) {
      int id = bytes.getInt();
      if (id <= before) {
        throw new BadRecordException("node " + id + " follows node " + before + " in a membership");
      }
      ids.add(new NodeId(id));
      before = id;
    }
    return ids;
  }
}
