package dev.palisade.harness.fault;

import dev.palisade.harness.client.NodeClient;
import java.util.Optional;

/** The clients of a run, through which the {@link Nemesis} learns what its faults have done. */
public interface RunClients {
  /** Opens a client that calls only this node; empty if the system has none. */
  Optional<NodeClient> open(int node);

  /** How many operations of the workloads have succeeded so far. */
  long successes();

  /** How many have certainly failed so far. */
  default long failures() {
    return 0;
  }

  /** How many have ended with an unknown outcome so far. */
  default long unknownOutcomes() {
    return 0;
  }

  /** Whether an operation that began before this time of the run has not ended yet. */
  default boolean hasCallOpenSince(long nanos) {
    return false;
  }

  /** How often a node has reported its role so far. */
  long reports(int node);

  /** Called once, between the forced failovers and the random faults. */
  void failoversEnded();
}
