package dev.palisade.kv.server.config;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An address, and whether TLS is spoken there.
 *
 * @param socket a host that is not resolved and its port, or the path of a Unix socket
 */
public record PortUrl(boolean hasTls, SocketAddress socket) {
  private static final int MOST_PATH_BYTES = 106;

  /** Compose gives services such names. etcd's clients dial them, but gRPC for Java does not. */
  private static final Pattern WITH_UNDERSCORE =
      Pattern.compile("^http://((?=[^:]*_)[\\w.-]+)(:\\d+)$");

  /**
   * Parses {@code http://HOST:PORT}, {@code unix://PATH}, the same with an s for TLS, or {@code
   * HOST:PORT}.
   *
   * @param hasTlsByDefault for the form without a scheme
   * @throws IllegalArgumentException saying what is wrong with it
   */
  public static PortUrl parse(String text, boolean hasTlsByDefault) {
    String[] parts = text.split("://", 2);
    if (parts.length == 1) {
      return new PortUrl(hasTlsByDefault, withAnyPort(text));
    }
    String scheme = parts[0].toLowerCase(Locale.ROOT);
    return switch (scheme) {
      case "http", "https" -> new PortUrl(scheme.equals("https"), withAnyPort(parts[1]));
      case "unix", "unixs" -> new PortUrl(scheme.equals("unixs"), unixSocket(parts[1]));
      default ->
          throw new IllegalArgumentException(
              "has the scheme '%s'; expected http, https, unix or unixs".formatted(parts[0]));
    };
  }

  /** Other endpoints have no port 0, so this checks the host with another port. */
  static InetSocketAddress withAnyPort(String text) {
    InetSocketAddress checked = MemberEndpoints.endpoint(text.replaceFirst(":0$", ":1"));
    return text.endsWith(":0")
        ? InetSocketAddress.createUnresolved(checked.getHostString(), 0)
        : checked;
  }

  private static SocketAddress unixSocket(String path) {
    if (path.isEmpty() || path.getBytes(StandardCharsets.UTF_8).length > MOST_PATH_BYTES) {
      throw new IllegalArgumentException(
          "needs a path of 1 to %d bytes for a Unix socket".formatted(MOST_PATH_BYTES));
    }
    return UnixDomainSocketAddress.of(path);
  }

  /** As {@link #parse}, for a URL that this node only tells to clients. */
  static PortUrl parseAdvertised(String text, boolean hasTlsByDefault) {
    Matcher parts = WITH_UNDERSCORE.matcher(text);
    return parts.matches()
        ? parse(dialable(text), false).withHost(parts.group(1))
        : parse(text, hasTlsByDefault);
  }

  /** The URL with the wildcard in place of a host with an underscore. */
  static String dialable(String url) {
    return WITH_UNDERSCORE.matcher(url).replaceFirst("http://0.0.0.0$2");
  }

  /** These URLs, with commas. */
  public static String join(List<PortUrl> urls) {
    return urls.stream().map(PortUrl::toString).collect(Collectors.joining(","));
  }

  /** {@code HOST:PORT}, or a path. */
  public static String show(SocketAddress socket) {
    return socket instanceof InetSocketAddress tcp ? MemberEndpoints.show(tcp) : socket.toString();
  }

  public boolean isUnix() {
    return socket instanceof UnixDomainSocketAddress;
  }

  /** A Unix socket has none. */
  public InetSocketAddress address() {
    return (InetSocketAddress) socket;
  }

  /** Whether the system chooses a free port. */
  public boolean hasAnyPort() {
    return !isUnix() && address().getPort() == 0;
  }

  /** Whether its host is the wildcard of IPv4 or IPv6. */
  public boolean isOnAllAddresses() {
    return !isUnix() && address().getHostString().matches("0\\.0\\.0\\.0|\\[?[0:]+]?");
  }

  public PortUrl withHost(String host) {
    return new PortUrl(hasTls, InetSocketAddress.createUnresolved(host, address().getPort()));
  }

  @Override
  public String toString() {
    return (isUnix() ? "unix" : "http") + (hasTls ? "s://" : "://") + show(socket);
  }
}
