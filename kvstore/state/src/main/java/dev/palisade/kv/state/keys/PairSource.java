package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.RangeQuery;

/**
 * Where the pairs are that an answer has left out.
 *
 * @param firstKeys if positive, only so many of the lowest keys are sorted
 * @param beforeSub only the changes of the revision with a lower sub-number count
 */
public record PairSource(RangeQuery range, long firstKeys, long revision, int beforeSub) {
  /** For a complete revision. */
  static final int ALL_CHANGES = Integer.MAX_VALUE;

  /** Another selection from the same keys at the same moment. */
  public PairSource selecting(RangeQuery other, long ofFirstKeys) {
    return new PairSource(other.within(range.keys()), ofFirstKeys, revision, beforeSub);
  }
}
