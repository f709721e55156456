package dev.palisade.harness.internal.split;

import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.json.JsonLines;
import dev.palisade.harness.net.Link;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The faults of links and nodes, read from {@code faults.jsonl}. A cut counts only for the time
 * that is certain: from when it was complete until its removal began. A cut without a recorded end
 * is ignored.
 */
final class RecordedFaults {
  private static final Set<String> OF_NODES = Set.of("process", "clock", "disk");

  /** The fault that transfers leadership; it does not change the members. */
  private static final String TRANSFER = "transfer";

  private final Map<Long, Begun> begun = new HashMap<>();
  private final List<LinkCut> cuts = new ArrayList<>();
  private final Map<String, NodeFaultPeriod> open = new HashMap<>();
  private final List<NodeFaultPeriod> actions = new ArrayList<>();
  private final KnownMembers members = new KnownMembers();

  /** A cut whose end has not been read yet. */
  private record Begun(long nanos, List<Link> links) {}

  /** A period during which nothing passed a link. */
  record LinkCut(Link link, Span span) {}

  /** A fault of nodes; open-ended until it is undone. */
  private record NodeFaultPeriod(List<Integer> nodes, Span span) {}

  private RecordedFaults() {}

  static RecordedFaults read(Path file) throws IOException {
    RecordedFaults read = new RecordedFaults();
    JsonLines.read(file, (line, number) -> read.accept(line));
    read.actions.addAll(read.open.values());
    return read;
  }

  private void accept(JsonFields line) {
    if (line.has("note")) {
      note(line);
    } else if (line.has("cut")) {
      List<Link> links = line.list("links").stream().map(each -> link(each.toString())).toList();
      begun.put(line.number("cut", 0), new Begun(line.number("time", 0), links));
    } else if (line.has("joining")) {
      Begun ending = begun.remove(line.number("joining", 0));
      if (ending != null) {
        Span span = new Span(ending.nanos(), line.number("time", 0));
        ending.links().forEach(link -> cuts.add(new LinkCut(link, span)));
      }
    } else if (line.has("name")) {
      begins(line);
    } else if (line.has("healed")) {
      NodeFaultPeriod ending = open.remove(line.text("id", ""));
      if (ending != null) {
        Span span = new Span(ending.span().begin(), line.number("healed", 0));
        actions.add(new NodeFaultPeriod(ending.nodes(), span));
      }
    }
  }

  private void begins(JsonFields line) {
    String family = line.text("family", "");
    if (OF_NODES.contains(family)) {
      List<Integer> nodes =
          line.list("nodes").stream().map(each -> Integer.valueOf(each.toString())).toList();
      Span forEver = new Span(line.number("begin", 0), Long.MAX_VALUE);
      open.put(line.text("id", ""), new NodeFaultPeriod(nodes, forEver));
    }
    if (family.equals("membership") && !line.text("name", "").equals(TRANSFER)) {
      members.changeBegan();
    }
  }

  private void note(JsonFields line) {
    String kind = line.text("note", "");
    long nanos = line.number("time", 0);
    if (kind.equals("membership")) {
      members.changeBegins(nanos);
    } else if (kind.equals("settled")) {
      Set<Integer> found = new HashSet<>();
      line.list("members").forEach(each -> found.add(Integer.valueOf(each.toString())));
      members.settled(nanos, found);
    }
  }

  private static Link link(String text) {
    int arrow = text.indexOf('>');
    return new Link(
        Integer.parseInt(text.substring(0, arrow)), Integer.parseInt(text.substring(arrow + 1)));
  }

  /** In order of their ends. */
  List<LinkCut> cuts() {
    return cuts;
  }

  /** The members, as far as they are known. */
  KnownMembers members() {
    return members;
  }

  /** Whether a fault affected a node's process, clock or disk during a period. */
  boolean met(int node, Span span) {
    return actions.stream()
        .anyMatch(action -> action.nodes().contains(node) && action.span().meets(span));
  }
}
