package dev.palisade.harness.run;

import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.json.JsonLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The leaders of a run, read from {@code nodes.jsonl}. */
final class LeaderHistory {
  private final Set<String> leaders = new TreeSet<>();
  private final Set<Long> terms = new TreeSet<>();

  /** When a node first named a leader, by term. */
  private final Map<Long, Long> elected = new TreeMap<>();

  private LeaderHistory() {}

  static LeaderHistory read(Path file) throws IOException {
    LeaderHistory leaders = new LeaderHistory();
    JsonLines.read(file, (line, number) -> leaders.accept(line));
    return leaders;
  }

  private void accept(JsonFields line) {
    if (line.text("role", "").equals("LEADER")) {
      leaders.add(line.number("term", 0) + ":" + line.number("node", 0));
    }
    if (line.number("leader", 0) > 0) {
      elected.merge(line.number("term", 0), line.number("time", 0), Math::min);
    }
    if (line.number("term", 0) > 0) {
      terms.add(line.number("term", 0));
    }
  }

  /** The number of observed leaderships, that is, pairs of node and term. */
  long leaders() {
    return leaders.size();
  }

  /** How many leaders were elected between these times of the run. */
  long electedBetween(long from, long to) {
    return elected.values().stream().filter(time -> from <= time && time < to).count();
  }

  /** The number of observed terms. */
  long terms() {
    return terms.size();
  }
}
