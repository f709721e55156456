package dev.palisade.cli.compare;

import dev.palisade.cli.driver.LockWork;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.Bytes;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Txn;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Jobs under a lock, through the Java client. */
final class ClientJobs implements LockWork {
  private static final AcquireOptions OPTIONS =
      AcquireOptions.ttl(Duration.ofSeconds(10)).wait(Duration.ofMinutes(1));

  private final PalisadeClient client;

  /** By lock, the commit that its loop has not yet waited for. */
  private final Map<String, CompletableFuture<?>> commits = new ConcurrentHashMap<>();

  ClientJobs(PalisadeClient client) {
    this.client = client;
  }

  @Override
  public void job(String lock, byte[] key, byte[] value) {
    try (LockHandle held = client.locks().acquire(lock, OPTIONS)) {
      held.commit(writing(key, value));
    }
  }

  @Override
  public void jobOfLoop(String lock, byte[] key, byte[] value) {
    LockHandle held = client.locks().acquire(lock, OPTIONS);
    try {
      Optional.ofNullable(commits.remove(lock)).ifPresent(CompletableFuture::join);
      commits.put(lock, held.commitAsync(writing(key, value)));
    } finally {
      var _ = held.closeAsync();
    }
  }

  private Txn writing(byte[] key, byte[] value) {
    return client.txn().thenPut(Bytes.wrap(key), Bytes.wrap(value));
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
