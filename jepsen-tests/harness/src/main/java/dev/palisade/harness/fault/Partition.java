package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.net.Impairment;
import dev.palisade.harness.net.Link;
import dev.palisade.harness.net.Net;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A temporary cut of links.
 *
 * @param leastNodes the shape needs this many nodes
 */
record Partition(String name, String explanation, int leastNodes, Shape shape) implements Fault {
  /** Chooses the links to cut. */
  interface Shape {
    Cut cut(Cluster cluster, RandomGenerator rng);
  }

  /** The links to cut, and a description. */
  record Cut(String text, List<Link> links) {
    /** Isolates some nodes from all others. */
    static Cut apart(Cluster cluster, List<Integer> some) {
      List<Integer> others = Victims.others(cluster, some);
      return new Cut(Victims.show(some) + " | " + Victims.show(others), Link.between(some, others));
    }

    Injection inject(Cluster cluster) {
      if (links.isEmpty()) {
        return Injected.missed(text + ": nothing to cut with so few nodes");
      }
      Net.Hold hold = cluster.net().impair(links, new Impairment.Cut());
      return Injected.links(text, links, hold::off);
    }
  }

  @Override
  public Family family() {
    return Family.PARTITION;
  }

  /** Some partitions last long enough to judge what a node does on its own. */
  @Override
  public Span span() {
    return new Span(Span.SHORT.leastMillis(), Span.LONG.mostMillis());
  }

  @Override
  public Optional<String> unavailableReason(Environment here) {
    return here.nodes() < leastNodes
        ? Optional.of(
            "needs at least %d nodes; the cluster has %d".formatted(leastNodes, here.nodes()))
        : Optional.empty();
  }

  @Override
  public Injection begin(Cluster cluster, RandomGenerator rng) {
    return shape.cut(cluster, rng).inject(cluster);
  }
}
