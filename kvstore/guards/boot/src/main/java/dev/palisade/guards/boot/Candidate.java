package dev.palisade.guards.boot;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.ElectionListener;
import dev.palisade.client.FenceToken;
import dev.palisade.client.Leadership;
import dev.palisade.client.LossReason;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RefusedException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * This instance in one election. It does not start or stop work: each call asks whether it leads.
 * Thread-safe.
 */
final class Candidate implements ElectionListener {
  /** The call that creates a lazy bean would otherwise always come before the first result. */
  private static final Duration FIRST_RESULT = Duration.ofSeconds(5);

  private final PalisadeClient client;
  private final String election;
  private final AcquireOptions options;
  private final CountDownLatch firstResult = new CountDownLatch(1);
  private final long waitUntilNanos = System.nanoTime() + FIRST_RESULT.toNanos();

  /** Null before it joins and after it leaves. */
  private @Nullable Leadership leadership;

  /** Why the store refused this instance. */
  private @Nullable RefusedException refusal;

  Candidate(PalisadeClient client, String election, AcquireOptions options) {
    this.client = client;
    this.election = election;
    this.options = options;
  }

  synchronized void join() {
    var unused =
        client
            .elections()
            .leaderAsync(election)
            .thenAccept(before -> before.ifPresent(another -> firstResult.countDown()));
    leadership = client.elections().join(election, options, this);
  }

  /**
   * The token, if this instance leads.
   *
   * @throws IllegalStateException if it cannot lead; it joins again, as its roles may change
   */
  Optional<FenceToken> token() {
    try {
      var unused = firstResult.await(waitUntilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return tokenNow();
  }

  private synchronized Optional<FenceToken> tokenNow() {
    if (leadership == null) {
      return Optional.empty();
    }
    RefusedException cause = refusal;
    if (cause == null) {
      return leadership.token();
    }
    refusal = null;
    leadership = client.elections().join(election, options, this);
    throw new IllegalStateException(
        "this instance cannot lead in '" + election + "': " + cause.getMessage(), cause);
  }

  void leave() {
    Leadership left;
    synchronized (this) {
      left = leadership;
      leadership = null;
    }
    firstResult.countDown();
    if (left != null) {
      left.close();
    }
  }

  @Override
  public void onElected(FenceToken token) {
    firstResult.countDown();
  }

  @Override
  public void onRevoked(LossReason reason) {}

  @Override
  public synchronized void onRefused(RefusedException cause) {
    refusal = cause;
    firstResult.countDown();
  }
}
