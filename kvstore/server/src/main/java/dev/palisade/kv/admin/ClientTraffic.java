package dev.palisade.kv.admin;

import dev.palisade.kv.edge.observe.EdgeFigures;

/**
 * The connections of clients, and the bytes that they carried.
 *
 * @param connections open now, and the limit
 */
public record ClientTraffic(EdgeFigures.Share connections, long receivedBytes, long sentBytes) {}
