package dev.palisade.harness.internal.split;

/**
 * One observation of a node: a line of {@code nodes.jsonl}.
 *
 * @param nanos when it started; the observed state held at some time between then and the start of
 *     the node's next observation
 * @param life {@code up}, {@code paused} or {@code down}
 * @param role in capital letters; empty if the node did not answer
 * @param term 0 if the node did not answer, or did not tell it
 */
record NodeObservation(long nanos, String life, String role, long term) {
  boolean isUp() {
    return life.equals("up");
  }

  boolean isDown() {
    return life.equals("down");
  }

  boolean isAnswered() {
    return !role.isEmpty();
  }

  boolean leads() {
    return role.equals("LEADER");
  }
}
