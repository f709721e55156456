package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Finding.Urgency;
import dev.palisade.raft.detect.Report.Duration;
import dev.palisade.raft.detect.Report.Vitals;
import dev.palisade.raft.detect.Verdict.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Finds nodes that are much slower than the others. A node is an outlier if it is beyond the median
 * of all plus four median absolute deviations, <em>and</em> takes twice as long as the median,
 * <em>and</em> three times as long as it usually does, <em>and</em> exceeds the median by an
 * absolute floor. So neither a busy cluster nor a machine that was always a little slower is
 * accused.
 */
final class Outliers {
  static final long DISK_FLOOR_MICROS = 10_000;
  private static final long APPLY_FLOOR_MICROS = 30_000;

  /** A write that takes this long is a stall, and one window is enough. */
  private static final long STALLED_MICROS = 500_000;

  /** Such a disk is slow whatever is usual for it, and a window holds only a few of its writes. */
  static final long SLOW_DISK_MICROS = 100_000;

  /** A single write may have waited for another one, so equal disks differ by less than this. */
  static final int SPREAD_OF_SLOW_DISKS = 4;

  /** A second in ten. */
  private static final int LATE_FLOOR_PERMILLE = 100;

  private final Kind kind;
  private final TreeMap<NodeId, Duration> durations;
  private final long floorMicros;
  private final long median;
  private final long deviation;

  /** Nodes that had nothing to do are no measure for the others. */
  Outliers(Kind kind, TreeMap<NodeId, Duration> cohort, long floorMicros) {
    this.kind = kind;
    this.floorMicros = floorMicros;
    durations = new TreeMap<>(cohort);
    durations.values().removeIf(Duration.NONE::equals);
    long[] all = durations.values().stream().mapToLong(Duration::micros).toArray();
    median = median(all);
    deviation = deviation(all, median);
  }

  /** Adds the nodes that report slow work of their own. */
  static void find(TreeMap<NodeId, Report> reports, List<Finding> findings) {
    Function<Vitals, Duration> lateness = vitals -> new Duration(1 + vitals.latePermille(), 0);
    // Where most nodes wait for processors, the one with the most work stands still the longest.
    long[] steps =
        reports.values().stream()
            .mapToLong(report -> Allowance.micros(report, Allowance.WAITS_OF_A_STEP))
            .toArray();
    long lateFloor = LATE_FLOOR_PERMILLE + 1_000_000 * median(steps) / Detectors.TICK_NANOS;
    for (Outliers each :
        List.of(
            new Outliers(Kind.DISK, each(reports, Vitals::disk), DISK_FLOOR_MICROS),
            new Outliers(Kind.APPLY, each(reports, Vitals::apply), APPLY_FLOOR_MICROS),
            new Outliers(Kind.PROCESS, each(reports, lateness), lateFloor))) {
      reports.values().forEach(report -> each.add(report, findings));
    }
  }

  private static TreeMap<NodeId, Duration> each(
      TreeMap<NodeId, Report> reports, Function<Vitals, Duration> figure) {
    TreeMap<NodeId, Duration> all = new TreeMap<>();
    reports.forEach((node, report) -> all.put(node, figure.apply(report.vitals())));
    return all;
  }

  /** Whether this node is an outlier. */
  boolean includes(NodeId node) {
    Duration duration = durations.get(node);
    if (duration != null && kind == Kind.DISK && duration.micros() > SLOW_DISK_MICROS) {
      return duration.micros() > SPREAD_OF_SLOW_DISKS * median
          && isFar(duration.micros(), median, deviation);
    }
    return duration != null
        && duration.micros() > median + floorMicros
        && duration.micros() > 3 * duration.usualMicros()
        && isFar(duration.micros(), median, deviation);
  }

  private void add(Report report, List<Finding> findings) {
    NodeId node = report.observer();
    if (!includes(node) || isExplained(node, findings) || isDueToProcessor(report)) {
      return;
    }
    Urgency urgency = kind == Kind.DISK ? urgencyOfDisk(report) : Urgency.USUAL;
    Finding finding = new Finding(kind, node, null, describe(node), List.of(node), urgency);
    Report.Queue queue = report.vitals().queue();
    findings.add(
        queue.isGrowing()
            ? finding.and("its queue has grown to %d entries".formatted(queue.entries()))
            : finding);
  }

  private boolean isDueToProcessor(Report report) {
    long micros = Objects.requireNonNull(durations.get(report.observer())).micros();
    int waits = kind == Kind.DISK ? Allowance.WAITS_OF_A_STEP : Allowance.WAITS_OF_A_PAUSE;
    return kind != Kind.PROCESS && micros <= median + floorMicros + Allowance.micros(report, waits);
  }

  /** A leader's growing queue shows early that its slow disk delays clients. */
  private static Urgency urgencyOfDisk(Report report) {
    Vitals vitals = report.vitals();
    if (vitals.disk().micros()
        >= STALLED_MICROS + Allowance.micros(report, Allowance.WAITS_OF_A_PAUSE)) {
      return Urgency.AT_ONCE;
    }
    return vitals.queue().isGrowing() ? Urgency.EARLY : Urgency.USUAL;
  }

  /** The state is on the same disk, so a slow disk also makes applying slow. */
  private boolean isExplained(NodeId node, List<Finding> findings) {
    return kind == Kind.APPLY
        && findings.stream().anyMatch(each -> each.kind() == Kind.DISK && each.node().equals(node));
  }

  /** The figures of an outlier. */
  String describe(NodeId node) {
    Duration duration = Objects.requireNonNull(durations.get(node));
    return switch (kind) {
      case DISK -> "a write takes " + compared(duration, median);
      case APPLY -> "an entry takes " + compared(duration, median);
      case REPLICATION -> "an acknowledgement takes " + compared(duration, median);
      default ->
          "its threads were late for %.0f %% of the last ten seconds, and %.0f %% is normal here"
              .formatted(duration.micros() / 10.0, median / 10.0);
    };
  }

  private static String compared(Duration duration, long median) {
    return "%.1f ms, usually %.1f ms, and %.1f ms on most nodes"
        .formatted(duration.micros() / 1e3, duration.usualMicros() / 1e3, median / 1e3);
  }

  /** Whether a value is far beyond the median, by the spread of all values and by its size. */
  static boolean isFar(long value, long median, long deviation) {
    return value > 2 * median && value > median + 4 * deviation;
  }

  /** The median absolute deviation. */
  static long deviation(long[] values, long median) {
    return median(Arrays.stream(values).map(value -> Math.abs(value - median)).toArray());
  }

  /** The lower one of an even number, so that with two nodes the faster one is the measure. */
  static long median(long[] values) {
    if (values.length == 0) {
      return 0;
    }
    long[] sorted = values.clone();
    Arrays.sort(sorted);
    return sorted[(sorted.length - 1) / 2];
  }
}
