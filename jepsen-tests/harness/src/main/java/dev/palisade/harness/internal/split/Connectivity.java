package dev.palisade.harness.internal.split;

import dev.palisade.harness.internal.split.CutOff.Rule;
import dev.palisade.harness.net.Link;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Which nodes could exchange messages at each moment of a run. A link carries nothing while it is
 * cut, or while the process at either end is down.
 *
 * <p>During a membership change the members are not known for certain. A node then counts as cut
 * off only while it reaches no other node at all, because any majority of two or more members needs
 * another one.
 *
 * <p>A request may pass a link at one moment, and its answer the other direction later. So a cut
 * ends once the links that were open at any of its moments would together suffice.
 */
final class Connectivity {
  private final int nodes;
  private final Set<Integer> first = new TreeSet<>();
  private final KnownMembers members;
  private final Set<Integer> slots;
  private final Map<Integer, List<Span>> down = new TreeMap<>();

  /** Changes in the number of reasons why a link is silent, by time. */
  private final TreeMap<Long, Map<Link, Integer>> changes = new TreeMap<>();

  /** The number of reasons why a link is silent at the moment being examined. */
  private final Map<Link, Integer> silent = new HashMap<>();

  /**
   * Reconstructs the connectivity of a run.
   *
   * @param nodes how many nodes the run started with
   */
  Connectivity(int nodes, RecordedFaults faults, NodeObservations observations) {
    this.nodes = nodes;
    this.members = faults.members();
    slots = new TreeSet<>(observations.nodes());
    for (int node = 1; node <= nodes; node++) {
      slots.add(node);
      first.add(node);
    }
    members.changes().forEach(nanos -> changes.put(nanos, new HashMap<>()));
    faults.cuts().forEach(cut -> keepSilent(List.of(cut.link()), cut.span()));
    for (int node : slots) {
      List<Link> own = Link.between(List.of(node), slots);
      down.put(node, observations.down(node));
      observations.down(node).forEach(span -> keepSilent(own, span));
    }
  }

  private void keepSilent(List<Link> links, Span span) {
    for (Link link : links) {
      changes.computeIfAbsent(span.begin(), unseen -> new HashMap<>()).merge(link, 1, Integer::sum);
      changes.computeIfAbsent(span.end(), unseen -> new HashMap<>()).merge(link, -1, Integer::sum);
    }
  }

  /**
   * The periods during which a member could not exchange messages with enough others to form a
   * majority.
   */
  List<CutOff> withoutMajority() {
    return during(this::ruleWithoutMajority);
  }

  private @Nullable Rule ruleWithoutMajority(int node, long nanos, Set<Link> open) {
    Set<Integer> known = members.at(nanos, first);
    if (known == null) {
      return reached(node, slots, open) == 0 ? Rule.NOBODY : null;
    }
    boolean has = !known.contains(node) || reached(node, known, open) >= known.size() / 2;
    return has ? null : Rule.MAJORITY;
  }

  /** The periods during which a node received nothing from any other node. */
  List<CutOff> hearingNobody() {
    return during((node, _, _) -> hearsNobody(node) ? Rule.NOBODY : null);
  }

  private boolean hearsNobody(int node) {
    return slots.stream().allMatch(from -> from == node || isSilent(new Link(from, node)));
  }

  /** The rule by which a node counts as cut off at a moment; null if it is not cut off. */
  private interface Condition {
    @Nullable Rule of(int node, long nanos, Set<Link> open);
  }

  private List<CutOff> during(Condition condition) {
    List<CutOff> found = new ArrayList<>();
    if (nodes < 2) {
      return found; // A single node is its own majority.
    }
    Map<Integer, CutOff> since = new TreeMap<>();
    Map<Integer, Set<Link>> openSince = new TreeMap<>();
    silent.clear();
    changes.forEach(
        (nanos, atOnce) -> {
          atOnce.forEach((link, count) -> silent.merge(link, count, Integer::sum));
          for (int node : slots) {
            Set<Link> open = new HashSet<>(Link.between(List.of(node), slots));
            open.removeIf(this::isSilent);
            Set<Link> everOpen = openSince.computeIfAbsent(node, _ -> new HashSet<>());
            everOpen.addAll(open);
            Rule rule = isDown(node, nanos) ? null : condition.of(node, nanos, open);
            if ((rule == null || condition.of(node, nanos, everOpen) == null)
                && since.remove(node) instanceof CutOff ended) {
              found.add(new CutOff(node, new Span(ended.span().begin(), nanos), ended.rule()));
            }
            if (!since.containsKey(node)) {
              openSince.put(node, open);
            }
            if (rule != null) {
              CutOff begun = new CutOff(node, new Span(nanos, nanos), rule);
              since.merge(node, begun, Connectivity::goingOn);
            }
          }
        });
    return found;
  }

  /** Continues a cut as one period, even if a different rule applies to part of it. */
  private static CutOff goingOn(CutOff before, CutOff now) {
    return now.rule() == Rule.NOBODY
        ? new CutOff(before.node(), before.span(), now.rule())
        : before;
  }

  private static long reached(int node, Set<Integer> others, Set<Link> open) {
    return others.stream()
        .filter(other -> other != node)
        .filter(
            other -> open.contains(new Link(node, other)) && open.contains(new Link(other, node)))
        .count();
  }

  /** A process that is not running does not count as cut off. */
  private boolean isDown(int node, long nanos) {
    return down.getOrDefault(node, List.of()).stream()
        .anyMatch(span -> span.begin() <= nanos && nanos < span.end());
  }

  private boolean isSilent(Link link) {
    return silent.getOrDefault(link, 0) > 0;
  }
}
