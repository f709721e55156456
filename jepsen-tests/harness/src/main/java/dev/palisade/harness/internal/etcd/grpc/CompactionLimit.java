package dev.palisade.harness.internal.etcd.grpc;

import java.util.ArrayList;
import java.util.List;

/** Keeps compactions away from revisions that a workload has not recorded yet. Thread-safe. */
final class CompactionLimit {
  private final List<ResumingWatch> histories = new ArrayList<>();
  private long highest;

  synchronized void keepFor(ResumingWatch history) {
    histories.add(history);
  }

  /** The revision at which to compact: the wanted one, or an older one. */
  synchronized long allow(long wantedRevision) {
    long allowed =
        histories.stream().mapToLong(ResumingWatch::position).reduce(wantedRevision, Math::min);
    highest = Math.max(highest, allowed);
    return allowed;
  }

  synchronized long highest() {
    return highest;
  }
}
