package dev.palisade.raft.transport;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import java.util.concurrent.TimeUnit;

/**
 * Reads the log from disk for followers that are far behind, one read at a time and with pauses, so
 * that the log writer of this node keeps most of the disk. Thread-safe.
 */
final class CatchUpReads {
  /** An interrupt would close the log's file under a read. */
  private static final Job JOB = Job.timer("catch-up", REPORT).atStop(Stop.finish(Stop.FOREVER));

  private final Worker thread;

  /** Only that thread uses it. */
  private final CatchUpPace pace = new CatchUpPace();

  CatchUpReads(Jobs jobs) {
    thread = jobs.start(JOB);
  }

  /** Runs this read when its time has come; drops it if the job stops first. */
  void run(Runnable read) {
    schedule(read, 0);
  }

  private void schedule(Runnable read, long pauseNanos) {
    var _ = thread.schedule(() -> runOrWait(read), pauseNanos, TimeUnit.NANOSECONDS);
  }

  private void runOrWait(Runnable read) {
    long begunNanos = System.nanoTime();
    long pauseNanos = pace.pauseNanos(begunNanos);
    if (pauseNanos > 0) {
      schedule(read, pauseNanos);
      return;
    }
    read.run();
    pace.read(begunNanos, System.nanoTime());
  }
}
