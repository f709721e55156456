package dev.palisade.harness.internal.split;

import java.util.List;

/**
 * The cuts by which a node can be judged: long enough for the node to notice, and without another
 * fault of that node shortly before or during the cut. So a node is not blamed for a late reaction
 * if its process was paused or its disk hung.
 */
final class LongCuts {
  /** Ten election timeouts. */
  private static final long LEAST_NANOS = 3_000_000_000L;

  /** The effects of a fault may last this long. */
  private static final long BEFORE_NANOS = 2_000_000_000L;

  private final RecordedFaults faults;
  private final NodeObservations observations;

  LongCuts(RecordedFaults faults, NodeObservations observations) {
    this.faults = faults;
    this.observations = observations;
  }

  /** The cuts during which the node answered at least twice after the polls of its grace. */
  List<CutOff> of(List<CutOff> cuts, int gracePolls) {
    return cuts.stream()
        .filter(cut -> isToBeJudged(cut) && answers(cut, gracePolls).size() >= 2)
        .toList();
  }

  private boolean isToBeJudged(CutOff cut) {
    Span span = cut.span();
    Span around = new Span(span.begin() - BEFORE_NANOS, span.end());
    return span.nanos() >= LEAST_NANOS
        && !faults.met(cut.node(), around)
        && observations.within(cut.node(), around).stream().allMatch(NodeObservation::isUp);
  }

  /**
   * The answers of a node during a cut, without the first polls. A poll takes a quarter of a
   * second, plus the time to answer. So the grace grows while the node waits for a processor, as
   * its own timeouts do.
   */
  List<NodeObservation> answers(CutOff cut, int gracePolls) {
    return observations.within(cut.node(), cut.span()).stream()
        .skip(gracePolls)
        .filter(NodeObservation::isAnswered)
        .toList();
  }

  /** Whether the node claimed to lead in its last answer before the cut, or during it. */
  boolean led(CutOff cut) {
    List<NodeObservation> before =
        observations.of(cut.node()).stream()
            .filter(look -> look.isAnswered() && look.nanos() < cut.span().begin())
            .toList();
    return (!before.isEmpty() && before.getLast().leads())
        || answers(cut, 0).stream().anyMatch(NodeObservation::leads);
  }
}
