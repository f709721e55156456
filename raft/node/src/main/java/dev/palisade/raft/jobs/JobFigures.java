package dev.palisade.raft.jobs;

/**
 * The figures of a job since the process started, for observers.
 *
 * @param busyNanos how long its finished turns and tasks have taken
 * @param recentFailure the class of its last exception; empty if there was none in the last minute
 */
public record JobFigures(String name, long busyNanos, long failures, String recentFailure) {}
