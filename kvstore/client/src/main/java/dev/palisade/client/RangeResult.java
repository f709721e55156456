package dev.palisade.client;

import java.util.List;

/**
 * The result of reading a range.
 *
 * @param kvs in the requested order
 * @param count the number of keys in the whole range if the query counts, sorts or filters, and in
 *     a whole transaction; otherwise -1
 * @param more whether the range has more keys than were returned
 * @param revision the revision that was read
 * @param stale whether the answer came from the state of one replica and may be out of date
 */
public record RangeResult(
    List<KeyValue> kvs, long count, boolean more, long revision, boolean stale)
    implements OperationResult {
  public RangeResult {
    kvs = List.copyOf(kvs);
  }

  /** The result for a range without keys. */
  RangeResult ofNothing() {
    return new RangeResult(List.of(), Math.min(count, 0), false, revision, stale);
  }
}
