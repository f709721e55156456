package dev.palisade.client;

/**
 * What a client has done since it was built, for observers; see {@link PalisadeClient#counts}.
 *
 * @param retries calls that it sent again
 * @param throttled calls that it refused itself, because the leader is overloaded
 * @param sessions that it opened; more than one means that the first one expired
 */
public record ClientCounts(long retries, long throttled, long sessions) {}
