package dev.palisade.harness.internal.split;

import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.json.JsonLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** All observations of the nodes of a run in order, read from {@code nodes.jsonl}. */
final class NodeObservations {
  /** Nodes are observed four times a second; nothing is concluded across a longer gap. */
  private static final long MOST_BETWEEN_NANOS = 600_000_000;

  private final Map<Integer, List<NodeObservation>> byNode = new TreeMap<>();

  private final Map<Integer, Integer> numbersById = new TreeMap<>();

  private NodeObservations() {}

  static NodeObservations read(Path file) throws IOException {
    NodeObservations observations = new NodeObservations();
    JsonLines.read(file, (line, number) -> observations.accept(line));
    return observations;
  }

  private void accept(JsonFields line) {
    int node = (int) line.number("node", 0);
    if (line.has("id")) {
      numbersById.put((int) line.number("id", 0), node);
    }
    byNode
        .computeIfAbsent(node, unseen -> new ArrayList<>())
        .add(
            new NodeObservation(
                line.number("time", 0),
                line.text("life", ""),
                line.text("role", ""),
                line.number("term", 0)));
  }

  /** The number of a node that clients name by an id which the cluster may have chosen. */
  int numberOf(int id) {
    return numbersById.getOrDefault(id, id);
  }

  /** Numbers of all observed nodes. */
  Set<Integer> nodes() {
    return byNode.keySet();
  }

  List<NodeObservation> of(int node) {
    return byNode.getOrDefault(node, List.of());
  }

  /** Observations that started and ended within a period; each ends before the next one starts. */
  List<NodeObservation> within(int node, Span span) {
    List<NodeObservation> all = of(node);
    List<NodeObservation> within = new ArrayList<>();
    for (int i = 0; i + 1 < all.size(); i++) {
      if (all.get(i).nanos() >= span.begin() && all.get(i + 1).nanos() <= span.end()) {
        within.add(all.get(i));
      }
    }
    return within;
  }

  /**
   * The periods during which a node's process was certainly down: between two observations that
   * found it down.
   */
  List<Span> down(int node) {
    List<NodeObservation> all = of(node);
    List<Span> down = new ArrayList<>();
    for (int i = 0; i + 1 < all.size(); i++) {
      NodeObservation look = all.get(i);
      NodeObservation next = all.get(i + 1);
      boolean still = look.isDown() && next.isDown();
      if (!still || next.nanos() - look.nanos() > MOST_BETWEEN_NANOS) {
        continue;
      }
      // The first observation was made at an unknown moment before the second one started.
      boolean goesOn = !down.isEmpty() && down.getLast().end() == look.nanos();
      long begin = goesOn ? down.removeLast().begin() : next.nanos();
      down.add(new Span(begin, next.nanos()));
    }
    return down;
  }
}
