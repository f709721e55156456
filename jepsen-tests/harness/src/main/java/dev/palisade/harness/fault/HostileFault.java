package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.Attacks;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterException;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** A client or a stranger that attacks the nodes through their own interfaces. */
record HostileFault(String name, String explanation) implements Fault {
  /** Long enough for an attack's process to start and to repeat its round. */
  private static final Span SPAN = new Span(5_000, 30_000);

  static List<Fault> all() {
    return List.of(
        new HostileFault(
            "large-answers",
            "A client asks for hundreds of values of 1 MiB and ranges of 4 MiB at the same time."),
        new HostileFault(
            "deaf-streams",
            "Clients ask for ranges of 4 MiB and never read an answer; then they open 2,000 idle"
                + " streams, and 2,000 idle connections."),
        new HostileFault(
            "oversized-batches",
            "A client sends batches of more operations than allowed after valid ones."),
        new HostileFault(
            "scans",
            "A client asks for 100 counts of all keys and 100 recomputed hashes at a time."),
        new HostileFault(
            "garbage",
            "A client sends bytes that are not HTTP/2, and malformed messages to every method."),
        new HostileFault(
            "hoarding",
            "A client fills the store with fences, protected prefixes, sessions and kept answers."),
        new HostileFault(
            "nonsense", "A client makes admin calls with invalid addresses and numbers."),
        new HostileFault(
            "strangers",
            "Nodes of no cluster connect to the peer port, send false claims and malformed frames,"
                + " and leave connections open."));
  }

  @Override
  public Family family() {
    return Family.HOSTILE;
  }

  @Override
  public Span span() {
    return SPAN;
  }

  @Override
  public Optional<String> unavailableReason(Environment here) {
    return here.attacks()
        ? Optional.empty()
        : Optional.of("no attacks are defined for this system, or it uses TLS");
  }

  @Override
  public Injection begin(Cluster cluster, RandomGenerator rng) {
    Attacks attacks =
        cluster
            .system()
            .attacks()
            .orElseThrow(() -> new ClusterException("no attacks are defined for this system"));
    List<Integer> nodes = cluster.nodes();
    Attacks.Attack attack = attacks.start(name, cluster, rng.nextLong());
    return Injected.nodes(name + " against " + Victims.show(nodes), nodes, attack::close);
  }
}
