package dev.palisade.kv.health;

import dev.palisade.kv.health.ClusterStatus.Unanswered;
import dev.palisade.proto.kv.Member;
import dev.palisade.proto.kv.ObservedLink;
import dev.palisade.proto.kv.StatusResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Explains members that do not answer: since when, what follows, and what to do. */
record SilentMembers(ClusterStatus cluster, List<Member> members) {
  /** Nodes hear each other ten times as often. */
  private static final long SILENT_MILLIS = 1_000;

  /** A node begins to listen within this time after its start. */
  private static final long START_MILLIS = 3_000;

  /** It is not exact if the observer has heard nothing since its own start. */
  private record Silence(long millis, boolean isExact) {}

  Finding withLeader() {
    if (members.stream().allMatch(this::isHeard)) {
      return new Finding(
          title(),
          "The other nodes noticed no silence yet. If this lasts, check the address for clients,"
              + " and the network from here.");
    }
    long spare = cluster.spareVoters();
    String effect =
        spare < 0
            ? "Too few voters answer to tell whether the cluster accepts writes. "
            : spare == 0
                ? "The cluster still works; if one more node fails, it accepts no writes. "
                : "The cluster still works; it can lose " + spare + " more. ";
    String advice =
        areLate()
            ? "It refuses no connections, so its process is frozen, or the network loses its answers."
                + " Look for a stopped process, a long garbage collection, or swapping."
            : "Look at the log of the node, and start it again.";
    return new Finding(title(), howLong() + effect + advice);
  }

  Finding withoutMajority() {
    String advice =
        areLate()
            ? "They refuse no connections, so they are overloaded or frozen, or the network loses"
                + " their answers. Reduce the load, and look at processors, memory and network."
            : "Start them again, or check the network between the nodes.";
    return new Finding(
        "No leader: the cluster accepts no writes",
        "%s%s, and %s of %s voters are needed. %s"
            .formatted(howLong(), title(), cluster.majority(), cluster.voters().size(), advice));
  }

  private String title() {
    String names =
        members.stream().map(each -> "n" + each.getNode()).collect(Collectors.joining(", "));
    return Finding.spelled(names) + (members.size() > 1 ? " do" : " does") + " not answer";
  }

  private boolean areLate() {
    return members.stream()
        .allMatch(
            each -> cluster.unanswered().contains(new Unanswered(each.getClientEndpoint(), true)));
  }

  private boolean isHeard(Member member) {
    return silenceOf(member).filter(it -> it.isExact() && it.millis() < SILENT_MILLIS).isPresent();
  }

  /** For how long all of them have been silent; empty if no node knows. */
  private String howLong() {
    return members.stream()
        .flatMap(member -> silenceOf(member).stream())
        .min(Comparator.comparingLong(Silence::millis))
        .filter(it -> it.millis() >= SILENT_MILLIS)
        .map(
            it -> "For " + (it.isExact() ? "" : "at least ") + Finding.duration(it.millis()) + ". ")
        .orElse("");
  }

  private Optional<Silence> silenceOf(Member member) {
    List<Silence> seen = new ArrayList<>();
    for (StatusResponse node : cluster.nodes()) {
      for (ObservedLink link : node.getObserved().getLinksList()) {
        if (link.getFrom() == member.getNode() && link.getTo() == node.getNode()) {
          long millis = link.getSilentMillis();
          seen.add(new Silence(millis, millis < node.getUptimeMillis() - START_MILLIS));
        }
      }
    }
    Comparator<Silence> byLength = Comparator.comparingLong(Silence::millis);
    return seen.stream()
        .filter(Silence::isExact)
        .min(byLength)
        .or(() -> seen.stream().max(byLength));
  }
}
