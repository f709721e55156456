package dev.palisade.harness.workload;

import dev.palisade.checker.history.History;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What clients do during a run, and what must hold afterwards. Immutable. */
public interface Workload {
  /** The name on the command line, such as {@code fenced-register}. */
  String name();

  /** One sentence for {@code palisade chaos list}: what clients do, and what must hold. */
  String explanation();

  /** The minimum number of workers. */
  default int leastWorkers() {
    return 1;
  }

  /** The size in MiB of a small disk that each node needs for this workload; 0 for none. */
  default int diskMib() {
    return 0;
  }

  /**
   * Whether it needs the cluster for itself, and reads the metrics of its nodes. Its {@link #load}
   * then has an end, and the run lasts until then, however soon the faults end.
   */
  default boolean runsAlone() {
    return false;
  }

  /**
   * The operations while faults are injected; endless, unless it {@link #runsAlone}.
   *
   * @param seed determines the operations
   */
  Generator load(long seed);

  /**
   * The final operations after healing; ends once the system serves them.
   *
   * @param keys all keys that operations were asked to work on, each once, in order of first use
   */
  Generator last(List<Object> keys);

  /**
   * The function with which {@link #last} reads each key, if it reads key by key. If the final read
   * of a key did not succeed, the key's final value is unknown.
   */
  default Optional<String> lastRead() {
    return Optional.empty();
  }

  /**
   * The functions that must succeed at least once if they are invoked at all, because otherwise the
   * checks have tested nothing. Does not include functions that a correct system may always refuse
   * in a short run, such as a compare-and-set that always finds another value, or the release of a
   * lock that was never acquired.
   */
  Set<String> mustSucceed();

  /**
   * Whether its clients write with stale tokens, and record each refusal as {@code fenced}. A run
   * then waits for some of these refusals after its failovers.
   */
  default boolean sendsStaleTokens() {
    return false;
  }

  /**
   * Checks the history.
   *
   * @param history the history of this workload only; may be incomplete
   */
  List<CheckResult> judge(History history, Judging judging) throws IOException;
}
