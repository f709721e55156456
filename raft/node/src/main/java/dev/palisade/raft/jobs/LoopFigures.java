package dev.palisade.raft.jobs;

/**
 * The figures of an actor's thread, for observers.
 *
 * @param name of the thread
 * @param isAlive whether it still runs
 * @param turnNanos how long its current turn has taken so far; 0 while it waits for work
 * @param busyNanos how long all of its turns have taken
 */
public record LoopFigures(String name, boolean isAlive, long turnNanos, long busyNanos) {}
