package dev.palisade.raft;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A member as etcd's tools know it. They find it by its name or by the exact text of a URL. A
 * member with a profile is a <em>named</em> member.
 *
 * @param name empty until the member has run
 * @param peerUrls never empty; peers dial the first
 * @param clientUrls empty until the member has run
 * @param isAddedAsVoter whether the leader promotes it unasked while it is a learner
 */
public record MemberProfile(
    String name, List<String> peerUrls, List<String> clientUrls, boolean isAddedAsVoter) {
  /** The limit for each of the two lists. */
  public static final int MOST_URLS = 8;

  /**
   * @throws IllegalArgumentException if there is no peer URL, or a text or a list is too long
   */
  public MemberProfile {
    if (peerUrls.isEmpty()) {
      throw new IllegalArgumentException("a member needs a peer URL");
    }
    requireStorable("name", name);
    peerUrls = checked("peer URL", peerUrls);
    clientUrls = checked("client URL", clientUrls);
  }

  /** A member that the leader does not promote unasked. */
  public MemberProfile(String name, List<String> peerUrls, List<String> clientUrls) {
    this(name, peerUrls, clientUrls, false);
  }

  /**
   * The {@code HOST:PORT} of a URL with http or https and without a path; null for any other text.
   */
  public static @Nullable String endpointOf(String url) {
    if (!url.startsWith("http://") && !url.startsWith("https://")) {
      return null;
    }
    String endpoint = url.substring(url.indexOf("//") + 2);
    return Endpoint.defectOf(endpoint) == null ? endpoint : null;
  }

  /** The name, the peer URLs and the client URLs. */
  public List<String> texts() {
    return Stream.of(List.of(name), peerUrls, clientUrls).flatMap(List::stream).toList();
  }

  private static List<String> checked(String what, List<String> urls) {
    if (urls.size() > MOST_URLS) {
      throw new IllegalArgumentException(
          "a member has at most %d %ss, but this one has %d"
              .formatted(MOST_URLS, what, urls.size()));
    }
    urls.forEach(url -> requireStorable(what, url));
    return List.copyOf(urls);
  }

  private static void requireStorable(String what, String text) {
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException(
          "a %s is not valid Unicode; use another one".formatted(what));
    }
    if (text.getBytes(StandardCharsets.UTF_8).length > MemberAddress.MAX_BYTES) {
      throw new IllegalArgumentException(
          "the %s that begins with '%s' exceeds %d bytes; use a shorter one"
              .formatted(what, text.substring(0, 20), MemberAddress.MAX_BYTES));
    }
  }
}
