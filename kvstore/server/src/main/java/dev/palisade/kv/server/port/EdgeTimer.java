package dev.palisade.kv.server.port;

import static dev.palisade.raft.jobs.Job.OnFailure.HALT;
import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the periodic work of the edge. */
public final class EdgeTimer {
  /** The thread that all short, periodic jobs of a node share. */
  public static final String THREAD = "clients-timer";

  /** Wakes the calls of operators that wait for something. */
  public static final Job CALL_TIMERS = Job.timer("call-timers", REPORT).on(THREAD);

  /** Without ticks, no deadline, session or lease would end. */
  private static final Job TICKS = Job.timer("ticks", HALT).on(THREAD);

  private static final Job STALLED = Job.periodic("stalled-clients", 5_000, HALT).on(THREAD);
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  private long silentSessions;

  public void start(
      Jobs jobs,
      Edge edge,
      Connections connections,
      Leadership leadership,
      ClientPort port,
      ClientLoop clients) {
    Worker timer = jobs.start(TICKS);
    Runnable tick =
        () -> {
          edge.tick();
          port.serves(leadership.isKnown());
          port.endRevoked();
          tellOfSilentSessions(edge.silentSessions());
        };
    long restNanos = TimeUnit.MILLISECONDS.toNanos(Ticks.REST_MILLIS);
    Ticks ticks =
        new Ticks(
            tick,
            () -> edge.mayRest(restNanos),
            (work, millis) -> timer.schedule(work, millis, TimeUnit.MILLISECONDS));
    edge.whenCallBegins(ticks::wake);
    ticks.start();
    jobs.repeat(STALLED, () -> connections.closeStalled(clients));
  }

  private void tellOfSilentSessions(long now) {
    if (now > silentSessions) {
      LOG.atInfo()
          .addKeyValue("sessions", now - silentSessions)
          .log("ending {} silent sessions", now - silentSessions);
      silentSessions = now;
    }
  }
}
