package dev.palisade.harness.internal.split;

import java.util.List;

/**
 * A period during which a node could not reach enough others.
 *
 * @param rule why it counts as cut off
 */
record CutOff(int node, Span span, Rule rule) {
  /** Why a node counts as cut off. */
  enum Rule {
    /** It reached less than a majority of the members, which were known for the whole period. */
    MAJORITY,
    /** It reached no other node at all; for part of the period the members were not known. */
    NOBODY
  }

  /** How many periods each rule has judged, for people; empty if the first rule applied to all. */
  static String byRule(List<CutOff> cuts) {
    long nobody = cuts.stream().filter(cut -> cut.rule == Rule.NOBODY).count();
    return nobody == 0
        ? ""
        : "; %d of these were cuts from a majority of the known members, and %d from all nodes during a membership change"
            .formatted(cuts.size() - nobody, nobody);
  }
}
