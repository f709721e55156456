package dev.palisade.recipes.shards;

import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.GetResult;
import dev.palisade.client.KeyValue;
import dev.palisade.client.Lease;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.TxnResult;
import dev.palisade.client.TxnStep;
import dev.palisade.client.UnknownOutcomeException;
import dev.palisade.recipes.internal.Loop;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** One shard, from when this member takes it until it gives it up. Thread-safe. */
public final class Shard {
  static final String CHECKPOINT = "checkpoint";

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final PalisadeClient client;
  private final int id;
  private final String prefix;
  private final FenceToken token;
  private final Lease lease;
  private final CompletableFuture<Boolean> revoked = new CompletableFuture<>();
  private final CountDownLatch revokedLatch = new CountDownLatch(1);
  private final AtomicInteger waiters = new AtomicInteger();
  private volatile long lastSignNanos = System.nanoTime();
  private volatile boolean isLost;
  private volatile Optional<String> checkpoint;

  /** Guarded by {@link #writing}. */
  private long checkpointRevision;

  private final Object writing = new Object();

  Shard(
      PalisadeClient client,
      int id,
      String prefix,
      FenceToken token,
      Lease lease,
      GetResult checkpoint) {
    this.client = client;
    this.id = id;
    this.prefix = prefix;
    this.token = token;
    this.lease = lease;
    this.checkpoint = checkpoint.text();
    checkpointRevision = revisionOf(checkpoint);
  }

  /** Its number, from 0. */
  public int id() {
    return id;
  }

  /** Higher than that of every former owner. Pass it with each write, here or to a guard. */
  public FenceToken token() {
    return token;
  }

  /** The key with this name below the shard's protected prefix. */
  public String key(String name) {
    return prefix + name;
  }

  /** The last checkpoint of this or a former owner; empty if there is none. It makes no call. */
  public Optional<String> checkpoint() {
    return checkpoint;
  }

  /**
   * Stores a checkpoint, and runs these steps in the same transaction, under the shard's token. It
   * retries while the shard is held, and applies them at most once.
   *
   * @throws PalisadeException if the shard is lost, or the store refuses a step. Let that end the
   *     work: the next handler reads the checkpoint that the store has
   */
  public void checkpoint(String value, TxnStep... steps) {
    waiters.incrementAndGet();
    try {
      synchronized (writing) {
        store(value, steps);
        checkpoint = Optional.of(value);
      }
    } finally {
      endWait();
    }
  }

  /** Each attempt compares the same revision, so a late one cannot land after another. */
  private void store(String value, TxnStep... steps) {
    String key = key(CHECKPOINT);
    UnknownOutcomeException doubt = null;
    while (true) {
      try {
        TxnResult result =
            client
                .txn()
                .whole()
                .withFence(token)
                .ifModRevisionEquals(key, checkpointRevision)
                .thenPut(key, value)
                .then(steps)
                .thenGet(key)
                .orElseGet(key)
                .commit();
        GetResult stored = (GetResult) result.results().get(result.results().size() - 1);
        checkpointRevision = revisionOf(stored);
        if (result.succeeded() || (doubt != null && stored.text().equals(Optional.of(value)))) {
          return;
        }
      } catch (PalisadeException failure) {
        if (failure instanceof UnknownOutcomeException unknown) {
          doubt = unknown;
        }
        if (failure instanceof FencedException fenced
            && fenced.state().fence().equals(token.fence())) {
          lose();
        }
        if (!Loop.isOutage(failure) || !isHeld() || Thread.currentThread().isInterrupted()) {
          throw doubt == null ? failure : doubt;
        }
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  private static long revisionOf(GetResult read) {
    return read.kv().map(KeyValue::modRevision).orElse(0L);
  }

  /** Whether the work must stop: the shard moves, the member closes, or the shard is lost. */
  public boolean isRevoked() {
    lastSignNanos = System.nanoTime();
    return revoked.isDone() || !isHeld();
  }

  /** Waits at most so long for {@link #isRevoked}, and returns it. */
  public boolean awaitRevoked(Duration limit) {
    waiters.incrementAndGet();
    try {
      boolean unused =
          revokedLatch.await(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
      return isRevoked();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    } finally {
      endWait();
    }
  }

  /** Whether no other member can own it yet. That is still true while a revoked shard stops. */
  public boolean isHeld() {
    return !isLost && lease.isHeld();
  }

  private void endWait() {
    lastSignNanos = System.nanoTime();
    waiters.decrementAndGet();
  }

  /** How long the handler has neither asked for a revocation nor written a checkpoint. */
  long silentNanos(long now) {
    return waiters.get() > 0 ? 0 : now - lastSignNanos;
  }

  Lease lease() {
    return lease;
  }

  CompletableFuture<Boolean> revoked() {
    return revoked;
  }

  void revoke() {
    revoked.complete(true);
    revokedLatch.countDown();
  }

  void lose() {
    isLost = true;
  }

  @Override
  public String toString() {
    return "shard " + id + " with token " + token.token();
  }
}
