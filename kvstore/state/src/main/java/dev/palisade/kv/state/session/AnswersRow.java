package dev.palisade.kv.state.session;

import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.command.PayloadReader;
import dev.palisade.kv.state.store.RowDamage;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reads a row of a session's answers, one after the other. Not thread-safe. */
public final class AnswersRow {
  private final byte[] key;
  private final PayloadReader row;
  private long sequence;
  private byte[] outcome = {};

  private AnswersRow(byte[] key, byte[] bytes) {
    this.key = key;
    row = new PayloadReader(ByteBuffer.wrap(bytes));
  }

  /** Starts before the first answer of this row; null means a row without answers. */
  public static AnswersRow of(byte[] key, byte @Nullable [] bytes) {
    return new AnswersRow(key, bytes == null ? new byte[0] : bytes);
  }

  /**
   * Moves to the next answer; returns false after the last.
   *
   * @throws StateDamagedException if the row is malformed
   */
  public boolean next() {
    if (row.atEnd()) {
      return false;
    }
    try {
      sequence = row.varint();
      outcome = row.bytes();
      return true;
    } catch (MalformedPayloadException malformed) {
      throw RowDamage.malformed("answers of a session", key, malformed);
    }
  }

  public long sequence() {
    return sequence;
  }

  public byte[] outcome() {
    return outcome;
  }
}
