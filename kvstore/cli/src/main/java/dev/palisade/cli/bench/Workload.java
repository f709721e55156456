package dev.palisade.cli.bench;

import java.util.concurrent.CompletionStage;

/** Operations of one kind against a cluster. Thread-safe. */
public interface Workload extends AutoCloseable {
  /** Starts writing a key. */
  CompletionStage<?> put(byte[] key, byte[] value);

  /** Starts a read of a key, linearizable if the system supports it. */
  CompletionStage<?> get(byte[] key);

  /** Starts writing a key that may not exist yet; not measured. */
  default CompletionStage<?> create(byte[] key, byte[] value) {
    return put(key, value);
  }

  @Override
  void close();
}
