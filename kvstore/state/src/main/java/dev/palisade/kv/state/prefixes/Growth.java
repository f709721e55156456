package dev.palisade.kv.state.prefixes;

import java.util.List;

/**
 * How many more keys and bytes a prefix has than a short time ago; negative for fewer.
 *
 * @param millis how long ago
 * @param children in the order in which they were asked for
 * @param rest all other children
 * @param fastest at any depth, the most keys first. A key counts only for the longest that it has
 */
public record Growth(long millis, List<Amount> children, Amount rest, List<Growing> fastest) {
  /** A prefix in full, which has gained keys. */
  public record Growing(byte[] prefix, Amount amount) {}

  public Amount total() {
    return children.stream().reduce(rest, Amount::plus);
  }
}
