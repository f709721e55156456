package dev.palisade.compatibility.stored;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The log of a real cluster, and what a state machine made of it. Rows, outcomes and hashes are in
 * hexadecimal digits.
 *
 * @param firstRows of the state before the first entry
 * @param lastRows after the last entry, if each entry is a batch of its own
 */
record RecordedLog(
    SortedMap<String, String> firstRows, List<Step> steps, SortedMap<String, String> lastRows) {

  /** An entry, its outcome, and the state hash after it. */
  record Step(LogEntry entry, ByteString outcome, String stateHash) {}

  /** Applies the entries one by one. */
  static RecordedLog replay(SortedMap<String, String> firstRows, List<LogEntry> entries) {
    Internals.Machine machine = new Internals.Machine(firstRows);
    List<Step> steps = new ArrayList<>();
    for (LogEntry entry : entries) {
      ByteString outcome = machine.apply(List.of(entry)).getFirst();
      steps.add(new Step(entry, outcome, machine.stateHash()));
    }
    return new RecordedLog(firstRows, steps, machine.rows());
  }

  /** Reads what {@link #lines} wrote. */
  static RecordedLog parse(List<String> lines) {
    RecordedLog log = new RecordedLog(new TreeMap<>(), new ArrayList<>(), new TreeMap<>());
    for (String line : lines) {
      String[] parts = line.split("\t", -1);
      switch (parts[0]) {
        case "first" -> log.firstRows.put(parts[1], parts[2]);
        case "last" -> log.lastRows.put(parts[1], parts[2]);
        case "entry" ->
            log.steps.add(
                new Step(LogEntry.parse(parts[1]), ByteString.fromHex(parts[2]), parts[3]));
        default -> throw new IllegalArgumentException("invalid line of a recorded log: " + line);
      }
    }
    return log;
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    firstRows.forEach((key, value) -> lines.add("first\t" + key + "\t" + value));
    for (Step step : steps) {
      String outcome = HexFormat.of().formatHex(step.outcome().toByteArray());
      lines.add(String.join("\t", "entry", step.entry().line(), outcome, step.stateHash()));
    }
    lastRows.forEach((key, value) -> lines.add("last\t" + key + "\t" + value));
    return lines;
  }

  List<LogEntry> entries() {
    return steps.stream().map(Step::entry).toList();
  }

  Step at(long index) {
    return steps.get(Math.toIntExact(index - steps.getFirst().entry().index()));
  }
}
