package dev.palisade.harness.run;

import dev.palisade.harness.net.NetKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The options of a run.
 *
 * @param nodes 1 to 9; partitions are only interesting with three or more
 * @param net how the nodes are connected
 * @param nemesis names of faults and of fault families, separated by commas; {@code all}, or {@code
 *     none}
 * @param duration how long the calm and the random faults last; forced failovers, healing, final
 *     reads and checks come on top
 * @param calm how long clients work before the first fault; shorter than {@code duration}
 * @param seed determines the operations and the order of faults
 * @param workers number of concurrent clients, 1 to 1,000
 * @param perSecond maximum rate of operations, over all workers; above 0
 * @param store the parent directory; each run gets its own directory in it
 * @param keep whether to keep the nodes' data even if no violation was found
 * @param checkBudget time limit for each linearizability search
 * @param command how to repeat the run, for the report
 * @param version the system's version, for the report
 */
public record ChaosOptions(
    int nodes,
    NetKind net,
    String nemesis,
    Duration duration,
    Duration calm,
    long seed,
    int workers,
    double perSecond,
    Path store,
    boolean keep,
    Duration checkBudget,
    String command,
    String version) {
  public ChaosOptions {
    require(nodes >= 1 && nodes <= 9, "invalid number of nodes " + nodes + "; expected 1 to 9");
    require(
        duration.isPositive(), "invalid run time " + duration.toMillis() + " ms; must be above 0");
    require(!calm.isNegative(), "invalid calm " + calm.toMillis() + " ms; must be 0 or more");
    require(
        calm.compareTo(duration) < 0,
        "a calm of %d ms leaves no time for faults in a run of %d ms; shorten it"
            .formatted(calm.toMillis(), duration.toMillis()));
    require(
        workers >= 1 && workers <= 1_000,
        "invalid number of workers " + workers + "; expected 1 to 1000");
    require(perSecond > 0, "invalid rate " + perSecond + " operations/s; must be above 0");
    require(checkBudget.isPositive(), "the time budget of checks must be above 0");
  }

  /**
   * Defaults: partitions, kills and pauses for one minute, ten workers, a random seed.
   *
   * @param store the parent directory; the run gets its own directory in it
   */
  public static ChaosOptions of(int nodes, NetKind net, Path store) {
    return new ChaosOptions(
        nodes,
        net,
        "partition,kill,pause",
        Duration.ofMinutes(1),
        Duration.ZERO,
        ThreadLocalRandom.current().nextLong(1_000_000_000),
        10,
        300,
        store,
        false,
        Duration.ofMinutes(1),
        "",
        "");
  }

  /** A copy with other faults. */
  public ChaosOptions nemesis(String names) {
    return new ChaosOptions(
        nodes,
        net,
        names,
        duration,
        calm,
        seed,
        workers,
        perSecond,
        store,
        keep,
        checkBudget,
        command,
        version);
  }

  /** A copy with another duration. */
  public ChaosOptions duration(Duration other) {
    return new ChaosOptions(
        nodes,
        net,
        nemesis,
        other,
        calm,
        seed,
        workers,
        perSecond,
        store,
        keep,
        checkBudget,
        command,
        version);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
