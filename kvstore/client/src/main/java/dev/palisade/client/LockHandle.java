package dev.palisade.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A lock that this client holds, and renews until it is closed or lost. It belongs to no thread.
 * Safe for many threads.
 *
 * <p>Give {@link #token} to every write that the lock protects. A check before a write is not
 * enough: the process may pause between the two.
 */
public final class LockHandle implements AutoCloseable {
  private final FenceToken token;
  private final KeptLease lease;
  private final Calls calls;

  LockHandle(FenceToken token, KeptLease lease, Calls calls) {
    this.token = token;
    this.lease = lease;
    this.calls = calls;
  }

  /** The name of the lock, which for a native lock is also the name of its fence. */
  public String name() {
    return token.fence();
  }

  /** The fencing token: higher than those of all earlier holders. */
  public FenceToken token() {
    return token;
  }

  KeptLease kept() {
    return lease;
  }

  /** The lease that holds the lock; it ends with the lock. */
  public long lease() {
    return lease.id();
  }

  /**
   * Until when the lock is certainly held if no further renewal succeeds, on the scale of {@link
   * System#nanoTime}. Prefer {@link #remaining}, which also notices that the machine slept.
   */
  public long safeUntil() {
    return lease.window().safeUntilNanos();
  }

  /** How long the lock is certainly held from now on; zero if it is lost or closed. */
  public Duration remaining() {
    return lease.remaining();
  }

  /** Whether the lock is certainly held at this moment, as far as this client can tell. */
  public boolean isHeld() {
    return lease.isHeld();
  }

  /**
   * @throws LeaseLostException unless the lock is certainly held at this moment
   */
  public void ensureHeld() {
    lease.ensureHeld();
  }

  /**
   * Calls a listener when the lock is lost: this client notices it by its own clocks, before the
   * store can give the lock to another. Closing the lock does not call the listener. Listeners run
   * on a thread of their own.
   */
  public LockHandle onLost(Consumer<LossReason> listener) {
    lease.onLost(listener);
    return this;
  }

  /**
   * Renews the lock only while a probe reports that the holder makes progress; with several probes,
   * while all of them do.
   */
  public LockHandle renewWhile(LeaseProbe probe) {
    lease.renewWhile(probe);
    return this;
  }

  /**
   * Stops renewing the lock without releasing it: no other client gets it until its time to live
   * has passed, even if this client is closed. {@link Leases#revoke} ends it earlier.
   */
  public void letExpire() {
    lease.letExpire();
  }

  /**
   * Releases the lock: from then on, the store refuses its token, and the next client in the queue
   * holds the lock. Never throws: if the store does not answer within the client's timeout, this
   * returns, and the client repeats the release until the lock has ended by itself.
   */
  @Override
  public void close() {
    lease.releaseAndWait(calls);
  }

  /**
   * As {@link #close}; the future completes when the store has answered, or fails once the lock has
   * ended by itself.
   */
  public CompletableFuture<Void> closeAsync() {
    return lease.releaseAsync();
  }
}
