package dev.palisade.raft.jobs;

/** One step of a job that runs again and again. */
@FunctionalInterface
public interface Turn {
  /** Returns whether the next turn is due at once. */
  boolean run() throws Exception;
}
