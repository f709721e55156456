package dev.palisade.kv.state.store;

/**
 * An atomic batch that need not fit into the heap. Nothing of it can be read, or survives a crash,
 * before {@link #commit}. It is fastest if the keys of each table ascend. Closing the store drops
 * it. Only for the thread that writes.
 */
public interface LargeBatch {
  /** Adds changes, after those so far. */
  void add(Batch piece);

  /**
   * Applies all changes.
   *
   * @param meanwhile is called at short intervals while that takes long
   */
  void commit(Runnable meanwhile);

  /** For a store that is in the heap itself. */
  static LargeBatch inHeap(Store store) {
    Batch all = new Batch();
    return new LargeBatch() {
      @Override
      public void add(Batch piece) {
        all.addAll(piece);
      }

      @Override
      public void commit(Runnable meanwhile) {
        store.write(all);
      }
    };
  }
}
