package dev.palisade.client;

/**
 * How much of a limit of the cluster or of a node is used.
 *
 * @param name such as "fences" or "leases"
 * @param advice what frees it, for people
 */
public record LimitUse(String name, long used, long limit, String advice) {}
