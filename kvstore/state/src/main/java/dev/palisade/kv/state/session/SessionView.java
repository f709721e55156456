package dev.palisade.kv.state.session;

/**
 * A session for readers.
 *
 * @param ttlMillis how long it lives without a message of its client; the leader measures this
 * @param lastUsedIndex index of the last entry that used it; at first that of the entry that opened
 *     it
 * @param answers how many it keeps for retries
 * @param owner the principal that may use it; empty for everybody
 */
public record SessionView(
    long id, long ttlMillis, long lastUsedIndex, int answers, long answerBytes, String owner) {}
