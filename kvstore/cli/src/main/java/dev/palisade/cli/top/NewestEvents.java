package dev.palisade.cli.top;

import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.Table;
import dev.palisade.client.Nodes;
import dev.palisade.proto.kv.EndedCall;
import dev.palisade.proto.kv.NodeEvent;
import dev.palisade.proto.kv.StageTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The newest warnings, changes of the leader and slow calls of all nodes. Not thread-safe. */
final class NewestEvents {
  private static final int MOST_SHOWN = 8;
  private static final long SLOW_NANOS = 100_000_000;

  /** More than a node remembers, so that a busy node cannot keep the command reading. */
  private static final int MOST_PAGES = 10;

  private record Line(long atMillis, int node, String text) {}

  private final Map<Integer, Long> lastNumbers = new HashMap<>();
  private final List<Line> lines = new ArrayList<>();

  /** Reads what happened on a node since the last time. */
  void read(Nodes nodes, String endpoint, int node) {
    for (int page = 0; page < MOST_PAGES; page++) {
      List<NodeEvent> events = nodes.events(endpoint, lastNumbers.getOrDefault(node, 0L));
      if (events.isEmpty()) {
        return;
      }
      events.forEach(event -> add(node, event));
    }
  }

  void add(int node, NodeEvent event) {
    lastNumbers.put(node, event.getNumber());
    describe(event).ifPresent(text -> lines.add(new Line(event.getAtMillis(), node, text)));
    lines.sort(Comparator.comparingLong(Line::atMillis).reversed());
    if (lines.size() > MOST_SHOWN) {
      lines.removeLast();
    }
  }

  /** The newest first; empty if there is none. */
  Optional<Table> table() {
    Table table = new Table("TIME", "NODE", "EVENT");
    lines.forEach(line -> table.row(Instant.ofEpochMilli(line.atMillis), line.node, line.text));
    return lines.isEmpty() ? Optional.empty() : Optional.of(table);
  }

  /** Failures and anomalies are also warnings in the log; the fences show refused tokens. */
  private static Optional<String> describe(NodeEvent event) {
    if (event.hasLog() && !event.getLog().getLevel().equals("INFO")) {
      String text = event.getLog().getId() + " " + event.getLog().getMessage();
      return Optional.of(text.strip());
    }
    if (event.getRole().getRole().equals("leader")) {
      return Optional.of("leads term " + event.getRole().getTerm());
    }
    return event.hasCall() && event.getCall().getTookNanos() >= SLOW_NANOS
        ? Optional.of(describe(event.getCall()))
        : Optional.empty();
  }

  private static String describe(EndedCall call) {
    StageTime longest = StageTime.getDefaultInstance();
    long longestNanos = 0;
    long before = 0;
    for (StageTime stage : call.getStagesList()) {
      if (stage.getAfterNanos() - before > longestNanos) {
        longest = stage;
        longestNanos = stage.getAfterNanos() - before;
      }
      before = stage.getAfterNanos();
    }
    return "%s %s took %d ms: %d ms until %s, by node %d%s"
        .formatted(
            call.getOperation(),
            BytesText.ESCAPED.show(call.getSubject().toByteArray()),
            call.getTookNanos() / 1_000_000,
            longestNanos / 1_000_000,
            longest.getStage().name().toLowerCase(Locale.ROOT).replace('_', ' '),
            longest.getNode(),
            call.hasCaller() ? ", for " + ClientText.of(call.getCaller()) : "");
  }
}
