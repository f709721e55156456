package dev.palisade.cli.compare;

import dev.palisade.cli.driver.LockWork;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.Bytes;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Jobs under a lock, through the Java client. */
record ClientJobs(PalisadeClient client) implements LockWork {
  private static final AcquireOptions OPTIONS =
      AcquireOptions.ttl(Duration.ofSeconds(10)).wait(Duration.ofMinutes(1));

  @Override
  public void job(String lock, byte[] key, byte[] value) {
    try (LockHandle held = client.locks().acquire(lock, OPTIONS)) {
      client.put(Bytes.wrap(key), Bytes.wrap(value), WriteOptions.fencedBy(held));
    }
  }

  @Override
  public CompletionStage<?> put(byte[] key, byte[] value) {
    return client.putAsync(Bytes.wrap(key), Bytes.wrap(value));
  }

  @Override
  public CompletionStage<?> get(byte[] key) {
    return client.getAsync(Bytes.wrap(key));
  }

  @Override
  public void close() {
    client.close();
  }
}
