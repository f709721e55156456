package dev.palisade.kv.server.observe;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import com.sun.management.OperatingSystemMXBean;
import dev.palisade.kv.admin.HeadroomSeries;
import dev.palisade.kv.admin.NodeReadings;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.observe.EdgeFigures.Share;
import dev.palisade.kv.server.port.EdgeTimer;
import dev.palisade.proto.kv.Headroom;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.LoopFigures;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;

/** Measures how much of what this node needs is used. One caller at a time. */
public final class HeadroomWatch {
  public static final Job JOB = Job.periodic("headroom", 10_000, REPORT).on(EdgeTimer.THREAD);

  private final ServerFigures figures;
  private final Space space;
  private final HeadroomSeries series = new HeadroomSeries();

  /** Of the fullest one, as the applying thread last reported it. */
  private volatile double quota;

  public HeadroomWatch(ServerFigures figures, Space space) {
    this.figures = figures;
    this.space = space;
  }

  public void look() {
    NodeReadings now = figures.readings();
    Headroom headroom =
        series.next(
            new HeadroomSeries.Reading(
                System.nanoTime(),
                cpu(),
                busyNanos(now, "log-writer"),
                busyNanos(now, "applier"),
                servingNanos(),
                space.measured().share(),
                space.measured().filled(),
                Math.max(shareOf(now.edge().operationBytes()), shareOf(now.edge().answerBytes())),
                quota));
    figures.measured(headroom);
    figures.askForLimits(now);
    figures.askForQuotas(used -> quota = used); // For the next time: it must not wait here.
  }

  private static double cpu() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        ? system.getCpuLoad()
        : 0;
  }

  private static long busyNanos(NodeReadings now, String thread) {
    return now.node().loops().stream()
        .filter(loop -> loop.name().equals(thread))
        .mapToLong(LoopFigures::busyNanos)
        .sum();
  }

  /** They are busy only while they compute, so their processor time says how busy they are. */
  private static long servingNanos() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long sum = 0;
    for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      if (thread != null && thread.getThreadName().equals("clients-0")) {
        sum += Math.max(0, threads.getThreadCpuTime(thread.getThreadId()));
      }
    }
    return sum;
  }

  private static double shareOf(Share share) {
    return share.limit() <= 0 ? 0 : (double) share.used() / share.limit();
  }
}
