package dev.palisade.harness.internal.report;

import dev.palisade.harness.json.JsonFields;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The life of each node, from samples: one piece for each period without a change. Below it, the
 * failures that the nodes themselves observed.
 */
final class NodeStrips {
  private final Map<Long, List<Piece>> strips = new TreeMap<>();
  private long lastNanos;

  private record NodeObservation(String life, String role, long term, long leader) {}

  private record Piece(long beginNanos, NodeObservation look) {}

  /** Samples of all nodes are at most this far apart, also if some do not answer. */
  private static final long SAME_NANOS = 1_500_000_000;

  /** A failure of a node, from the first sample that shows it to the last. */
  private static final class Verdict {
    final String what;
    final long beginNanos;
    long endNanos;

    Verdict(String what, long beginNanos) {
      this.what = what;
      this.beginNanos = beginNanos;
      endNanos = beginNanos;
    }
  }

  private final Map<Long, List<Verdict>> verdicts = new TreeMap<>();

  void accept(JsonFields sample, int line) {
    lastNanos = Math.max(lastNanos, sample.number("time", 0));
    NodeObservation look =
        new NodeObservation(
            sample.text("life", "up"),
            sample.text("role", "").toLowerCase(Locale.ROOT),
            sample.number("term", 0),
            sample.number("leader", 0));
    List<Piece> strip =
        strips.computeIfAbsent(sample.number("node", 0), unseen -> new ArrayList<>());
    if (strip.isEmpty() || !Objects.equals(strip.getLast().look(), look)) {
      strip.add(new Piece(sample.number("time", 0), look));
    }
    for (Object failure : sample.list("failures")) {
      if (failure instanceof List<?> pair && pair.size() == 2 && pair.get(0) instanceof Long node) {
        observed(node, String.valueOf(pair.get(1)), sample.number("time", 0));
      }
    }
  }

  private void observed(long node, String what, long nanos) {
    List<Verdict> known = verdicts.computeIfAbsent(node, _ -> new ArrayList<>());
    for (Verdict each : known) {
      if (each.what.equals(what) && nanos - each.endNanos <= SAME_NANOS) {
        each.endNanos = Math.max(each.endNanos, nanos);
        return;
      }
    }
    known.add(new Verdict(what, nanos));
  }

  long lastNanos() {
    return lastNanos;
  }

  /**
   * For each node that ever ran: its number, its pieces, each with start, life, role, term and
   * leader, and the verdicts on it, each with start, end and text. Spare slots that no node has
   * used are left out.
   */
  List<@Nullable Object> data() {
    List<@Nullable Object> data = new ArrayList<>();
    strips.forEach(
        (node, strip) -> {
          if (strip.stream().allMatch(piece -> piece.look().life().equals("down"))) {
            return;
          }
          List<@Nullable Object> pieces = new ArrayList<>();
          for (Piece piece : strip) {
            NodeObservation look = piece.look();
            pieces.add(
                List.of(
                    RunTime.ticks(piece.beginNanos()),
                    look.life(),
                    look.role(),
                    look.term(),
                    look.leader()));
          }
          Map<String, @Nullable Object> each = new LinkedHashMap<>();
          each.put("node", node);
          each.put("pieces", pieces);
          each.put(
              "verdicts",
              verdicts.getOrDefault(node, List.of()).stream()
                  .map(
                      verdict ->
                          List.of(
                              RunTime.ticks(verdict.beginNanos),
                              RunTime.ticks(verdict.endNanos),
                              verdict.what))
                  .toList());
          data.add(each);
        });
    return data;
  }
}
