package dev.palisade.harness.split;

import dev.palisade.checker.history.History;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Checks whether a run of Palisade servers showed split brain, or behaviour that would lead to it.
 */
public final class SplitBrain {
  private final Path faults;
  private final Path nodes;
  private final int count;

  /**
   * Reads the files of a run.
   *
   * @param faults {@code faults.jsonl}
   * @param nodes {@code nodes.jsonl}
   * @param count how many nodes the run started with
   */
  public SplitBrain(Path faults, Path nodes, int count) {
    this.faults = faults;
    this.nodes = nodes;
    this.count = count;
  }

  /** Checks the answers that clients got and what nodes reported about themselves. */
  public List<CheckResult> judge(History history, Judging judging) throws IOException {
    RecordedFaults disturbances = RecordedFaults.read(faults);
    NodeObservations observations = NodeObservations.read(nodes);
    Connectivity connectivity = new Connectivity(count, disturbances, observations);
    List<CutOff> withoutMajority = connectivity.withoutMajority();
    LongCuts longCuts = new LongCuts(disturbances, observations);
    return List.of(
        OneNodePerTerm.check(history, judging),
        NothingWhileCutOff.check(history, withoutMajority, judging, observations::numberOf),
        LeaderWithoutQuorum.check(withoutMajority, longCuts),
        IsolatedNodeCheck.check(connectivity.hearingNobody(), longCuts));
  }
}
