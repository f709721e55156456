package dev.palisade.raft;

/**
 * What an entry's payload is. The codes are on disk and on the wire: never renumber. Code 5 is a
 * {@link #COMMAND} with an {@link Origin}.
 */
public enum EntryKind {
  /**
   * Empty, but for {@link Entry#wallMillis} or {@link Entry#gapMillis}. A leader's first entry is
   * one, so that it can commit in its own term. Later ones exist only for their time.
   */
  NO_OP(0),
  /** A command of the state machine. */
  COMMAND(1),
  /** A configuration of the cluster. */
  MEMBERSHIP(2),
  /** Empty. After applying it, every replica reports the hash of its state. */
  STATE_MARK(3),
  /** Says which replicas have a state that differs from the majority's. */
  STATE_VERDICT(4);

  private final int code;

  EntryKind(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /** The kind with this code; throws IllegalArgumentException for an unknown one. */
  public static EntryKind ofCode(int code) {
    return switch (code) {
      case 0 -> NO_OP;
      case 1 -> COMMAND;
      case 2 -> MEMBERSHIP;
      case 3 -> STATE_MARK;
      case 4 -> STATE_VERDICT;
      default -> throw new IllegalArgumentException("unknown entry kind " + code);
    };
  }
}
