package dev.palisade.recipes.jobs;

/** The work of a job. */
@FunctionalInterface
public interface JobHandler {
  /**
   * Does the work of one due time. If it throws, the time is recorded as failed. The thread is
   * interrupted if this worker loses the job; the time then runs again.
   */
  void run(JobRun run) throws Exception;
}
