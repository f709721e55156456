package dev.palisade.sim;

import dev.palisade.sim.fault.Fault;
import dev.palisade.sim.world.World;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of one run.
 *
 * @param violation null if no oracle found anything
 * @param traceHash the same for identical runs
 * @param simulatedNanos the simulated duration
 * @param events turns, arrivals and timers
 * @param leaders the number of terms that had a leader
 * @param operations the number of client operations that ended, in any way
 * @param operationKinds the same by kind of operation
 * @param unknown how many of them ended with an unknown outcome
 * @param snapshotsTaken snapshots that replicas took of their own state
 * @param snapshotsInstalled snapshots that replicas installed because they were too far behind
 * @param membershipsChanged completed membership changes
 * @param lossesRepaired how often a replica lost part of its log or state and recovered it
 * @param quarantines states that were dropped because they were wrong or damaged
 * @param comparisons comparisons of all replicas' states
 * @param applied the number of applied log entries
 * @param leaseNanos how long all leases of clients have lived, in total
 * @param zombies holders of locks that wrote after their lease had expired, and were refused
 * @param faults by kind, in the order of their declaration
 * @param limitsReached how often each limit was reached; only for ordinary life
 */
public record RunReport(
    Scenario scenario,
    @Nullable Failure violation,
    long traceHash,
    long simulatedNanos,
    long events,
    long leaders,
    long operations,
    Map<String, Long> operationKinds,
    long unknown,
    long snapshotsTaken,
    long snapshotsInstalled,
    long membershipsChanged,
    long lossesRepaired,
    long quarantines,
    long comparisons,
    long applied,
    long leaseNanos,
    long zombies,
    Map<Fault.Kind, Integer> faults,
    Map<String, Long> limitsReached) {
  /**
   * What an oracle found.
   *
   * @param oracle its name
   * @param atNanos of simulated time
   */
  public record Failure(String oracle, String message, long atNanos) {}

  /** For a run without damage and without changes of members. */
  static RunReport of(
      Scenario scenario,
      @Nullable Failure failure,
      World world,
      Map<String, Long> answered,
      long unknown,
      Map<Fault.Kind, Integer> faults) {
    return new RunReport(
        scenario,
        failure,
        world.trace().hash(),
        world.scheduler().nowNanos(),
        world.scheduler().ran(),
        world.leaders(),
        answered.values().stream().mapToLong(Long::longValue).sum() + unknown,
        answered,
        unknown,
        world.counts().snapshotsTaken(),
        world.counts().snapshotsInstalled(),
        0,
        0,
        0,
        world.counts().comparisons(),
        world.oracles().applied().lastIndex(),
        world.oracles().holders().leaseNanos(),
        0,
        faults,
        Map.of());
  }

  public long seed() {
    return scenario.seed();
  }

  public boolean isClean() {
    return violation == null;
  }
}
