package dev.palisade.cli.driver;

import dev.palisade.cli.bench.Workload;

/** A workload that also takes locks, with blocking calls. Thread-safe. */
public interface LockWork extends Workload {
  /** Takes a lock, writes an existing key only if it still holds the lock, and releases it. */
  void job(String lock, byte[] key, byte[] value) throws Exception;

  /** Runs a job, but may return before the write ends. The next job on the lock waits for it. */
  default void jobOfLoop(String lock, byte[] key, byte[] value) throws Exception {
    job(lock, key, value);
  }
}
