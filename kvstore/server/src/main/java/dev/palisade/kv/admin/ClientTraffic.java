package dev.palisade.kv.admin;

import dev.palisade.kv.edge.observe.EdgeFigures;

/**
 * The connections of clients, and the bytes that they carried.
 *
 * @param connections open now, and the limit
 */
public record ClientTraffic(EdgeFigures.Share connections, long receivedBytes, long sentBytes) {
  /** That of two ports. The limit is reached as soon as one of them is full. */
  public ClientTraffic plus(ClientTraffic other) {
    long open = connections.used() + other.connections.used();
    return new ClientTraffic(
        new EdgeFigures.Share(open, open + Math.min(free(), other.free())),
        receivedBytes + other.receivedBytes,
        sentBytes + other.sentBytes);
  }

  private long free() {
    return connections.limit() - connections.used();
  }
}
