package dev.palisade.raft;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of a member: one for its peers and one for its clients, each as {@code HOST:PORT}.
 * Both must be an {@link Endpoint}. The leader refuses a membership change with an invalid address.
 * If one is in the log nevertheless, the link to that member stays down.
 *
 * @param client may be empty for a named member
 * @param profile of a named member; otherwise null
 */
public record MemberAddress(String peer, String client, @Nullable MemberProfile profile) {
  /** The limit for each of the two, in bytes of UTF-8. */
  public static final int MAX_BYTES = 300;

  public MemberAddress {
    requireShort(peer);
    requireShort(client);
  }

  /** A member without a name. */
  public MemberAddress(String peer, String client) {
    this(peer, client, null);
  }

  /**
   * A named member, which serves all clients at its client URLs.
   *
   * @throws IllegalArgumentException if a peer URL is invalid
   */
  public static MemberAddress of(MemberProfile profile) {
    for (String url : profile.peerUrls()) {
      if (MemberProfile.endpointOf(url) == null) {
        throw new IllegalArgumentException(
            "invalid peer URL '"
                + url
                + "'; expected http://HOST:PORT or https://HOST:PORT, where the host is an address or a name of letters, digits and hyphens");
      }
    }
    String peer = endpointsOf(profile.peerUrls()).getFirst();
    String host = Endpoint.parse(peer).host();
    // A URL with another host may be that of a load balancer, or work only on the member's machine.
    String client =
        endpointsOf(profile.clientUrls()).stream()
            .map(Endpoint::parse)
            .map(each -> each.isWildcard() ? new Endpoint(host, each.port()) : each)
            .min(
                Comparator.comparing((Endpoint each) -> !each.host().equalsIgnoreCase(host))
                    .thenComparing(Endpoint::isLoopback))
            .map(Endpoint::toString)
            .orElse("");
    return new MemberAddress(peer, client, profile);
  }

  /** Why nobody can connect to one of the two, as a sentence; null if both are valid. */
  public @Nullable String defect() {
    String ofPeer = Endpoint.defectOf(peer);
    return ofPeer != null || (profile != null && client.isEmpty())
        ? ofPeer
        : Endpoint.defectOf(client);
  }

  /** Whether one of these endpoints is also one of the other member's. */
  public boolean overlaps(MemberAddress other) {
    List<String> others = other.exclusive();
    return exclusive().stream()
        .anyMatch(own -> others.stream().anyMatch(each -> Endpoint.isSame(own, each)));
  }

  /** Whether peers and clients have the same endpoint: a node cannot listen on it twice. */
  public boolean isOne() {
    return Endpoint.isSame(peer, client);
  }

  /** Its size as {@code MembershipCodec} encodes it. */
  public int encodedBytes() {
    int bytes = 4 + utf8Bytes(peer) + utf8Bytes(client);
    return profile == null
        ? bytes
        : bytes + 3 + profile.texts().stream().mapToInt(text -> 2 + utf8Bytes(text)).sum();
  }

  /** The endpoints that no other member may have. Named members may share their client URLs. */
  private List<String> exclusive() {
    return profile == null ? List.of(peer, client) : endpointsOf(profile.peerUrls());
  }

  private static List<String> endpointsOf(List<String> urls) {
    return urls.stream().map(MemberProfile::endpointOf).filter(Objects::nonNull).toList();
  }

  private static int utf8Bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  private static void requireShort(String address) {
    if (utf8Bytes(address) > MAX_BYTES) {
      throw new IllegalArgumentException(
          "an address has at most " + MAX_BYTES + " bytes, but this one is longer: " + address);
    }
  }
}
