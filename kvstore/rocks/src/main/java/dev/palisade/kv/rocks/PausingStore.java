package dev.palisade.kv.rocks;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.LargeBatch;
import dev.palisade.kv.state.store.Store;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A store that calls the pause before each access. The pause may wait, or throw to end the work.
 */
record PausingStore(Store store, Runnable pause) implements Store {
  @Override
  public byte @Nullable [] get(byte[] key) {
    pause.run();
    return store.get(key);
  }

  @Override
  public List<byte @Nullable []> getAll(List<byte[]> keys) {
    pause.run();
    return store.getAll(keys);
  }

  @Override
  public Cursor scan(byte[] from, byte[] toExclusive, Direction direction) {
    pause.run();
    return new PausingCursor(store.scan(from, toExclusive, direction), pause);
  }

  @Override
  public Store snapshot() {
    return new PausingStore(store.snapshot(), pause);
  }

  @Override
  public void write(Batch batch) {
    pause.run();
    store.write(batch);
  }

  @Override
  public LargeBatch largeBatch() {
    return store.largeBatch();
  }

  @Override
  public void allowBlobFiles() {
    store.allowBlobFiles();
  }

  @Override
  public void flush() {
    store.flush();
  }

  @Override
  public void close() {
    store.close();
  }

  private record PausingCursor(Cursor rows, Runnable pause) implements Cursor {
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
      return rows.value();
    }

    @Override
    public void next() {
      pause.run();
      rows.next();
    }

    @Override
    public void seek(byte[] key) {
      pause.run();
      rows.seek(key);
    }

    @Override
    public void close() {
      rows.close();
    }
  }
}
