package dev.palisade.cli.failover;

import dev.palisade.cli.bench.ResultTable;
import java.util.List;

/** How long puts failed, once for each fault of one kind. */
record Gaps(LeaderFault fault, List<Long> nanos) {
  /**
   * The smallest gap that this percentage does not exceed, in milliseconds: always one measured.
   */
  double millisAt(double percent) {
    long[] sorted = nanos.stream().mapToLong(Long::longValue).sorted().toArray();
    int rank = (int) Math.ceil(percent / 100 * sorted.length);
    return sorted[Math.max(1, rank) - 1] / 1e6;
  }

  /** One row for each kind of fault. */
  static ResultTable<Gaps> table(List<Gaps> all) {
    ResultTable<Gaps> table =
        new ResultTable<>(all)
            .column("leader", gaps -> gaps.fault.title())
            .field("by", gaps -> gaps.fault.name())
            .column("faults", "faults", gaps -> gaps.nanos.size())
            .figure("min ms", "%.0f", gaps -> gaps.millisAt(0));
    for (int percent : List.of(50, 90, 99, 100)) {
      String name = percent == 100 ? "max" : "p" + percent;
      table
          .figure(name + " ms", "%.0f", gaps -> gaps.millisAt(percent))
          .field(name + "_ms", gaps -> ResultTable.rounded(gaps.millisAt(percent), 1));
    }
    return table;
  }
}
