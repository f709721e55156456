package dev.palisade.cli.driver;

import dev.palisade.cli.bench.Workload;

/** A workload that also takes locks, with blocking calls. Thread-safe. */
public interface LockWork extends Workload {
  /** Takes a lock, writes an existing key only if it still holds the lock, and releases it. */
  void job(String lock, byte[] key, byte[] value) throws Exception;

  /** The same, but it may return before its write. The next job on that lock then waits for it. */
  default void jobOfLoop(String lock, byte[] key, byte[] value) throws Exception {
    job(lock, key, value);
  }
}
