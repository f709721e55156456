package dev.palisade.kv.admin;

import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.detect.Series;
import dev.palisade.raft.detect.Series.Anomaly;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Follows the figures of one node, and finds those that leave their own baseline: syncs of the log,
 * applying, the queue of calls, refusals, and elections. Not thread-safe.
 */
public final class SeriesWatch {
  /** The time from one reading to the next. */
  public static final long WINDOW_MILLIS = 10_000;

  private static final double WINDOW_SECONDS = WINDOW_MILLIS / 1e3;

  /** The mean of fewer durations says little. */
  private static final int LEAST_COUNT = 3;

  /** Elections are rare, so those of five minutes count together. */
  private static final int ELECTION_WINDOWS = 30;

  private final Durations syncs = new Durations(new Series("log sync", "ms", 10));
  private final Durations applies = new Durations(new Series("apply", "ms", 30));
  private final Series queue = new Series("queue of calls", "% of its limit", 10);
  private final Series refusals = new Series("refusals", "per second", 5);
  private final Series elections = new Series("elections", "in five minutes", 2);

  private final ArrayDeque<Long> electionsBefore = new ArrayDeque<>();
  private long refusedBefore = -1;

  /** The figures at the end of the next window; returns what began or ended with it. */
  public List<Anomaly> next(NodeReadings node) {
    List<Anomaly> found = new ArrayList<>();
    add(syncs.next(node.node().logSyncs()), found);
    add(applies.next(node.replica().applied()), found);
    EdgeFigures edge = node.edge();
    add(queue.next(Math.max(percent(edge.operations()), percent(edge.operationBytes()))), found);
    long refused = node.operations().failures();
    if (refusedBefore >= 0) {
      add(refusals.next((refused - refusedBefore) / WINDOW_SECONDS), found);
    }
    refusedBefore = refused;
    long elected = node.events().of(CountedEvent.ELECTION);
    electionsBefore.addLast(elected);
    if (electionsBefore.size() > ELECTION_WINDOWS) {
      electionsBefore.removeFirst();
    }
    add(elections.next(elected - electionsBefore.getFirst()), found);
    return found;
  }

  private static double percent(EdgeFigures.Share share) {
    return 100.0 * share.used() / share.limit();
  }

  private static void add(@Nullable Anomaly anomaly, List<Anomaly> found) {
    if (anomaly != null) {
      found.add(anomaly);
    }
  }

  /** The mean of the durations in each window. */
  private static final class Durations {
    private final Series means;
    private long count;
    private double seconds;

    Durations(Series means) {
      this.means = means;
    }

    @Nullable Anomaly next(DurationCounts now) {
      long more = now.count() - count;
      if (more < LEAST_COUNT) {
        return null; // The next window includes them.
      }
      double mean = (now.sumSeconds() - seconds) / more;
      count = now.count();
      seconds = now.sumSeconds();
      return means.next(1e3 * mean);
    }
  }
}
