package dev.palisade.kv.admin;

/**
 * How much of a limit is used.
 *
 * @param advice what frees it
 */
public record LimitUse(String name, long used, long limit, String advice) {}
