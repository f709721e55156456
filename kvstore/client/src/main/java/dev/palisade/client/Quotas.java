package dev.palisade.client;

import java.util.List;

/**
 * How many bytes the keys below a prefix may take, with their newest values. A write that would
 * exceed a quota ends with an {@link OverQuotaException}. While roles are enforced, these calls
 * need the verb {@code admin}. Thread-safe. Calls end in the same ways as those of {@link
 * PalisadeClient}.
 */
public final class Quotas {
  private final Calls calls;

  Quotas(Calls calls) {
    this.calls = calls;
  }

  /**
   * Sets the quota of a prefix, or changes its limit. The first time, this counts the keys below
   * the prefix, 10,000 with each request; the limit is in force once all are counted.
   *
   * @param prefix at most 256 bytes; empty for all keys
   * @param limitBytes at least 0; if more is used already, the store refuses only writes that add
   *     more
   * @return how many bytes are used
   * @throws UnknownOutcomeException also if a request after the first one is refused
   */
  public long set(Bytes prefix, long limitBytes) {
    Quota quota = calls.await(QuotaRequests.set(prefix, limitBytes));
    try {
      while (!quota.counted()) {
        quota = calls.await(QuotaRequests.set(prefix, limitBytes));
      }
    } catch (RefusedException later) {
      throw new UnknownOutcomeException(
          "the quota of '"
              + prefix
              + "' exists, but is not in force until all keys are counted; set it again: "
              + later.getMessage(),
          later);
    }
    return quota.usedBytes();
  }

  /** Ends the quota of a prefix. */
  public void remove(Bytes prefix) {
    calls.await(QuotaRequests.remove(prefix));
  }

  /** All quotas, by prefix. */
  public List<Quota> list() {
    return calls.await(QuotaRequests.list());
  }
}
