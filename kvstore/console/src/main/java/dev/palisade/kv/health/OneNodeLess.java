package dev.palisade.kv.health;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Whether the cluster could lose any one of its voters and still carry its current load. When a
 * node fails, its clients move to another one, and commits need the slower of the remaining disks.
 * Stateless, thread-safe.
 */
final class OneNodeLess {
  /** A thread or a disk that is busier than this cannot keep up with peaks. */
  static final double FULL = 0.9;

  private static final String WARNING = "one node less would not hold this load: ";

  private OneNodeLess() {}

  /**
   * How busy a voter is; each share is from 0 to 1.
   *
   * @param cpu the processors of its machine
   * @param replicating the busier one of the threads that write the log and apply it
   * @param serving the thread that serves clients
   */
  record Load(int node, double cpu, double replicating, double serving) {}

  /**
   * The warning, or nothing if any one of these voters may fail. Clusters of one or two voters get
   * none, since they cannot lose a node at any load.
   *
   * @param voters how many there are
   * @param answering the load of those that answer
   */
  static Optional<String> warning(int voters, List<Load> answering) {
    int majority = voters / 2 + 1;
    if (voters < 3 || answering.isEmpty()) {
      return Optional.empty();
    }
    if (answering.size() <= majority) {
      return Optional.of(
          String.format(
              Locale.ROOT,
              "one node less would stop the cluster: %d of %d voters answer, and it needs %d",
              answering.size(),
              voters,
              majority));
    }
    return answering.stream()
        .flatMap(lost -> without(lost, answering, majority).stream())
        .findFirst();
  }

  private static Optional<String> without(Load lost, List<Load> answering, int majority) {
    List<Load> rest = answering.stream().filter(each -> each.node() != lost.node()).toList();
    Load needed =
        rest.stream()
            .sorted(Comparator.comparingDouble(Load::replicating))
            .toList()
            .get(majority - 1);
    if (needed.replicating() >= FULL) {
      return warning(
          "without n%d, each commit needs n%d, which is %.0f %% busy with replication",
          lost.node(), needed.node(), needed.replicating());
    }
    Load next = rest.stream().min(Comparator.comparingDouble(Load::serving)).orElseThrow();
    if (next.serving() + lost.serving() >= FULL) {
      return warning(
          "with the clients of n%d, n%d would be %.0f %% busy serving them",
          lost.node(), next.node(), next.serving() + lost.serving());
    }
    Load idlest = rest.stream().min(Comparator.comparingDouble(Load::cpu)).orElseThrow();
    return idlest.cpu() >= FULL
        ? warning(
            "without n%d, the node with the most processor time left is n%d, which is %.0f %% busy",
            lost.node(), idlest.node(), idlest.cpu())
        : Optional.empty();
  }

  private static Optional<String> warning(String why, int lost, int other, double share) {
    return Optional.of(WARNING + String.format(Locale.ROOT, why, lost, other, 100 * share));
  }
}
