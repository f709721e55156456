package dev.palisade.client.internal.engine;

/**
 * What an engine has done since its start, for observers. Immutable.
 *
 * @param retries calls that were sent again
 * @param throttled calls that were refused in the client, because the leader is overloaded
 * @param sessions that were opened
 */
public record EngineCounts(long retries, long throttled, long sessions) {
  static final EngineCounts NONE = new EngineCounts(0, 0, 0);

  EngineCounts withRetries(int more) {
    return new EngineCounts(retries + more, throttled, sessions);
  }

  EngineCounts withThrottled() {
    return new EngineCounts(retries, throttled + 1, sessions);
  }

  EngineCounts withSession() {
    return new EngineCounts(retries, throttled, sessions + 1);
  }
}
