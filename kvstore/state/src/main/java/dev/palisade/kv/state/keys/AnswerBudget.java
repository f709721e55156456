package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import java.util.Locale;

/**
 * How much one command may still read and answer. Sizes are known before values are read, so a
 * command that is refused for them costs little. Not thread-safe.
 */
public final class AnswerBudget {
  /**
   * What a deferred answer may sort: the keys with their overhead, and the values if they decide.
   */
  public static final long SORTED_BYTES = 256L << 20;

  /** The deferred answer of a command. It fits into a message, however its pairs are encoded. */
  private static final long DEFERRED_BYTES = 1L << 30;

  /** The keys that such a command may pass. */
  private static final int DEFERRED_KEYS = 25_000_000;

  /** So many bytes that it examines count as a key. */
  private static final int BYTES_A_KEY = 256;

  /**
   * No value counts for more, so an answer has room for one of any size, and never for two. Values
   * of feature levels below 7 are shorter than this.
   */
  private static final int MOST_COUNTED_BYTES = 3 << 20;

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
  private Deferral deferral = Deferral.never();
  private long deferredBytes;
  private long sortedBytes;
  private Runnable passedKey = () -> {};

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
        if (request.once() == null && whole.room.inlineBytes() > 0 && !isPaged(request.command())) {
          whole.deferral = new Deferral(whole.room.inlineBytes());
          whole.leftKeys = DEFERRED_KEYS;
        }
        yield whole;
      }
      case SHORT ->
          new AnswerBudget(
              Math.min(roomBytes, Limits.SMALL_ANSWER_BYTES), Limits.SHORT_RANGE_KEYS, true, rules);
    };
  }

  private static boolean isPaged(Command command) {
    return command instanceof Command.Txn txn && txn.dialect() != Dialect.WHOLE;
  }

  /** A small answer from any number of keys; a command that needs more changes nothing. */
  public static AnswerBudget smallOrNothing(Request.Room room) {
    AnswerBudget small =
        new AnswerBudget(
            Limits.SMALL_ANSWER_BYTES, Limits.TXN_RANGE_KEYS, true, Bounds.Rules.CURRENT);
    small.room = room;
    return small;
  }

  /** For a read that is not in the log: it may pass any number of keys, until its deadline. */
  static AnswerBudget ofRead(Deferral deferral) {
    AnswerBudget read =
        new AnswerBudget(Limits.ANSWER_BYTES, ANY_KEYS, false, Bounds.Rules.CURRENT);
    read.deferral = deferral;
    return read;
  }

  public Deferral deferral() {
    return deferral;
  }

  /** Sets what a command calls for each key that it passes. */
  void forEachKey(Runnable action) {
    passedKey = action;
  }

  long limitBytes() {
    return isLongCommand() ? DEFERRED_BYTES : limitBytes;
  }

  private boolean isLongCommand() {
    return deferral.isAllowed() && limitsWork();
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
    if (deferral.defersAt(takenBytes() + bytesOf(version, valueBytes))) {
      return false;
    }
    long bytes = bytesOf(version, Math.min(valueBytes, MOST_COUNTED_BYTES));
    if (bytes > leftBytes) {
      isExceeded = true;
      return false;
    }
    leftBytes -= bytes;
    return true;
  }

  /** Counts a pair that a command leaves out; false if it may not, or if they are too many. */
  boolean takeDeferred(Version version, int valueBytes) {
    deferredBytes += bytesOf(version, valueBytes);
    isExceeded |= !deferral.isDeferred() || deferredBytes > DEFERRED_BYTES;
    return !isExceeded;
  }

  /** Counts what the reader of such a pair will have to sort; false if it is too much. */
  boolean takeSorted(long bytes) {
    sortedBytes += bytes;
    isExceeded |= sortedBytes > SORTED_BYTES;
    return !isExceeded;
  }

  /** Like {@link #examine}, for a value that stays in memory while its range is sorted. */
  boolean holdSorted(int bytes) {
    return !deferral.defersAt(limitBytes - leftExaminedBytes + bytes) && examine(bytes);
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
    passedKey.run();
    return true;
  }

  /**
   * Counts bytes that are read but not answered: values that are compared, sorted or kept, and the
   * history of a range. Returns false if they are too many.
   */
  boolean examine(long bytes) {
    long counted = Math.min(bytes, MOST_COUNTED_BYTES);
    if (counted > leftExaminedBytes) {
      isExceeded = true;
      return false;
    }
    leftExaminedBytes -= counted;
    return true;
  }

  /** Examined bytes are no longer in memory. */
  void dropped(long bytes) {
    long keys = isLongCommand() ? bytes / BYTES_A_KEY : 0;
    while (keys > 0 && takeKey()) {
      keys--;
    }
    if (isLongCommand() || !limitsWork()) {
      leftExaminedBytes += Math.min(bytes, MOST_COUNTED_BYTES);
    }
  }

  /** Examines bytes that do not stay in memory. */
  boolean skim(long bytes) {
    if (!examine(bytes)) {
      return false;
    }
    dropped(bytes);
    return !(isLongCommand() && isExceeded);
  }

  /** Whether anything was denied. */
  boolean isExceeded() {
    return isExceeded;
  }

  /** The refusal of a whole transaction or range that has exceeded it. */
  public Outcome.Impossible refusal() {
    if (isLongCommand()) {
      return new Outcome.Impossible(
          Outcome.Impossible.Reason.ANSWER_TOO_LONG,
          String.format(
              Locale.ROOT,
              "a transaction that writes may answer %,d bytes, sort %,d, keep values of %,d, and pass %,d keys in ranges; read less at once, or outside of the transaction",
              DEFERRED_BYTES,
              SORTED_BYTES,
              limitBytes,
              DEFERRED_KEYS));
    }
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
