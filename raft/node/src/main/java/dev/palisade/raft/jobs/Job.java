package dev.palisade.raft.jobs;

/**
 * Declares one kind of background work, for {@link Jobs} to run. Each is a constant of the class
 * that does the work, and has a row on the architecture page.
 *
 * @param name as the log, the metrics and health show it
 * @param periodMillis the pause between the turns of a periodic job
 * @param mostWaiting how many tasks may wait in a queue
 * @param thread the name of its thread
 */
public record Job(
    String name,
    Kind kind,
    long periodMillis,
    int mostWaiting,
    OnFailure onFailure,
    String thread,
    boolean hasLowPriority,
    Stop stop) {
  /** For a queue whose users count their tasks themselves, and refuse further ones. */
  public static final int LIMITED_BY_CALLERS = Integer.MAX_VALUE;

  /** When a job runs. */
  public enum Kind {
    /** In turns, after a signal or at a deadline; see {@link ActorThread}. */
    ACTOR,
    /** In turns, with a pause between them. */
    PERIODIC,
    /** One task at a time, each after its own delay. */
    TIMER,
    /** One task at a time, in their order. */
    QUEUE,
    /** Each task at once, on a thread of its own. The callers limit their number. */
    PARALLEL,
    /** On a thread that also serves sockets, so it must not block. */
    NETWORK
  }

  /** What follows an exception or an error that the job does not handle itself. */
  public enum OnFailure {
    /** For work without which the node would be wrong or useless. */
    HALT,
    /** The node serves on. Its log and health name the job, and the next turn or task runs. */
    REPORT
  }

  /**
   * How a thread ends. Tasks that are not yet due never run.
   *
   * @param waitMillis how long a stopping node waits for the thread
   */
  public record Stop(boolean interrupts, long waitMillis) {
    public static final long USUAL_MILLIS = 10_000;

    /** For a thread that uses files or native memory which the node closes next. */
    public static final long FOREVER = Long.MAX_VALUE;

    /** Drops the tasks that wait. An interrupt closes the file channel that the thread uses. */
    public static Stop interrupt(long waitMillis) {
      return new Stop(true, waitMillis);
    }

    /** Runs the tasks that are due. */
    public static Stop finish(long waitMillis) {
      return new Stop(false, waitMillis);
    }
  }

  /** An actor of the replica, whose failure halts the node. */
  public static Job actor(String name) {
    return of(name, Kind.ACTOR, 0, LIMITED_BY_CALLERS, OnFailure.HALT)
        .atStop(Stop.finish(Stop.FOREVER));
  }

  public static Job periodic(String name, long periodMillis, OnFailure onFailure) {
    return of(name, Kind.PERIODIC, periodMillis, LIMITED_BY_CALLERS, onFailure);
  }

  public static Job timer(String name, OnFailure onFailure) {
    return of(name, Kind.TIMER, 0, LIMITED_BY_CALLERS, onFailure);
  }

  public static Job queue(String name, int mostWaiting, OnFailure onFailure) {
    return of(name, Kind.QUEUE, 0, mostWaiting, onFailure);
  }

  public static Job parallel(String name, OnFailure onFailure) {
    return of(name, Kind.PARALLEL, 0, LIMITED_BY_CALLERS, onFailure);
  }

  public static Job network(String name, OnFailure onFailure) {
    return of(name, Kind.NETWORK, 0, LIMITED_BY_CALLERS, onFailure);
  }

  private static Job of(
      String name, Kind kind, long periodMillis, int mostWaiting, OnFailure onFailure) {
    return new Job(
        name,
        kind,
        periodMillis,
        mostWaiting,
        onFailure,
        name,
        false,
        Stop.interrupt(Stop.USUAL_MILLIS));
  }

  /** Periodic jobs and timers that name the same thread share it, so none of them may block. */
  public Job on(String thread) {
    return new Job(name, kind, periodMillis, mostWaiting, onFailure, thread, hasLowPriority, stop);
  }

  /** For a period that a setting gives. */
  public Job every(long periodMillis) {
    return new Job(name, kind, periodMillis, mostWaiting, onFailure, thread, hasLowPriority, stop);
  }

  public Job atLowPriority() {
    return new Job(name, kind, periodMillis, mostWaiting, onFailure, thread, true, stop);
  }

  /** By default, a stopping node interrupts the thread and waits ten seconds for it. */
  public Job atStop(Stop stop) {
    return new Job(name, kind, periodMillis, mostWaiting, onFailure, thread, hasLowPriority, stop);
  }

  boolean sharesThread() {
    return (kind == Kind.PERIODIC || kind == Kind.TIMER) && !thread.equals(name);
  }
}
