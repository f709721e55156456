package dev.palisade.kv.state.keys;

/**
 * What a state machine has done to keys since it was opened. It is no part of the state.
 *
 * @param creations the puts of keys that did not exist
 */
public record KeyChanges(long puts, long creations, long deletions) {
  /** How many more keys exist. */
  public long growth() {
    return creations - deletions;
  }
}
