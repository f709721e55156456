package dev.palisade.client.internal.engine;

import java.net.URI;
import java.net.URISyntaxException;

/** The form of a node's address. */
public final class HostAndPort {
  /** The length of the longest name in the DNS. */
  private static final int MAX_HOST_CHARS = 253;

  private static final int MAX_CHARS = 300;

  private HostAndPort() {}

  /**
   * Whether this has the form host:port: a host that is valid in a URI, without a zone, and a port
   * from 1 to 65,535. Nodes use the same rule for the addresses of members.
   */
  public static boolean isValid(String text) {
    try {
      URI uri = new URI("//" + text);
      return uri.getHost() != null
          && uri.getHost().length() <= MAX_HOST_CHARS
          && text.indexOf('%') < 0
          && text.length() <= MAX_CHARS
          && uri.getPort() >= 1
          && uri.getPort() <= 65_535
          && text.equals(uri.getHost() + ":" + uri.getPort());
    } catch (URISyntaxException malformed) {
      return false;
    }
  }
}
