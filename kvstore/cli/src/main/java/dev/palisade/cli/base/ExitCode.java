package dev.palisade.cli.base;

/**
 * The exit codes. The table in docs/reference/cli.md is generated from these comments. Never
 * renumber.
 */
public final class ExitCode {
  /** Success. */
  public static final int OK = 0;

  /** Any error without a code of its own. */
  public static final int ERROR = 1;

  /** Invalid command line. */
  public static final int USAGE = 2;

  /** There is no such key or fence, or the compares of a transaction did not hold. */
  public static final int NOT_FOUND = 3;

  /** No quorum answered in time. For a write, the error says whether it may have been applied. */
  public static final int NO_QUORUM = 4;

  /**
   * The cluster is unhealthy: it has no leader, or a node does not answer, is not ready or took no
   * snapshot.
   */
  public static final int UNHEALTHY = 5;

  /** A fence refused the write. */
  public static final int FENCED = 6;

  /** A run or a history violates a guarantee. */
  public static final int VIOLATION = 7;

  /** A run or a history is undecided: time or memory ran out, or the run tested too little. */
  public static final int UNDECIDED = 8;

  /** The node was removed from its cluster; it must not start again. */
  public static final int REMOVED = 9;

  /** Ctrl-C. */
  public static final int INTERRUPTED = 130;

  private ExitCode() {}
}
