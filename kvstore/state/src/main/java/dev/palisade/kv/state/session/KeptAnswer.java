package dev.palisade.kv.state.session;

import dev.palisade.kv.state.command.PayloadWriter;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One answer that a session keeps for retries. A short one stays in memory. A long one is only in
 * the store; its position there and its digest stay in memory. Not thread-safe.
 */
final class KeptAnswer {
  /** A longer answer is only in the store. Most answers take about 20 bytes. */
  private static final int IN_MEMORY_BYTES = 64;

  /** How much an answer counts in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 32;

  private final long sequence;
  private final int bytes;

  // The element of this answer in the running hash.
  private final long hash1;
  private final long hash2;

  // Null once a long answer is in the store.
  private byte @Nullable [] outcome;

  // The log index at which the batch with this answer ended; 0 while it is in no batch.
  private long atIndex;

  /** Adds the answer to the running hash. */
  KeptAnswer(long sequence, byte[] outcome, byte[] elementKey, StateHash hash) {
    this.sequence = sequence;
    this.bytes = outcome.length;
    this.outcome = outcome;
    hash.add(Layout.SESSIONS, elementKey, outcome);
    hash1 = hash.lastElement1();
    hash2 = hash.lastElement2();
  }

  long sequence() {
    return sequence;
  }

  long countedBytes() {
    return bytes + OVERHEAD_BYTES;
  }

  /** Removes the answer from the running hash. */
  void forget(StateHash hash) {
    hash.subtractElement(hash1, hash2);
  }

  void addTo(StateHash other) {
    other.addElement(hash1, hash2);
  }

  /** Adds the answer, which is in no row yet, to the row of a batch that ends at this index. */
  void write(PayloadWriter row, long endOfBatch) {
    byte[] unwritten = outcome;
    if (unwritten != null) {
      row.varint(sequence);
      row.bytes(unwritten);
      isIn(endOfBatch);
    }
  }

  /** Notes that the row of the batch that ended at this index has the answer. */
  void isIn(long endOfBatch) {
    atIndex = endOfBatch;
    outcome = bytes > IN_MEMORY_BYTES ? null : outcome;
  }

  /**
   * The answer's bytes, from memory or the store.
   *
   * @throws StateDamagedException if it is missing in the store
   */
  byte[] outcome(long session, Store store) {
    byte[] kept = outcome;
    return kept != null ? kept : load(session, store);
  }

  private byte[] load(long session, Store store) {
    byte[] key = Layout.answersKey(session, atIndex);
    byte[] row = store.get(key);
    for (AnswersRow answers = AnswersRow.of(key, row); answers.next(); ) {
      StateHash found = new StateHash(0, 0);
      found.add(Layout.SESSIONS, Layout.answersKey(session, sequence), answers.outcome());
      if (answers.sequence() == sequence) {
        if (found.sum1() != hash1 || found.sum2() != hash2) {
          throw RowDamage.contradiction(
              String.format(
                  Locale.ROOT,
                  "answer %d of session %d is not the one that was given",
                  sequence,
                  session));
        }
        return answers.outcome();
      }
    }
    throw RowDamage.missing(
        "answer " + sequence + " of session " + session, "the session has not acknowledged it");
  }
}
