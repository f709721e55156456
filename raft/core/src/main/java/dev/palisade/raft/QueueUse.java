package dev.palisade.raft;

/**
 * How full a bounded queue is, for observers.
 *
 * @param name as the metrics show it
 * @param length how many elements it has now
 * @param limit how many it may have
 */
public record QueueUse(String name, long length, long limit) {}
