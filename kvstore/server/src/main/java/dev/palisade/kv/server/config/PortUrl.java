package dev.palisade.kv.server.config;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An address, and whether TLS is spoken there.
 *
 * @param address not resolved
 */
public record PortUrl(boolean hasTls, InetSocketAddress address) {
  /** Compose gives services such names. etcd's clients dial them, but gRPC for Java does not. */
  private static final Pattern WITH_UNDERSCORE =
      Pattern.compile("^http://((?=[^:]*_)[\\w.-]+)(:\\d+)$");

  /**
   * Parses {@code http://HOST:PORT}, {@code https://HOST:PORT} or {@code HOST:PORT}.
   *
   * @param hasTlsByDefault for the form without a scheme
   * @throws IllegalArgumentException saying what is wrong with it
   */
  static PortUrl parse(String text, boolean hasTlsByDefault) {
    String[] parts = text.split("://", 2);
    if (parts.length == 1) {
      return new PortUrl(hasTlsByDefault, MemberEndpoints.endpoint(text));
    }
    String scheme = parts[0].toLowerCase(Locale.ROOT);
    if (!scheme.equals("http") && !scheme.equals("https")) {
      throw new IllegalArgumentException(
          "has the scheme '%s'; expected http or https".formatted(parts[0]));
    }
    return new PortUrl(scheme.equals("https"), MemberEndpoints.endpoint(parts[1]));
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

  /** Whether its host is the wildcard of IPv4 or IPv6. */
  public boolean isOnAllAddresses() {
    return address.getHostString().matches("0\\.0\\.0\\.0|\\[?[0:]+]?");
  }

  public PortUrl withHost(String host) {
    return new PortUrl(hasTls, InetSocketAddress.createUnresolved(host, address.getPort()));
  }

  @Override
  public String toString() {
    return (hasTls ? "https://" : "http://") + MemberEndpoints.show(address);
  }
}
