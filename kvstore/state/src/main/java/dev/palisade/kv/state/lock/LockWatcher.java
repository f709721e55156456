package dev.palisade.kv.state.lock;

/**
 * Gets the changes of locks while entries are applied, on the applying thread. It may only record
 * them: reads see the changes after the batch.
 */
public interface LockWatcher {
  /** Ignores all changes. */
  LockWatcher NOBODY =
      new LockWatcher() {
        @Override
        public void placeChanged(long ticket) {}

        @Override
        public void holderChanged(String lock) {}
      };

  /** This place was granted, or it ended. */
  void placeChanged(long ticket);

  /** The lock has another holder or none, or its holder proclaimed a value. */
  void holderChanged(String lock);
}
