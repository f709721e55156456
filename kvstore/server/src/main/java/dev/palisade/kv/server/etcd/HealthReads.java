package dev.palisade.kv.server.etcd;

import dev.palisade.kv.etcd.auth.CurrentRoles;
import dev.palisade.kv.etcd.call.EtcdNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The linearizable reads behind {@code /health}. Its callers share one at a time. Thread-safe. */
public final class HealthReads {
  private static final int MOST_WAITING = 256;

  /** As long as etcd waits. */
  private static final long TIMEOUT_SECONDS = 7;

  private final EtcdNode node;
  private final CurrentRoles reads;
  private final Semaphore places = new Semaphore(MOST_WAITING);
  private volatile boolean lastResult;

  public HealthReads(EtcdNode node) {
    this.node = node;
    reads = new CurrentRoles(node);
  }

  /** Whether a read succeeds that begins now. A caller that finds no place gets the last result. */
  CompletableFuture<Boolean> attempt() {
    if (!places.tryAcquire()) {
      return CompletableFuture.completedFuture(lastResult);
    }
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    node.clients()
        .execute(
            () ->
                reads.await(
                    hasRead -> {
                      lastResult = hasRead;
                      places.release();
                      result.complete(hasRead);
                    }));
    return result.completeOnTimeout(false, TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}
