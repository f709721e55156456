package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import java.util.Locale;

/**
 * How much one command may still read and answer. Sizes are known before values are read, so a
 * command that is refused for them costs little. Not thread-safe.
 */
public final class AnswerBudget {
  private static final int ANY_KEYS = Integer.MAX_VALUE;

  private final long limitBytes;
  private long leftBytes;

  /** Only a short answer is allowed: a longer one ends the command instead of being cut. */
  private final boolean isShort;

  /** Keys that the ranges of a transaction may still read or count. */
  private int leftKeys;

  /** What a whole transaction or range may still read besides its answer; see {@link #examine}. */
  private long leftExaminedBytes;

  private final Bounds.Rules rules;
  private boolean isExceeded;
  private Request.Room room = Request.Room.NONE;

  /** The rest of {@link Limits#ANSWER_BYTES}. */
  public AnswerBudget() {
    this(Limits.ANSWER_BYTES);
  }

  AnswerBudget(long limitBytes) {
    this(limitBytes, Limits.TXN_RANGE_KEYS, false, Bounds.Rules.CURRENT);
  }

  private AnswerBudget(long limitBytes, int mostKeys, boolean isShort, Bounds.Rules rules) {
    this.rules = rules;
    this.limitBytes = limitBytes;
    this.isShort = isShort;
    leftBytes = limitBytes;
    leftKeys = mostKeys;
    leftExaminedBytes = limitBytes;
  }

  /** Creates the budget of this request, whose session has room for this many bytes. */
  public static AnswerBudget of(Request request, long roomBytes, Bounds.Rules rules) {
    if (rules == Bounds.Rules.FORMAT_2) {
      return new AnswerBudget(roomBytes, Integer.MAX_VALUE, false, rules);
    }
    return switch (request.answer()) {
      case WHOLE -> {
        AnswerBudget whole = new AnswerBudget(roomBytes);
        whole.room = request.room();
        yield whole;
      }
      case SHORT ->
          new AnswerBudget(
              Math.min(roomBytes, Limits.SMALL_ANSWER_BYTES), Limits.SHORT_RANGE_KEYS, true, rules);
    };
  }

  /** A small answer from any number of keys; a command that needs more changes nothing. */
  public static AnswerBudget smallOrNothing() {
    return new AnswerBudget(
        Limits.SMALL_ANSWER_BYTES, Limits.TXN_RANGE_KEYS, true, Bounds.Rules.CURRENT);
  }

  /** For a read that is not in the log: it may pass any number of keys, until its deadline. */
  public static AnswerBudget ofRead() {
    return new AnswerBudget(Limits.ANSWER_BYTES, ANY_KEYS, false, Bounds.Rules.CURRENT);
  }

  long limitBytes() {
    return limitBytes;
  }

  /** The size of the answer so far. */
  public long takenBytes() {
    return limitBytes - leftBytes;
  }

  /** The size of the pairs and values that a read holds in memory. */
  public long heldBytes() {
    return takenBytes() + limitBytes - leftExaminedBytes;
  }

  /** Whether the command needs more than the short answer that its request asked for. */
  public boolean isTooShort() {
    return isShort && isExceeded;
  }

  /** Reserves room for a pair with its value; returns false if there is not enough. */
  public boolean take(Version version) {
    return take(version, version.valueBytes());
  }

  boolean take(Version version, int valueBytes) {
    long bytes = bytesOf(version, valueBytes);
    if (bytes > leftBytes) {
      isExceeded = true;
      return false;
    }
    leftBytes -= bytes;
    return true;
  }

  /** Undoes {@link #take} for a pair without its value. */
  void giveBack(Version version) {
    leftBytes += bytesOf(version, 0);
  }

  static long bytesOf(Version version, int valueBytes) {
    return (long) version.key().length + valueBytes + Limits.PAIR_OVERHEAD_BYTES;
  }

  /** Whether every replica does this work, so that it is limited too, and not only its memory. */
  private boolean limitsWork() {
    return leftKeys != ANY_KEYS;
  }

  /** Counts a row that a scan passes; returns false if it is one too many. */
  boolean takeKey() {
    if (leftKeys == 0) {
      isExceeded = true;
      return false;
    }
    leftKeys -= limitsWork() ? 1 : 0;
    return true;
  }

  /**
   * Counts bytes that are read but not answered: values that are compared, sorted or kept, and the
   * history of a range. Returns false if they are too many.
   */
  boolean examine(long bytes) {
    if (bytes > leftExaminedBytes) {
      isExceeded = true;
      return false;
    }
    leftExaminedBytes -= bytes;
    return true;
  }

  /** Examined bytes are no longer in memory. */
  void dropped(long bytes) {
    leftExaminedBytes += limitsWork() ? 0 : bytes;
  }

  /** Whether anything was denied. */
  boolean isExceeded() {
    return isExceeded;
  }

  /** The refusal of a whole transaction or range that has exceeded it. */
  public Outcome.Impossible refusal() {
    String message =
        limitsWork()
            ? String.format(
                Locale.ROOT,
                "a transaction that writes may answer %,d bytes, read as many besides, and pass %,d keys in ranges; read less at once, or outside of the transaction",
                limitBytes,
                Limits.TXN_RANGE_KEYS)
            : String.format(
                Locale.ROOT,
                "the answer, or the values that it is sorted by, exceed %,d bytes; give a limit, or read the range in parts",
                limitBytes);
    return new Outcome.Impossible(Outcome.Impossible.Reason.ANSWER_TOO_LONG, message);
  }

  /** The same for a transaction whose ranges may end early. */
  public Outcome.Invalid refusalOfPages() {
    return new Outcome.Invalid(
        String.format(
            Locale.ROOT,
            "the answer exceeds %,d bytes, or its ranges read more than %,d keys; read less at"
                + " once, outside of a transaction, or without previous values",
            limitBytes,
            Limits.TXN_RANGE_KEYS));
  }

  /** Reserves room for a value that a transaction compares by order; false if there is none. */
  public boolean takeCompared(Version version) {
    return rules == Bounds.Rules.FORMAT_2 || take(version);
  }

  /** How long the keys that a command deletes may be together. */
  long bytesToDelete() {
    return rules == Bounds.Rules.FORMAT_2 ? Long.MAX_VALUE : Limits.DELETED_KEY_BYTES;
  }

  /** See {@link Request.Room#diskBytes}. */
  long diskBytes() {
    return room.diskBytes();
  }

  /** How many keys a deletion may read. */
  long keysToDelete(long most) {
    return isShort ? Math.min(most, leftKeys) : most;
  }

  /** A deletion has read this many keys. */
  void deleted(int keys) {
    if (isShort) {
      isExceeded |= keys > leftKeys;
      leftKeys = Math.max(0, leftKeys - keys);
    }
  }

  /**
   * Whether a range that may end early does so before a pair of this size. A short answer is never
   * cut.
   */
  boolean cutsBefore(long bytes) {
    return !isShort && (leftKeys == 0 || bytes > leftBytes);
  }
}
