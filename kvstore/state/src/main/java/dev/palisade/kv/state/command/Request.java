package dev.palisade.kv.state.command;

import dev.palisade.kv.access.Caller;
import dev.palisade.raft.FeatureLevel;
import org.jspecify.annotations.Nullable;

/**
 * A command, with the data that makes it take effect only once.
 *
 * @param once null for a command that may take effect again if it is sent again
 * @param caller its roles must allow the command when it is applied
 */
public record Request(
    @Nullable Once once, Command command, Answer answer, Caller caller, Room room) {
  /**
   * What the leader grants a command beyond {@link Limits}. It is in the log, so replicas of any
   * size decide the same.
   *
   * @param diskBytes for the rows of its deletions
   * @param inlineBytes if positive, an answer with more bytes of pairs leaves them out, and the
   *     node of the caller reads them from the history. A session cannot keep such an answer
   */
  public record Room(long diskBytes, int inlineBytes) {
    public static final Room NONE = new Room(0);

    /** Enough for a billion keys, whose sub-numbers still fit into an int. */
    private static final long MOST_DISK_BYTES = 1L << 37;

    public Room {
      diskBytes = Math.clamp(diskBytes, 0, MOST_DISK_BYTES);
      inlineBytes = Math.clamp(inlineBytes, 0, Limits.ANSWER_BYTES);
    }

    public Room(long diskBytes) {
      this(diskBytes, 0);
    }
  }

  /** How much the command may read and answer. */
  public enum Answer {
    /** As much as {@link Limits} allow. */
    WHOLE,
    /**
     * {@link Limits#SMALL_ANSWER_BYTES}, from {@link Limits#SHORT_RANGE_KEYS} keys of ranges. If it
     * needs more, the command does nothing, and its outcome is {@link Outcome.AnswerNotShort}.
     */
    SHORT
  }

  /** A copy that asks for a short answer. */
  public Request shortly() {
    return new Request(once, command, Answer.SHORT, caller);
  }

  /** A copy from this caller. */
  public Request by(Caller whom) {
    return new Request(once, command, answer, whom, room);
  }

  public Request with(Room granted) {
    return new Request(once, command, answer, caller, granted);
  }

  /** The feature level from which the log may contain it. */
  public int featureLevel() {
    return room.equals(Room.NONE)
        ? command.featureLevel()
        : Math.max(command.featureLevel(), FeatureLevel.ANY_SIZE);
  }

  public Request(@Nullable Once once, Command command, Answer answer, Caller caller) {
    this(once, command, answer, caller, Room.NONE);
  }

  /** A request of a stranger that allows an answer of any length. */
  public Request(@Nullable Once once, Command command) {
    this(once, command, Answer.WHOLE, Caller.STRANGER);
  }

  /**
   * @param session id of the session
   * @param sequence number of the command within its session, from 1
   * @param acknowledgedBelow the state machine may drop answers below this sequence
   */
  public record Once(long session, long sequence, long acknowledgedBelow) {}
}
