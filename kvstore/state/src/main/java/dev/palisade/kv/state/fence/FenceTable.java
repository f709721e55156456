package dev.palisade.kv.state.fence;

import dev.palisade.kv.state.command.Codes;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.PayloadReader;
import dev.palisade.kv.state.command.PayloadWriter;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.NamedRows;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The rows of the fences, and how many there are. Not thread-safe. */
public final class FenceTable {
  private static final NamedRows.Format<FenceState> FORMAT =
      new NamedRows.Format<>() {
        @Override
        public byte[] rowOf(FenceState state) {
          return FenceTable.rowOf(state);
        }

        @Override
        public FenceState ofRow(byte[] key, byte[] row) {
          return FenceTable.ofRow(key, row);
        }
      };

  /** Fences whose state stays in memory, at most 1 KiB each. */
  private static final int CACHED = 1_024;

  private final Store store;
  private final NamedRows<FenceState> rows;
  private int count;
  private int unreleased;

  FenceTable(Store store, StateHash hash) {
    this.store = store;
    rows = new NamedRows<>(Layout.FENCES, FORMAT, CACHED, store, hash);
  }

  /** Counts the rows of the store. */
  void load() {
    count = 0;
    unreleased = 0;
    forEach(state -> count(state, 1));
  }

  /** Reads all fences as of the last batch. */
  void forEach(Consumer<FenceState> each) {
    try (Store.Cursor all = all()) {
      for (; all.valid(); all.next()) {
        each.accept(ofRow(all.key(), all.value()));
      }
    }
  }

  /** How many fences are external, or have a newest token that nobody has released. */
  int unreleased() {
    return unreleased;
  }

  /** How many fences there are. */
  int count() {
    return count;
  }

  @Nullable FenceState find(String fence) {
    return rows.find(fence);
  }

  /** The rows of all fences after the last batch. */
  Store.Cursor all() {
    return after(store, "");
  }

  /** The rows of a store after this fence; all of them for an empty name. */
  static Store.Cursor after(Store store, String fence) {
    byte[] key = Layout.key(Layout.FENCES, fence.getBytes(StandardCharsets.UTF_8));
    byte[] from = fence.isEmpty() ? key : Arrays.copyOf(key, key.length + 1);
    return store.scan(from, Layout.endOf(Layout.FENCES), Store.Direction.ASCENDING);
  }

  void set(FenceState state) {
    count(find(state.fence()), -1);
    count(state, 1);
    rows.set(state.fence(), state);
  }

  void remove(String fence) {
    count(find(fence), -1);
    rows.remove(fence);
  }

  private void count(@Nullable FenceState state, int sign) {
    if (state != null) {
      count += sign;
      unreleased += state.released() ? 0 : sign;
    }
  }

  /**
   * Adds the changes since the last batch. The caller must write the batch before the next lookup.
   */
  void write(Batch batch) {
    rows.write(batch);
  }

  private static byte[] rowOf(FenceState state) {
    PayloadWriter row = new PayloadWriter(64);
    row.number8(Codes.of(state.kind()));
    row.number64(state.currentToken());
    row.number64(state.sinceHlc());
    row.bool(state.released());
    row.text(state.holder());
    Guard parent = state.parent();
    if (parent != null) {
      row.text(parent.fence());
      row.varint(parent.token());
    }
    return row.toBytes();
  }

  /**
   * Reads a row that {@link #write} wrote.
   *
   * @throws StateDamagedException if it is malformed
   */
  public static FenceState ofRow(byte[] key, byte[] bytes) {
    String name = new String(Layout.rest(key), StandardCharsets.UTF_8);
    try {
      PayloadReader row = new PayloadReader(ByteBuffer.wrap(bytes));
      FenceKind kind = Codes.fenceKind(row);
      long token = row.number64();
      long sinceHlc = row.number64();
      boolean released = row.bool();
      String holder = row.text();
      Guard parent = row.atEnd() ? null : new Guard(row.text(), row.varint());
      row.requireEnd();
      return new FenceState(name, kind, token, holder, sinceHlc, released, parent);
    } catch (MalformedPayloadException malformed) {
      throw RowDamage.malformed("fence '" + name + "'", key, malformed);
    }
  }
}
