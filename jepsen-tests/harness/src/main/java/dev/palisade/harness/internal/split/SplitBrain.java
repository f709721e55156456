package dev.palisade.harness.internal.split;

import dev.palisade.checker.history.History;
import dev.palisade.harness.cluster.SplitBrainRule;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Checks whether a run showed split brain, or behaviour that would lead to it. */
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
    return judge(
        history,
        judging,
        EnumSet.range(SplitBrainRule.ONE_NODE_PER_TERM, SplitBrainRule.ISOLATED_NODE_KEEPS_TERM));
  }

  /** The same for these rules, instead of the first four. */
  public List<CheckResult> judge(History history, Judging judging, Set<SplitBrainRule> rules)
      throws IOException {
    RecordedFaults disturbances = RecordedFaults.read(faults);
    NodeObservations observations = NodeObservations.read(nodes);
    Connectivity connectivity = new Connectivity(count, disturbances, observations);
    List<CutOff> withoutMajority = connectivity.withoutMajority();
    LongCuts longCuts = new LongCuts(disturbances, observations);
    List<CheckResult> results = new ArrayList<>();
    for (SplitBrainRule rule : new TreeSet<>(rules)) {
      results.add(
          switch (rule) {
            case ONE_NODE_PER_TERM -> OneNodePerTerm.check(history, judging);
            case NOTHING_WHILE_CUT_OFF ->
                NothingWhileCutOff.check(history, withoutMajority, judging, observations::numberOf);
            case LEADER_STEPS_DOWN -> LeaderWithoutQuorum.check(withoutMajority, longCuts);
            case ISOLATED_NODE_KEEPS_TERM ->
                IsolatedNodeCheck.check(connectivity.hearingNobody(), longCuts);
            case LEADER_HAS_COMMITTED_ENTRIES -> LeaderCompleteness.check(nodes);
          });
    }
    return results;
  }
}
