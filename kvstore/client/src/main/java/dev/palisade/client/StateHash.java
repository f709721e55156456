package dev.palisade.client;

/**
 * A hash of the replicated state. All nodes have the same one at the same applied index.
 *
 * @param hash 16 bytes
 * @param contentHash the hash without the membership, 16 bytes: a cluster restored from a backup
 *     starts with the same one
 */
public record StateHash(long appliedIndex, long revision, Bytes hash, Bytes contentHash) {}
