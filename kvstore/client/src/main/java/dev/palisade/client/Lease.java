package dev.palisade.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A lease that this client renews until it is closed or lost. Keys that are {@linkplain
 * WriteOptions#attachedTo attached} to it are deleted when it ends. Safe for many threads.
 */
public final class Lease implements AutoCloseable {
  private final KeptLease kept;
  private final Calls calls;

  Lease(KeptLease kept, Calls calls) {
    this.kept = kept;
    this.calls = calls;
  }

  /** The id of the lease, which its cluster never reuses. */
  public long id() {
    return kept.id();
  }

  long cluster() {
    return kept.cluster();
  }

  /** How long it lives without a renewal. */
  public Duration ttl() {
    return kept.ttl();
  }

  /**
   * Until when it is certainly held if no further renewal succeeds, on the scale of {@link
   * System#nanoTime}. Prefer {@link #remaining}, which also notices that the machine slept.
   */
  public long safeUntil() {
    return kept.window().safeUntilNanos();
  }

  /** How long it is certainly held from now on; zero if it is lost or closed. */
  public Duration remaining() {
    return kept.remaining();
  }

  /** Whether it is certainly held at this moment. */
  public boolean isHeld() {
    return kept.isHeld();
  }

  /**
   * @throws LeaseLostException unless it is certainly held at this moment
   */
  public void ensureHeld() {
    kept.ensureHeld();
  }

  /**
   * Calls a listener when the lease is lost: this client notices it by its own clocks, before the
   * store can end the lease. Closing the lease does not call the listener. Listeners run on a
   * thread of their own.
   */
  public Lease onLost(Consumer<LossReason> listener) {
    kept.onLost(listener);
    return this;
  }

  /**
   * Renews the lease only while a probe reports that the holder makes progress; with several
   * probes, while all of them do.
   */
  public Lease renewWhile(LeaseProbe probe) {
    kept.renewWhile(probe);
    return this;
  }

  /**
   * Ends the lease, with everything that is attached to it. Never throws: if the store does not
   * answer within the client's timeout, this returns, and the client repeats the request until the
   * lease has ended by itself.
   */
  @Override
  public void close() {
    kept.releaseAndWait(calls);
  }

  /**
   * As {@link #close}; the future completes when the store has answered, or fails once the lease
   * has ended by itself.
   */
  public CompletableFuture<Void> closeAsync() {
    return kept.releaseAsync();
  }
}
