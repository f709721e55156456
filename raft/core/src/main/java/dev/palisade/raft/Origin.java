package dev.palisade.raft;

/**
 * A mark on a command in the log, by which the replica that asked for it recognizes it, whichever
 * leader appended it.
 *
 * @param run a random number that identifies the process of that replica
 * @param number rises with each command of that process
 */
public record Origin(long run, long number) {}
