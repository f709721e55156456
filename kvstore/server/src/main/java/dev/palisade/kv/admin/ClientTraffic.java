package dev.palisade.kv.admin;

import dev.palisade.kv.edge.observe.EdgeFigures;

/**
 * The connections of clients, and the bytes that they carried.
 *
 * @param connections open now, and the limit
 * @param calls likewise, with streams
 */
public record ClientTraffic(
    EdgeFigures.Share connections, EdgeFigures.Share calls, long receivedBytes, long sentBytes) {}
