package dev.palisade.kv.state.lease;

/**
 * What the state knows about a lease.
 *
 * @param remainingMillis how long it lives after an election; less than {@code ttlMillis} only if
 *     it was not renewed for a while
 * @param renewals rises with each renewal through the log
 * @param term in which the log last said how long it lives
 * @param keys how many are attached to it
 * @param places how many it has in locks, held or waiting
 */
public record LeaseView(
    long id,
    long ttlMillis,
    long remainingMillis,
    long renewals,
    long term,
    long keys,
    int places) {
  /** Whether the log says that at most a third of its time is left. */
  public boolean isNearlyOver() {
    return isNearlyOver(remainingMillis, ttlMillis);
  }

  static boolean isNearlyOver(long remainingMillis, long ttlMillis) {
    return remainingMillis <= ttlMillis / 3;
  }
}
