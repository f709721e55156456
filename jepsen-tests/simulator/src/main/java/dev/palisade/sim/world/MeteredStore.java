package dev.palisade.sim.world;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.LargeBatch;
import dev.palisade.kv.state.store.Store;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A store whose work costs time. Not thread-safe.
 *
 * @param meter of the thread that uses this store
 * @param ofViews of the thread that reads its snapshots
 */
record MeteredStore(Store store, Meter meter, Meter ofViews) implements Store {
  @Override
  public byte @Nullable [] get(byte[] key) {
    byte[] value = store.get(key);
    meter.add(1, 0, key.length + (value == null ? 0 : value.length));
    return value;
  }

  @Override
  public Cursor scan(byte[] from, byte[] toExclusive, Direction direction) {
    return new MeteredCursor(store.scan(from, toExclusive, direction), meter);
  }

  @Override
  public Cursor skim(byte[] from, byte[] toExclusive, Direction direction) {
    return new MeteredCursor(store.skim(from, toExclusive, direction), meter);
  }

  @Override
  public <T, R> List<R> inParts(List<T> items, Function<List<T>, List<R>> read) {
    return store.inParts(items, read);
  }

  @Override
  public Store snapshot() {
    return new MeteredStore(store.snapshot(), ofViews, ofViews);
  }

  @Override
  public void write(Batch batch) {
    meter.add(0, batch.changes().size(), batch.bytes());
    store.write(batch);
  }

  /** Each piece costs its time when it is added, as if it went to a file. */
  @Override
  public LargeBatch largeBatch() {
    LargeBatch all = store.largeBatch();
    return new LargeBatch() {
      @Override
      public void add(Batch piece) {
        meter.add(0, piece.changes().size(), piece.bytes());
        all.add(piece);
      }

      @Override
      public void commit(Runnable meanwhile) {
        all.commit(meanwhile);
      }
    };
  }

  @Override
  public void flush() {
    store.flush();
  }

  @Override
  public void close() {
    store.close();
  }

  private record MeteredCursor(Cursor rows, Meter meter) implements Cursor {
    @Override
    public boolean valid() {
      return rows.valid();
    }

    @Override
    public byte[] key() {
      return rows.key();
    }

    @Override
    public byte[] value() {
      byte[] value = rows.value();
      meter.add(0, 0, value.length);
      return value;
    }

    @Override
    public void next() {
      meter.add(1, 0, 0);
      rows.next();
    }

    @Override
    public void seek(byte[] key) {
      meter.add(1, 0, 0);
      rows.seek(key);
    }

    @Override
    public void close() {
      rows.close();
    }
  }
}
