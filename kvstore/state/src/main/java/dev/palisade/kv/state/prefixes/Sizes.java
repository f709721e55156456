package dev.palisade.kv.state.prefixes;

import java.util.List;

/**
 * What a prefix holds.
 *
 * @param children the largest first, by the bytes of their keys and history
 * @param rest all children that are not listed
 */
public record Sizes(Row total, List<Row> children, Row rest) {
  /**
   * @param name what follows the prefix; empty for the total and the rest
   * @param history overwritten and deleted versions that are not compacted
   */
  public record Row(Name name, Amount live, Amount history) {}
}
