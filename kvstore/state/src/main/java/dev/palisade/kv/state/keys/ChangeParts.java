package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.command.PayloadReader;
import dev.palisade.kv.state.command.PayloadWriter;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.PieceWriter;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.Store;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a revision that is too wide for a {@link ChangeRow}. They are in rows of equally
 * many, of which this list holds one at a time. Not thread-safe.
 */
final class ChangeParts extends AbstractList<ChangeRow.Change> {
  private final Store store;
  private final long revision;
  private final int size;
  private final int perPart;
  private int loadedPart = -1;
  private List<ChangeRow.Change> loaded = List.of();

  private ChangeParts(Store store, long revision, int size, int perPart) {
    this.store = store;
    this.revision = revision;
    this.size = size;
    this.perPart = perPart;
  }

  /** Reads what {@link Writer#finish} wrote, and the end of the revision. */
  static ChangeParts read(Store store, long revision, PayloadReader row) {
    int size = row.smallNumber();
    int perPart = row.smallNumber();
    if (size < 1 || perPart < 1 || row.number8() != 0) {
      throw row.malformed(size + " changes in parts of " + perPart);
    }
    return new ChangeParts(store, revision, size, perPart);
  }

  @Override
  public int size() {
    return size;
  }

  /**
   * @throws StateDamagedException if its part is missing or malformed
   */
  @Override
  public ChangeRow.Change get(int sub) {
    int part = Objects.checkIndex(sub, size) / perPart;
    if (part != loadedPart) {
      loaded = load(part);
      loadedPart = part;
    }
    return loaded.get(sub % perPart);
  }

  /** Deletes the part that ends with this change, if there is one. */
  void deletePartEndingAt(int sub, Batch batch) {
    if (sub + 1 == size || (sub + 1) % perPart == 0) {
      batch.delete(keyOf(revision, sub / perPart));
    }
  }

  private List<ChangeRow.Change> load(int part) {
    byte[] row = store.get(keyOf(revision, part));
    String name = "part " + part + " of the changes of revision " + revision;
    if (row == null) {
      throw RowDamage.missing(name, "that revision has " + size);
    }
    try {
      PayloadReader body = new PayloadReader(ByteBuffer.wrap(row));
      List<ChangeRow.Change> changes = new ArrayList<>();
      while (changes.size() < Math.min(perPart, size - part * perPart)) {
        changes.add(ChangeRow.readChange(body, body.number8()));
      }
      body.requireEnd();
      return changes;
    } catch (MalformedPayloadException malformed) {
      throw new StateDamagedException(
          "a row of the state is malformed: " + name + ": " + malformed.getMessage(), malformed);
    }
  }

  private static byte[] keyOf(long revision, int part) {
    return ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES)
        .put(Layout.CHANGE_PARTS)
        .putLong(revision)
        .putInt(part)
        .array();
  }

  /** Writes the parts of one revision. */
  static final class Writer {
    private static final int FIRST_BYTES = 1 << 10;

    private final PieceWriter pieces;
    private final long revision;
    private final int perPart;
    private PayloadWriter body = new PayloadWriter(FIRST_BYTES);
    private int size;

    Writer(PieceWriter pieces, long revision) {
      this.pieces = pieces;
      this.revision = revision;
      perPart = pieces.keysOfAStep();
    }

    void change(Version version, @Nullable Version superseded) {
      ChangeRow.writeChange(body, version, superseded);
      if (++size % perPart == 0) {
        endPart();
      }
    }

    /** Writes the last part, and tells the row of the revision how to find them all. */
    void finish(PayloadWriter row) {
      if (size % perPart != 0) {
        endPart();
      }
      row.varint(size);
      row.varint(perPart);
    }

    private void endPart() {
      pieces.piece().put(keyOf(revision, (size - 1) / perPart), body.toBytes());
      body = new PayloadWriter(body.length());
    }
  }
}
