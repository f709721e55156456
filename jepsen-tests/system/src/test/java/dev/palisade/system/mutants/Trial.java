package dev.palisade.system.mutants;

import java.util.List;
import java.util.Set;

/**
 * A mutant, the chaos run that should detect it, and the check that does.
 *
 * @param mutants the mutants to combine, the one under test first. The others are needed if their
 *     mechanisms would also prevent the damage. Servers that lack only the mechanisms of the others
 *     are the control: the same checks must find no violation there
 * @param workload {@link StayingReaders#LABEL}, or names as {@code palisade chaos run --workload}
 *     takes them
 * @param nemesis names as {@code palisade chaos run --nemesis} takes them
 * @param seconds how long clients and faults are active in one run; a longer run has longer faults
 * @param mostRuns the maximum number of runs, each with another seed, until the trial fails
 * @param checks the names of the checks that look for the damage that this mechanism prevents; one
 *     of them must find it
 */
record Trial(
    List<String> mutants,
    String workload,
    String nemesis,
    int seconds,
    int mostRuns,
    Set<String> checks) {
  /** The nemesis makes this check during the run. */
  static final String FORCED_CUT = "failover: the leader is cut off";

  private static final String CHECK_QUORUM = "check-quorum-off";
  private static final Set<String> REGISTER = Set.of("register: linearizable per key");
  private static final Set<String> COUNTER =
      Set.of(
          "counter: each add counts once",
          "counter: within the bounds of certain and possible adds");

  /** All trials. */
  static List<Trial> all() {
    return List.of(
        // The README's partition test, which gets one try.
        new Trial(
            List.of("leader-goes-on-alone"),
            "fenced-register,bank",
            "partition",
            20,
            1,
            Set.of(FORCED_CUT)),
        // A leader that is cut off may answer for the length of a good lease. Only an answer that
        // is out of date tells it from one that asks nobody, and from a lease that is too long.
        new Trial(
            List.of("local-leader-reads", CHECK_QUORUM),
            StayingReaders.LABEL,
            "partition-leader",
            40,
            4,
            REGISTER),
        new Trial(
            List.of("wall-clock-lease", CHECK_QUORUM),
            StayingReaders.LABEL,
            "clock-step,partition-leader",
            40,
            16,
            REGISTER),
        new Trial(
            List.of("acknowledge-before-fsync"), "counter", "disk-power-loss", 40, 4, COUNTER),
        new Trial(
            List.of("lower-token-accepted"),
            "fenced-register",
            "kill,pause",
            20,
            8,
            Set.of(
                "fenced register: no stale write lands", "fenced register: linearizable per key")),
        new Trial(
            List.of("repeated-command-runs-again"),
            "counter",
            "kill,partition-leader",
            20,
            8,
            COUNTER),
        new Trial(
            List.of(CHECK_QUORUM),
            "register",
            "partition-leader",
            40,
            4,
            Set.of("a leader without a quorum steps down")),
        new Trial(
            List.of("pre-vote-off"),
            "register",
            "partition-one",
            40,
            4,
            Set.of("an isolated node does not campaign")));
  }

  /** The name on the command line, which is that of the mutant under test. */
  String name() {
    return mutants.getFirst();
  }

  /** The mutants of the control; empty if the mutant is tested alone. */
  List<String> control() {
    return mutants.subList(1, mutants.size());
  }

  @Override
  public String toString() {
    return name();
  }
}
