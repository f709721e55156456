package dev.palisade.client;

import dev.palisade.client.internal.engine.HostAndPort;
import java.util.List;
import java.util.stream.Stream;

/** The form of a node's address. */
final class Endpoints {
  private Endpoints() {}

  static String requireValid(String endpoint) {
    if (!HostAndPort.isValid(endpoint)) {
      throw new IllegalArgumentException(
          "endpoint must be host:port (as node-1:7002, 127.0.0.1:7002 or [::1]:7002; no underscores), was '"
              + endpoint
              + "'");
    }
    return endpoint;
  }

  /** The valid endpoints in a text that separates them by commas; at least one. */
  static List<String> split(String list) {
    List<String> parts =
        Stream.of(list.split(",")).map(String::strip).filter(part -> !part.isEmpty()).toList();
    if (parts.isEmpty()) {
      throw new IllegalArgumentException("no endpoint in '" + list + "'; expected host:port");
    }
    parts.forEach(Endpoints::withoutScheme);
    return parts;
  }

  /** Whether it is a URL that demands TLS. */
  static boolean isHttps(String endpoint) {
    return endpoint.startsWith("https://");
  }

  /** The host:port of an endpoint that may be a URL with http or https. */
  static String withoutScheme(String endpoint) {
    return requireValid(endpoint.replaceFirst("^https?://([^/]*)/?$", "$1"));
  }

  /** The same, for a client that uses TLS for all of its connections or for none. */
  static String forClient(String endpoint, boolean hasTls) {
    if (hasTls ? endpoint.startsWith("http://") : isHttps(endpoint)) {
      throw new IllegalArgumentException(
          "cannot use '%s': this client connects %s TLS; use a URL with %s"
              .formatted(
                  endpoint,
                  hasTls ? "with" : "without",
                  hasTls ? "https, or no certificates" : "http"));
    }
    return withoutScheme(endpoint);
  }
}
