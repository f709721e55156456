package dev.palisade.kv.state.session;

import dev.palisade.kv.state.codec.OutcomeCodec;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.PayloadWriter;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Invariant;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One session and the answers that it keeps for retries. Not thread-safe.
 *
 * <p>S1: it keeps answers only for sequences in [acknowledgedBelow, acknowledgedBelow + {@link
 * Limits#UNACKNOWLEDGED}).
 */
public final class Session {
  private static final int HEAD_BYTES = 3 * Long.BYTES;

  /** Less than the refused sequences take, so that the length of a head says what it contains. */
  private static final int MOST_OWNER_BYTES = 128;

  private final long id;
  private final long ttlMillis;
  private final StateHash hash;
  private long acknowledgedBelow = 1;
  private long lastUsedIndex;

  private final TreeMap<Long, KeptAnswer> answers = new TreeMap<>();
  private final RefusedSequences refused = new RefusedSequences();
  private long answerBytes;

  /** The principal that may use it; empty until a principal does. */
  private String owner = "";

  // The rows of answers in the store, oldest first, and the answers that are not in a row yet.
  private final ArrayDeque<StoredAnswers> stored = new ArrayDeque<>(0);
  private final List<KeptAnswer> unwritten = new ArrayList<>(0);

  // Whether the running hash includes the current head.
  private boolean isHashed;

  private record StoredAnswers(long atIndex, long highestSequence) {}

  Session(long id, long ttlMillis, StateHash hash) {
    this.id = id;
    this.ttlMillis = ttlMillis;
    this.hash = hash;
  }

  long id() {
    return id;
  }

  long ttlMillis() {
    return ttlMillis;
  }

  long lastUsedIndex() {
    return lastUsedIndex;
  }

  public long acknowledgedBelow() {
    return acknowledgedBelow;
  }

  /** The size of the kept answers, with an overhead for each. */
  long answerBytes() {
    return answerBytes;
  }

  /** The number of kept answers. */
  int answers() {
    return answers.size();
  }

  /** An entry at this index uses it. A session without an owner then belongs to the caller. */
  void use(long atIndex, String caller) {
    unhashHead();
    lastUsedIndex = atIndex;
    owner = owner.isEmpty() ? caller.intern() : owner; // One principal can have many sessions.
  }

  /** The principal that may use it; empty for everybody. */
  String owner() {
    return owner;
  }

  /** Drops the answers below this sequence. */
  void acknowledge(long belowSequence) {
    if (belowSequence <= acknowledgedBelow) {
      return;
    }
    unhashHead();
    for (var first = answers.firstEntry();
        first != null && first.getKey() < belowSequence;
        first = answers.firstEntry()) {
      forget(first.getValue());
    }
    refused.forget(acknowledgedBelow, belowSequence);
    acknowledgedBelow = belowSequence;
  }

  boolean keepsAnswerBelow(long sequence) {
    return answers.lowerKey(sequence) != null;
  }

  /** The length of the first answer to this sequence; 0 if there is none. */
  public long answerBytesOf(long sequence) {
    KeptAnswer answer = answers.get(sequence);
    return answer == null ? 0 : answer.countedBytes();
  }

  /**
   * The kept answer to this sequence, or null.
   *
   * @throws StateDamagedException if it is malformed
   */
  public @Nullable Outcome answerTo(long sequence, Store store) {
    KeptAnswer answer = answers.get(sequence);
    if (answer == null) {
      return null;
    }
    try {
      return OutcomeCodec.decode(answer.outcome(id, store));
    } catch (MalformedPayloadException malformed) {
      throw RowDamage.malformed("answer " + sequence, headKey(id), malformed);
    }
  }

  /** Whether the command of this sequence was refused because there was no room for its answer. */
  public boolean wasRefused(long sequence) {
    return refused.contains(sequence);
  }

  /** Records that there was no room for an answer to this sequence. */
  public void refuse(long sequence) {
    requireWithinWindow(sequence);
    unhashHead();
    refused.add(sequence);
  }

  /** The answer to such a command below the feature level that drains. */
  Outcome noRoom() {
    return new Outcome.Invalid(
        "no room for another answer of session "
            + id
            + ", because its client has not acknowledged earlier ones; acknowledge them, then send"
            + " the command with a new sequence number");
  }

  /** The answer to a command whose first answer the client has acknowledged. */
  public Outcome forgotten(long sequence) {
    return new Outcome.Invalid(
        "sequence "
            + sequence
            + " of session "
            + id
            + " was acknowledged (all below "
            + acknowledgedBelow
            + " are): its answer is forgotten");
  }

  void remember(long sequence, byte[] outcome) {
    Invariant.check(
        !answers.containsKey(sequence),
        "S5: a session keeps the first answer: sequence %d of session %d",
        sequence,
        id);
    Invariant.check(
        !refused.contains(sequence),
        "S6: a refused sequence stays refused: sequence %d of session %d",
        sequence,
        id);
    KeptAnswer answer = new KeptAnswer(sequence, outcome, answerKey(sequence), hash);
    put(answer);
    unwritten.add(answer);
  }

  /** Removes everything of this session from the running hash. */
  void forgetAll() {
    while (!answers.isEmpty()) {
      forget(answers.firstEntry().getValue());
    }
    Invariant.check(
        answerBytes == 0,
        "S2: without answers a session needs no room: %d bytes of session %d",
        answerBytes,
        id);
    unhashHead();
  }

  /** Adds the changes since the last batch to the current one, which ends at this log index. */
  void write(Batch batch, long atIndex) {
    byte[] head = headRow();
    unhashHead();
    hash.add(Layout.SESSIONS, headKey(id), head);
    isHashed = true;
    batch.put(headKey(id), head);
    while (!stored.isEmpty() && stored.element().highestSequence < acknowledgedBelow) {
      batch.delete(Layout.answersKey(id, stored.remove().atIndex));
    }
    writeAnswers(batch, atIndex);
  }

  /** Deletes all rows of this session. */
  void erase(Batch batch) {
    batch.delete(headKey(id));
    for (StoredAnswers row : stored) {
      batch.delete(Layout.answersKey(id, row.atIndex));
    }
  }

  private void writeAnswers(Batch batch, long atIndex) {
    long highest = 0;
    PayloadWriter row = new PayloadWriter(64);
    for (KeptAnswer answer : unwritten) {
      if (answer.sequence() >= acknowledgedBelow) {
        answer.write(row, atIndex);
        highest = Math.max(highest, answer.sequence());
      }
    }
    unwritten.clear();
    if (highest > 0) {
      batch.put(Layout.answersKey(id, atIndex), row.toBytes());
      stored.add(new StoredAnswers(atIndex, highest));
    }
  }

  /**
   * Reads the head of a session that {@link #write} wrote.
   *
   * @throws StateDamagedException if it is malformed
   */
  static Session ofHeadRow(long id, byte[] bytes, StateHash hash) {
    int refusedBytes =
        bytes.length >= HEAD_BYTES + RefusedSequences.ROW_BYTES ? RefusedSequences.ROW_BYTES : 0;
    int ownerBytes = bytes.length - HEAD_BYTES - refusedBytes;
    if (ownerBytes < 0 || ownerBytes > MOST_OWNER_BYTES) {
      RowDamage.requireLength("the head of session " + id, bytes, HEAD_BYTES);
    }
    Session session = new Session(id, BigEndian.getLong(bytes, 0), hash);
    session.acknowledgedBelow = BigEndian.getLong(bytes, 8);
    session.lastUsedIndex = BigEndian.getLong(bytes, 16);
    if (refusedBytes > 0) {
      session.refused.read(bytes, HEAD_BYTES);
    }
    session.owner =
        new String(bytes, HEAD_BYTES + refusedBytes, ownerBytes, StandardCharsets.UTF_8).intern();
    session.isHashed = true;
    return session;
  }

  /**
   * Reads a row of answers that {@link #write} wrote; call it in the order of their index. The
   * running hash already includes them.
   *
   * @throws StateDamagedException if it is malformed
   */
  void readAnswers(long atIndex, byte[] bytes) {
    StateHash counted = new StateHash(0, 0);
    long highest = 0;
    for (AnswersRow row = AnswersRow.of(Layout.answersKey(id, atIndex), bytes); row.next(); ) {
      long sequence = row.sequence();
      highest = Math.max(highest, sequence);
      // A row stays until all its answers are acknowledged.
      if (sequence >= acknowledgedBelow) {
        if (sequence - acknowledgedBelow >= Limits.UNACKNOWLEDGED) {
          throw RowDamage.contradiction(
              String.format(
                  Locale.ROOT,
                  "session %d remembers sequence %d, and acknowledged all below %d",
                  id,
                  sequence,
                  acknowledgedBelow));
        }
        KeptAnswer answer = new KeptAnswer(sequence, row.outcome(), answerKey(sequence), counted);
        answer.isIn(atIndex);
        put(answer);
      }
    }
    stored.add(new StoredAnswers(atIndex, highest));
  }

  /** Adds the elements of this session in the running hash to another hash. */
  void addTo(StateHash other) {
    other.add(Layout.SESSIONS, headKey(id), headRow());
    answers.values().forEach(answer -> answer.addTo(other));
  }

  private void put(KeptAnswer answer) {
    requireWithinWindow(answer.sequence());
    answers.put(answer.sequence(), answer);
    answerBytes += answer.countedBytes();
  }

  private void forget(KeptAnswer answer) {
    answers.remove(answer.sequence());
    answer.forget(hash);
    answerBytes -= answer.countedBytes();
    Invariant.check(
        answerBytes >= 0,
        "the size of a session's answers is never negative: %d bytes in %d answers",
        answerBytes,
        answers.size());
  }

  /** Keeps S1. */
  private void requireWithinWindow(long sequence) {
    Invariant.check(
        sequence >= acknowledgedBelow,
        "S1: an acknowledged sequence is not remembered: sequence %d, acknowledged below %d",
        sequence,
        acknowledgedBelow);
    Invariant.check(
        sequence - acknowledgedBelow < Limits.UNACKNOWLEDGED,
        "S1: a remembered sequence lies within the session's window: sequence %d, acknowledged"
            + " below %d",
        sequence,
        acknowledgedBelow);
  }

  /** Call this before the head changes; {@link #write} adds the new one. */
  private void unhashHead() {
    if (isHashed) {
      hash.subtract(Layout.SESSIONS, headKey(id), headRow());
      isHashed = false;
    }
  }

  private static byte[] headKey(long id) {
    return Layout.key(Layout.SESSIONS, id);
  }

  /** An element of the hash, not a row: rows hold the answers of a whole batch. */
  private byte[] answerKey(long sequence) {
    return Layout.answersKey(id, sequence);
  }

  private byte[] headRow() {
    byte[] name = owner.getBytes(StandardCharsets.UTF_8);
    int refusedBytes = refused.isEmpty() ? 0 : RefusedSequences.ROW_BYTES;
    byte[] row = new byte[HEAD_BYTES + refusedBytes + name.length];
    System.arraycopy(name, 0, row, HEAD_BYTES + refusedBytes, name.length);
    BigEndian.putLong(row, 0, ttlMillis);
    BigEndian.putLong(row, 8, acknowledgedBelow);
    BigEndian.putLong(row, 16, lastUsedIndex);
    if (!refused.isEmpty()) {
      refused.write(row, HEAD_BYTES);
    }
    return row;
  }
}
