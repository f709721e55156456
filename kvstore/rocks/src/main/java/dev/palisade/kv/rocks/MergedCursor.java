package dev.palisade.kv.rocks;

import dev.palisade.kv.state.store.Store;
import java.util.List;

/**
 * Merges the rows of several sources. For a key that several have, the newest one counts. Not
 * thread-safe.
 */
final class MergedCursor implements Store.Cursor {
  /** Those on a row come first, in the order of the scan; of equal keys the newest comes first. */
  private final RowSource[] sources;

  private final boolean ascending;
  private final Runnable whileOpen;
  private final Runnable whenClosed;

  /** The number of sources that are on a row. */
  private int live;

  /**
   * Starts on the first row.
   *
   * @param sources of the same scan; closed with this cursor
   * @param whileOpen called before each row; throws if the store is being closed
   * @param whenClosed called once the sources are closed
   */
  MergedCursor(
      List<RowSource> sources, boolean ascending, Runnable whileOpen, Runnable whenClosed) {
    this.sources = sources.toArray(RowSource[]::new);
    this.ascending = ascending;
    this.whileOpen = whileOpen;
    this.whenClosed = whenClosed;
    order();
  }

  private void order() {
    live = sources.length;
    for (int i = sources.length - 1; i >= 0; i--) {
      place(i);
    }
    passDeletions();
  }

  /** Moves a source to its place among those after it, which are in order. */
  private void place(int index) {
    RowSource source = sources[index];
    int at = index;
    if (source.valid()) {
      while (at + 1 < live && comesBefore(sources[at + 1], source)) {
        sources[at] = sources[at + 1];
        at++;
      }
    } else {
      live--;
      for (; at < live; at++) {
        sources[at] = sources[at + 1];
      }
    }
    sources[at] = source;
  }

  private boolean comesBefore(RowSource source, RowSource other) {
    int order = source.compareKey(other);
    return order == 0 ? source.age > other.age : order < 0 == ascending;
  }

  private void passDeletions() {
    while (live > 0 && sources[0].isDeletion()) {
      passKey();
    }
  }

  /** Moves all sources beyond the first key. */
  private void passKey() {
    int same = 1;
    while (same < live && sources[same].compareKey(sources[0]) == 0) {
      same++;
    }
    for (int i = same - 1; i >= 0; i--) {
      sources[i].next();
      place(i);
    }
  }

  @Override
  public boolean valid() {
    whileOpen.run();
    return live > 0;
  }

  @Override
  public byte[] key() {
    return sources[0].key();
  }

  @Override
  public byte[] value() {
    return sources[0].value();
  }

  @Override
  public void next() {
    passKey();
    passDeletions();
  }

  @Override
  public void seek(byte[] key) {
    for (RowSource source : sources) {
      source.seek(key);
    }
    order();
  }

  @Override
  public void close() {
    for (RowSource source : sources) {
      source.close();
    }
    whenClosed.run();
  }
}
