package dev.palisade.kv.admin;

/**
 * The calls that went between this node and others, since it started.
 *
 * @param sent to a leader
 * @param taken from followers
 */
public record ForwardedCalls(long sent, long taken) {}
