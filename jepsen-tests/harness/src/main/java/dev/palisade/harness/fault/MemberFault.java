package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.cluster.Members;
import dev.palisade.harness.fault.Fault.Exclusive;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Membership changes and leadership transfers. Joining and leaving take as long as the cluster
 * needs, and the cluster counts as recovered only when they are complete.
 *
 * @param exclusives as for any fault
 * @param leastNodes the minimum number of nodes; a smaller cluster cannot spare one
 */
record MemberFault(
    String name, String explanation, Set<Exclusive> exclusives, int leastNodes, Injector action)
    implements Fault {
  /** A joining node has no data yet, and a node that has left no longer counts. */
  private static final Set<Exclusive> CHANGES = Set.of(Exclusive.MEMBERS, Exclusive.COPY);

  /** Injects it. */
  interface Injector {
    Injection begin(Cluster cluster, Members members, RandomGenerator rng);
  }

  static List<Fault> all() {
    return List.of(
        new MemberFault(
            "grow",
            "A node joins the cluster and leaves it at healing.",
            CHANGES,
            1,
            MemberFault::grow),
        new MemberFault(
            "shrink",
            "A node leaves the cluster; at healing it rejoins, empty and with a new id.",
            CHANGES,
            3,
            MemberFault::shrink),
        new MemberFault(
            "replace",
            "A node is killed for good, and an empty one with a new id replaces it.",
            CHANGES,
            3,
            MemberFault::replace),
        new MemberFault(
            "transfer",
            "Leadership is transferred to the first other node that accepts it.",
            Set.of(Exclusive.MEMBERS),
            2,
            MemberFault::transfer));
  }

  private static Injection grow(Cluster cluster, Members members, RandomGenerator rng) {
    int node =
        cluster.slots().stream()
            .filter(place -> !cluster.nodes().contains(place))
            .findFirst()
            .orElseThrow(() -> new ClusterException("every node is already a member"));
    members.admit(node);
    return Injected.nodes("n" + node + " joins", List.of(node), () -> members.dismiss(node));
  }

  private static Injection shrink(Cluster cluster, Members members, RandomGenerator rng) {
    int node = Victims.one(cluster, rng);
    members.dismiss(node);
    return Injected.nodes("n" + node + " leaves", List.of(node), () -> members.admit(node));
  }

  private static Injection replace(Cluster cluster, Members members, RandomGenerator rng) {
    int node = Victims.one(cluster, rng);
    members.replace(node);

    return Injected.nodes(
        "n%d replaced, now with a new id".formatted(node), List.of(node), () -> {});
  }

  private static Injection transfer(Cluster cluster, Members members, RandomGenerator rng) {
    List<String> refusals = new ArrayList<>();
    for (int to : Victims.shuffled(cluster, rng)) {
      Optional<String> refusal = members.transfer(to);
      if (refusal.isEmpty()) {
        return Injected.nodes("leadership transferred to n" + to, List.of(to), () -> {});
      }
      refusals.add("to n%d: %s".formatted(to, refusal.get()));
    }
    return Injected.missed("leadership not transferred " + String.join("; ", refusals));
  }

  @Override
  public Family family() {
    return Family.MEMBERSHIP;
  }

  @Override
  public Span span() {
    return Span.LONG;
  }

  @Override
  public Optional<String> unavailableReason(Environment here) {
    if (!here.membership()) {
      return Optional.of("membership of this system cannot be changed here");
    }
    return here.nodes() < leastNodes
        ? Optional.of(
            "needs at least %d nodes; the cluster has %d".formatted(leastNodes, here.nodes()))
        : Optional.empty();
  }

  @Override
  public Injection begin(Cluster cluster, RandomGenerator rng) {
    Members members =
        cluster
            .members()
            .orElseThrow(() -> new ClusterException("membership of this system cannot be changed"));
    return action.begin(cluster, members, rng);
  }
}
