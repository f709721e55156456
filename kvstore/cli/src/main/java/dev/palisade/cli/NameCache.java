package dev.palisade.cli;

import java.security.Security;

/**
 * How long the JVM remembers the address of a name. By default that is 30 s, and 10 s for a name
 * without one, but a peer that restarts in a container has a new address at once.
 */
final class NameCache {
  private NameCache() {}

  /** One second, unless a flag of the JVM says otherwise. Call it before the first lookup. */
  static void keepBriefly() {
    Security.setProperty(
        "networkaddress.cache.ttl", System.getProperty("sun.net.inetaddr.ttl", "1"));
    Security.setProperty(
        "networkaddress.cache.negative.ttl",
        System.getProperty("sun.net.inetaddr.negative.ttl", "1"));
  }
}
