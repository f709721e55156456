package dev.palisade.kv.server.observe;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.kv.admin.NodeReadings;
import dev.palisade.kv.admin.SeriesWatch;
import dev.palisade.kv.server.port.EdgeTimer;
import dev.palisade.raft.detect.Series.Anomaly;
import dev.palisade.raft.jobs.Job;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells operators when a figure of this node leaves its own baseline. One caller at a time. */
public final class AnomalyWatch {
  public static final Job JOB =
      Job.periodic("anomalies", SeriesWatch.WINDOW_MILLIS, REPORT).on(EdgeTimer.THREAD);

  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  private final Supplier<NodeReadings> figures;
  private final RecentEvents recent;
  private final SeriesWatch series = new SeriesWatch();

  public AnomalyWatch(Supplier<NodeReadings> figures, RecentEvents recent) {
    this.figures = figures;
    this.recent = recent;
  }

  /** Call it every ten seconds. */
  public void look() {
    for (Anomaly anomaly : series.next(figures.get())) {
      recent.add(anomaly);
      if (anomaly.hasEnded()) {
        LOG.atInfo()
            .addKeyValue("series", anomaly.series())
            .log("a figure of this node is usual again: {}", anomaly.sentence());
      } else {
        LOG.atWarn()
            .addKeyValue("series", anomaly.series())
            .addKeyValue("value", anomaly.value())
            .addKeyValue("baseline", anomaly.baseline())
            .addKeyValue("deviation", anomaly.deviation())
            .log("a figure of this node is unusual: {}", anomaly.sentence());
      }
    }
  }
}
