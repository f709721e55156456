package dev.palisade.kv.server.config;

import dev.palisade.raft.transport.PeerScheme;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The schemes in the setting {@code listen-peers}.
 *
 * @param schemes empty for a node that has TLS with all peers or with none
 */
public record PeerListeners(Map<InetSocketAddress, PeerScheme> schemes) {
  /** The value for a node that has no port for peers. */
  public static final String NONE = "none";

  static PeerListeners read(GivenSettings given, boolean hasCertificate) {
    if (!given.text(ConfigKey.LISTEN_PEERS).contains("://")) {
      return new PeerListeners(Map.of());
    }
    List<PortUrl> urls =
        given.parsed(
            ConfigKey.LISTEN_PEERS,
            text ->
                Stream.of(text.split(",", -1))
                    .map(each -> parse(each.strip(), hasCertificate))
                    .toList());
    Map<InetSocketAddress, PeerScheme> schemes = new HashMap<>();
    for (PortUrl url : urls) {
      if (url.hasTls() && !hasCertificate) {
        throw given.wrong(
            ConfigKey.LISTEN_PEERS,
            "has an https URL, which needs a certificate; set tls or peer-cert-file");
      }
      PeerScheme scheme = url.hasTls() ? PeerScheme.HTTPS : PeerScheme.HTTP;
      if (schemes.computeIfAbsent(url.address(), _ -> scheme) != scheme) {
        throw given.wrong(
            ConfigKey.LISTEN_PEERS,
            "has http and https on %s; give each a port of its own"
                .formatted(MemberEndpoints.show(url.address())));
      }
    }
    boolean allowsPlainText =
        schemes.containsValue(PeerScheme.HTTP) || given.isTrue(ConfigKey.INSECURE);
    return new PeerListeners(allowsPlainText ? Map.copyOf(schemes) : Map.of());
  }

  static PortUrl parse(String text, boolean hasTlsByDefault) {
    PortUrl url = PortUrl.parse(text, hasTlsByDefault);
    if (url.isUnix()) {
      throw new IllegalArgumentException(
          "names a Unix socket, but peers use TCP; expected http://HOST:PORT or https://HOST:PORT");
    }
    return url;
  }

  /** Whether this address is listed as http. */
  public boolean isPlain(InetSocketAddress address) {
    return schemes.get(address) == PeerScheme.HTTP;
  }

  boolean areAllPlain() {
    return !schemes.isEmpty() && !schemes.containsValue(PeerScheme.HTTPS);
  }
}
