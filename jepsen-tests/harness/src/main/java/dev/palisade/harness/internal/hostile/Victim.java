package dev.palisade.harness.internal.hostile;

import dev.palisade.harness.net.Address;

/**
 * A node that is attacked.
 *
 * @param client where it listens for clients
 * @param peers where it listens for other nodes
 */
record Victim(Address client, Address peers) {
  /** Reads what {@link #toString} writes. */
  static Victim parse(String text) {
    String[] parts = text.split("/", 2);
    return new Victim(Address.parse(parts[0]), Address.parse(parts[1]));
  }

  /** {@code host:port/host:port}. */
  @Override
  public String toString() {
    return client + "/" + peers;
  }
}
