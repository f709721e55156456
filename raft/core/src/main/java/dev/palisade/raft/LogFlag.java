package dev.palisade.raft;

/**
 * What a replica has learned about its own log from a leader. A flag is durable. While it has one,
 * a replica serves nothing. On disk, a flag is a file with its name; never rename one.
 */
public enum LogFlag {
  /** The log is an older copy: it lacks entries, and perhaps votes, that others rely on. */
  OUTDATED,

  /** The log has committed entries, and a leader has committed others in their place. */
  DIVERGED
}
