package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.net.Impairment;
import dev.palisade.harness.net.Link;
import dev.palisade.harness.net.Net;
import dev.palisade.harness.net.NetKind;
import dev.palisade.harness.net.Nets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Degraded links that still carry data.
 *
 * @param obstacle why it is not available on a kind of network
 */
record LinkFault(String name, String explanation, Obstacle obstacle, Injector action)
    implements Fault {
  private static final Span SPAN = new Span(500, 5_000);
  private static final int SMALLEST_BYTES_PER_SECOND = 4_000;
  private static final int LARGEST_BYTES_PER_SECOND = 200_000;

  /** Why it is not available on a kind of network; empty if it is available. */
  interface Obstacle {
    Optional<String> in(NetKind kind);
  }

  /** Injects it into some links. */
  interface Injector {
    Injection begin(Net net, List<Link> links, RandomGenerator rng);
  }

  static List<Fault> all() {
    return List.of(
        new LinkFault(
            "delay", "Messages arrive 20 to 500 ms late.", LinkFault::noDelay, LinkFault::delay),
        new LinkFault(
            "jitter",
            "Messages arrive 0 to 300 ms late, with jitter.",
            LinkFault::noDelay,
            LinkFault::jitter),
        new LinkFault(
            "loss",
            "1 to 30 % of packets are lost and retransmitted.",
            LinkFault::none,
            LinkFault::loss),
        new LinkFault(
            "bandwidth",
            "Bandwidth is limited to 4 to 200 kB/s.",
            LinkFault::none,
            LinkFault::bandwidth),
        new LinkFault(
            "mtu",
            "Large packets are lost, so heartbeats pass and large entries do not.",
            LinkFault::none,
            (net, links, _) ->
                impair(net, links, "large packets lost", new Impairment.LargePacketsLost())),
        new LinkFault(
            "reset",
            "Open connections are reset once.",
            Nets::resetUnavailableReason,
            LinkFault::reset),
        new LinkFault(
            "half-open",
            "One end loses its connections and the other does not notice (half-open).",
            Nets::resetUnavailableReason,
            LinkFault::halfOpen));
  }

  private static Optional<String> none(NetKind kind) {
    return Optional.empty();
  }

  private static Optional<String> noDelay(NetKind kind) {
    return kind == NetKind.NETNS
        ? Optional.of("packet filters cannot delay packets; use --net proxy")
        : Optional.empty();
  }

  private static Injection delay(Net net, List<Link> links, RandomGenerator rng) {
    int millis = rng.nextInt(20, 501);
    return impair(net, links, "%d ms delay".formatted(millis), new Impairment.Delay(millis, 0));
  }

  private static Injection jitter(Net net, List<Link> links, RandomGenerator rng) {
    int half = rng.nextInt(5, 151);
    return impair(
        net, links, "0 to %d ms delay".formatted(2 * half), new Impairment.Delay(half, half));
  }

  private static Injection loss(Net net, List<Link> links, RandomGenerator rng) {
    int percent = rng.nextInt(1, 31);
    return impair(net, links, percent + " % lost", new Impairment.Loss(percent / 100.0));
  }

  private static Injection bandwidth(Net net, List<Link> links, RandomGenerator rng) {
    int bytes = rng.nextInt(SMALLEST_BYTES_PER_SECOND, LARGEST_BYTES_PER_SECOND);
    String text = String.format(Locale.ROOT, "%.1f kB/s", bytes / 1e3);
    return impair(net, links, text, new Impairment.Bandwidth(bytes));
  }

  private static Injection reset(Net net, List<Link> links, RandomGenerator rng) {
    return net.reset(links)
        ? Injected.links("connections reset", links, () -> {})
        : Injected.missed("no connection to reset");
  }

  private static Injection halfOpen(Net net, List<Link> links, RandomGenerator rng) {
    return net.halfOpen(links)
        .<Injection>map(hold -> Injected.links("connections half open", links, hold::off))
        .orElseGet(() -> Injected.missed("no connection to leave half open"));
  }

  private static Injection impair(Net net, List<Link> links, String text, Impairment impairment) {
    Net.Hold hold = net.impair(links, impairment);
    return Injected.links(text, links, hold::off);
  }

  @Override
  public Family family() {
    return Family.NETWORK;
  }

  @Override
  public Span span() {
    return SPAN;
  }

  @Override
  public Optional<String> unavailableReason(Environment here) {
    if (here.nodes() < 2) {
      return Optional.of("needs at least 2 nodes");
    }
    return obstacle.in(here.net());
  }

  /** All links, those of one node, or a single one. */
  @Override
  public Injection begin(Cluster cluster, RandomGenerator rng) {
    List<Integer> one = List.of(Victims.one(cluster, rng));
    List<Integer> others = Victims.others(cluster, one);
    List<Link> links =
        switch (rng.nextInt(3)) {
          case 0 -> Link.oneWay(cluster.nodes(), cluster.nodes());
          case 1 -> Link.between(one, others);
          default -> List.of(new Link(one.getFirst(), others.getFirst()));
        };
    return action.begin(cluster.net(), links, rng);
  }
}
