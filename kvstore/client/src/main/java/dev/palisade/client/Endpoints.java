package dev.palisade.client;

import dev.palisade.client.engine.HostAndPort;

/** The form of a node's address. */
final class Endpoints {
  private Endpoints() {}

  static String requireValid(String endpoint) {
    if (!HostAndPort.isValid(endpoint)) {
      throw new IllegalArgumentException(
          "endpoint must be host:port (as node-1:7001, 127.0.0.1:7001 or [::1]:7001; no underscores), was '"
              + endpoint
              + "'");
    }
    return endpoint;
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
