package dev.palisade.harness.run;

import dev.palisade.harness.cluster.Resource;
import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.json.JsonLines;
import dev.palisade.harness.verdict.CheckResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Whether the memory, threads or open files of the nodes grow. A restart hides a leak, so each
 * process is judged over its own life. Each node is also judged over the whole run, for growth that
 * comes back with its data.
 *
 * <p>The first quarter of such a span is warm-up. The baseline is the median of the second quarter,
 * on the node that held most: a follower may become the leader. The lowest value of the last
 * quarter is compared with it, so a peak that passes is no growth.
 *
 * <p>A healthy node still grows a little in its first hour. The log's index grows until a snapshot,
 * the cache of versions fills, and the database keeps its new files open. Sessions of dead clients
 * stay while leaders keep changing.
 */
final class GrowthCheck {
  private static final Duration SHORTEST_SPAN = Duration.ofMinutes(10);
  private static final int FEWEST_SAMPLES = 3;
  private static final List<Limit> LIMITS =
      List.of(
          new Limit(Resource.HEAP_BYTES, "MiB of live heap", 1 << 20, 16),
          new Limit(Resource.RESIDENT_KIB, "MiB resident", 1 << 10, 64),
          new Limit(Resource.THREADS, "threads", 1, 8),
          new Limit(Resource.OPEN_FILES, "open files", 1, 32));

  /** Pools and caches fill late, so a resource may grow by {@code allowed} units. */
  private record Limit(Resource resource, String unit, long perUnit, long allowed) {}

  private record Growth(
      Limit limit, long node, long from, long to, long beginNanos, long endNanos) {
    long amount() {
      return to - from;
    }

    long minutes() {
      return Duration.ofNanos(endNanos - beginNanos).toMinutes();
    }

    String text() {
      return "n%d grew from %,d to %,d %s in %d min, by more than the allowed %d"
          .formatted(node, from, to, limit.unit, minutes(), limit.allowed);
    }
  }

  private final Collection<List<JsonFields>> nodes;

  private GrowthCheck(List<JsonFields> samples) {
    nodes =
        samples.stream().collect(Collectors.groupingBy(each -> each.number("node", 0))).values();
  }

  /** Judges {@code usage.jsonl}; a run without that file has no such checks. */
  static List<CheckResult> judge(Path usage) throws IOException {
    if (Files.notExists(usage)) {
      return List.of();
    }
    List<JsonFields> samples = new ArrayList<>();
    JsonLines.read(usage, (line, _) -> samples.add(line));
    GrowthCheck check = new GrowthCheck(samples);
    return List.of(
        check.judge("no growth within a process", "process", processes(check.nodes)),
        check.judge("no growth across restarts", "node", check.nodes));
  }

  private CheckResult judge(String name, String subject, Collection<List<JsonFields>> spans) {
    List<Growth> all = new ArrayList<>();
    List<String> figures = new ArrayList<>();
    for (Limit limit : LIMITS) {
      List<Growth> own = spans.stream().flatMap(span -> growth(limit, span).stream()).toList();
      all.addAll(own);
      OptionalLong most = own.stream().mapToLong(Growth::amount).max();
      figures.add(
          most.isPresent()
              ? "%+d %s".formatted(most.getAsLong(), limit.unit)
              : "too few samples of " + limit.unit);
    }
    if (all.isEmpty()) {
      return CheckResult.nothingToJudge(
          name,
          "no %s was measured for %d minutes".formatted(subject, SHORTEST_SPAN.toMinutes()),
          Map.of());
    }
    long minutes = all.stream().mapToLong(Growth::minutes).max().orElseThrow();
    Map<String, Object> details = Map.of("longestMinutes", minutes);
    List<Growth> leaks = all.stream().filter(each -> each.amount() > each.limit.allowed).toList();
    if (!leaks.isEmpty()) {
      String summary = leaks.stream().map(Growth::text).collect(Collectors.joining("; "));
      return CheckResult.of(name, CheckResult.Outcome.VIOLATION, summary, details)
          .at(leaks.getFirst().endNanos);
    }
    boolean isComplete = all.stream().map(Growth::limit).distinct().count() == LIMITS.size();
    return CheckResult.of(
        name,
        isComplete ? CheckResult.Outcome.VERIFIED : CheckResult.Outcome.UNDECIDED,
        "the most in up to %d min: %s".formatted(minutes, String.join(", ", figures)),
        details);
  }

  private Optional<Growth> growth(Limit limit, List<JsonFields> span) {
    long begin = span.getFirst().number("time", 0);
    long end = span.getLast().number("time", 0);
    if (end - begin < SHORTEST_SPAN.toNanos()) {
      return Optional.empty();
    }
    long quarter = (end - begin) / 4;
    OptionalLong baseline =
        nodes.stream()
            .map(node -> sorted(limit, node, begin + quarter, begin + 2 * quarter))
            .filter(values -> values.length >= FEWEST_SAMPLES)
            .mapToLong(values -> values[values.length / 2])
            .max();
    long[] last = sorted(limit, span, end - quarter, end + 1);
    if (baseline.isEmpty() || last.length < FEWEST_SAMPLES) {
      return Optional.empty();
    }
    long node = span.getFirst().number("node", 0);
    return Optional.of(new Growth(limit, node, baseline.getAsLong(), last[0], begin, end));
  }

  private static long[] sorted(Limit limit, List<JsonFields> samples, long from, long toExclusive) {
    String field = limit.resource.field();
    return samples.stream()
        .filter(each -> each.number("time", 0) >= from && each.number("time", 0) < toExclusive)
        .filter(each -> each.has(field))
        .mapToLong(each -> each.number(field, 0) / limit.perUnit)
        .sorted()
        .toArray();
  }

  /** Splits at each restart, because a long run reuses process ids. */
  private static List<List<JsonFields>> processes(Collection<List<JsonFields>> nodes) {
    List<List<JsonFields>> processes = new ArrayList<>();
    for (List<JsonFields> node : nodes) {
      long pid = -1;
      for (JsonFields sample : node) {
        if (sample.number("pid", 0) != pid) {
          pid = sample.number("pid", 0);
          processes.add(new ArrayList<>());
        }
        processes.getLast().add(sample);
      }
    }
    return processes;
  }
}
