package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Finding.Urgency;
import dev.palisade.raft.detect.Report.Link;
import dev.palisade.raft.detect.Verdict.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whose network is bad. The receivers report the failures of each direction between two
 * nodes. If most links of a node fail and most others do not, the node is named; otherwise, each
 * link that fails is named with its direction.
 */
final class Links {
  /** Two of 50 beats; a connection that works loses none. */
  private static final int MOST_LOST_PERMILLE = 39;

  private static final int MOST_LATE_PERMILLE = 190;

  /** The messages from one node to another, which reports them. */
  private record Direction(NodeId from, NodeId to, Link link) {
    boolean touches(NodeId node) {
      return from.equals(node) || to.equals(node);
    }
  }

  private final Predicate<Link> isSilent;
  private final TreeMap<NodeId, Report> reports;
  private final List<Finding> findings;
  private final List<Direction> failing = new ArrayList<>();
  private int all;

  Links(Predicate<Link> isSilent, TreeMap<NodeId, Report> reports, List<Finding> findings) {
    this.isSilent = isSilent;
    this.reports = reports;
    this.findings = findings;
  }

  void find() {
    for (Report report : reports.values()) {
      for (Link link : report.links()) {
        if (reports.containsKey(link.peer())) {
          all++;
          if (isFailing(link)) {
            failing.add(new Direction(link.peer(), report.observer(), link));
          }
        }
      }
    }
    for (NodeId worst = worst(); worst != null; worst = worst()) {
      blame(worst);
    }
    for (Direction each : failing) {
      findings.add(
          new Finding(
              Kind.LINK,
              each.from,
              each.to,
              describe(each.link) + reverse(each),
              List.of(each.to),
              Urgency.USUAL));
    }
  }

  private boolean isFailing(Link link) {
    return isSilent.test(link)
        || link.lostPermille() > MOST_LOST_PERMILLE
        || link.latePermille() > MOST_LATE_PERMILLE;
  }

  /** The node with the most failing links, if its network explains them; otherwise null. */
  private @Nullable NodeId worst() {
    NodeId worst = null;
    long most = 0;
    int others = reports.size() - 1;
    for (NodeId node : reports.keySet()) {
      long sent = failing.stream().filter(each -> each.from.equals(node)).count();
      long received = failing.stream().filter(each -> each.to.equals(node)).count();
      long elsewhere = failing.size() - sent - received;
      boolean isMostOfIts = others >= 2 && 3 * Math.max(sent, received) >= 2L * others;
      boolean isItsAlone = 3 * elsewhere <= all - 2L * others;
      if (isMostOfIts && isItsAlone && sent + received > most) {
        most = sent + received;
        worst = node;
      }
    }
    return worst;
  }

  private void blame(NodeId node) {
    Set<NodeId> observers = new TreeSet<>();
    Set<NodeId> sent = new TreeSet<>();
    Set<NodeId> received = new TreeSet<>();
    Direction first = null;
    for (Direction each : failing) {
      if (each.touches(node)) {
        observers.add(each.to);
        (each.from.equals(node) ? sent : received)
            .add(each.from.equals(node) ? each.to : each.from);
        first = first == null ? each : first;
      }
    }
    String ways =
        (sent.isEmpty() ? "" : "messages to " + Names.list(List.copyOf(sent)))
            + (sent.isEmpty() || received.isEmpty() ? "" : " and ")
            + (received.isEmpty() ? "" : "messages from " + Names.list(List.copyOf(received)));
    String figures = first == null ? "" : ", for example " + describe(first.link);
    findings.add(
        new Finding(
            Kind.NETWORK,
            node,
            null,
            ways + " fail" + figures,
            List.copyOf(observers),
            Urgency.USUAL));
    failing.removeIf(each -> each.touches(node));
  }

  private String describe(Link link) {
    if (isSilent.test(link)) {
      return "nothing arrives for %.1f s".formatted(link.silentMillis() / 1e3);
    }
    return "%.0f %% are lost and %.0f %% late"
        .formatted(link.lostPermille() / 10.0, link.latePermille() / 10.0);
  }

  /** What the other end says about the other direction. */
  private String reverse(Direction way) {
    boolean fails =
        failing.stream().anyMatch(each -> each.from.equals(way.to) && each.to.equals(way.from));
    return "; %s to %s %s".formatted(way.to, way.from, fails ? "fails too" : "works");
  }
}
