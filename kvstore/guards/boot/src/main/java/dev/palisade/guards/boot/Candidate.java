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
 * This instance in one election. It starts no work: each call asks whether it leads. Thread-safe.
 */
final class Candidate implements ElectionListener {
  /** The call that creates a lazy bean would otherwise always come before the first result. */
  private static final Duration FIRST_RESULT = Duration.ofSeconds(5);

  private final PalisadeClient client;
  private final String election;
  private final AcquireOptions options;
  private final RunningCalls running;
  private final CountDownLatch firstResult = new CountDownLatch(1);
  private final long waitUntilNanos = System.nanoTime() + FIRST_RESULT.toNanos();

  /** Null before it joins and after it leaves. */
  private @Nullable Leadership leadership;

  /** Why the store refused this instance. */
  private @Nullable RefusedException refusal;

  Candidate(PalisadeClient client, String election, AcquireOptions options, RunningCalls running) {
    this.running = running;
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

  /** Waits, but only in the first seconds after it has joined. */
  void awaitFirstResult() {
    try {
      var unused = firstResult.await(waitUntilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * The token, if this instance leads.
   *
   * @throws IllegalStateException if it cannot lead; it joins again, as its roles may change
   */
  synchronized Optional<FenceToken> token() {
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
  public void onRevoked(LossReason reason) {
    if (reason != LossReason.CLIENT_CLOSED || !running.isDraining()) {
      running.interrupt(election);
    }
  }

  @Override
  public synchronized void onRefused(RefusedException cause) {
    refusal = cause;
    firstResult.countDown();
  }
}
