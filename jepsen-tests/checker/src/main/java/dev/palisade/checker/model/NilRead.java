package dev.palisade.checker.model;

/** How to interpret a successful observation that returned null. */
public enum NilRead {
  /** Nothing was there: no value, an empty queue, an empty set. The result is checked. */
  ABSENT,
  /** The result was not recorded, as in Knossos. It is possible in every state. */
  UNKNOWN,
  /**
   * Nobody has chosen, which is the default. A history is undecided if its verdict depends on the
   * choice. A single {@linkplain Model#step step} is that of {@link #ABSENT}.
   */
  UNSPECIFIED
}
