package dev.palisade.client;

import dev.palisade.client.internal.engine.Call;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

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
  private final GrantValues values;
  private final Calls calls;

  LockHandle(FenceToken token, KeptLease lease, GrantValues values, Calls calls) {
    this.values = values;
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
    values.drop();
    return token;
  }

  /**
   * Reads a key under the lock. A value that {@linkplain AcquireOptions#reading(String...) came
   * with the lock} needs no call, unless this client has written the key since, or you have taken
   * the {@link #token}. Every other read carries the token.
   *
   * @throws FencedException if the store says that the lock has ended
   */
  public GetResult read(String key) {
    return read(Bytes.of(key));
  }

  /** As {@link #read(String)}. */
  public GetResult read(Bytes key) {
    return valueOf(key).orElseGet(() -> calls.await(getOf(key)));
  }

  /** As {@link #read(String)}, without waiting. */
  public CompletableFuture<GetResult> readAsync(String key) {
    return readAsync(Bytes.of(key));
  }

  /** As {@link #read(String)}, without waiting. */
  public CompletableFuture<GetResult> readAsync(Bytes key) {
    return valueOf(key)
        .map(CompletableFuture::completedFuture)
        .orElseGet(() -> calls.start(getOf(key)));
  }

  private Optional<GetResult> valueOf(Bytes key) {
    return values.of(key).filter(value -> lease.isHeld());
  }

  private Request<GetResult> getOf(Bytes key) {
    return KvRequests.get(key, ReadOptions.fencedBy(token));
  }

  /**
   * Runs a transaction under the token and releases the lock, in one step of the store. The lock is
   * released however this ends, also if a condition is false or the store refuses the transaction.
   *
   * <p>The next holder may begin before this returns. So {@link #isHeld} is false from the start of
   * this call, and no listener hears of a loss any more.
   *
   * @throws FencedException if the lock had ended; nothing was written
   * @throws UnknownOutcomeException if the transaction may or may not have run
   * @throws IllegalStateException if this handle is closed, or has committed before
   */
  public TxnResult commit(Txn txn) {
    return commit(txn, () -> {});
  }

  TxnResult commit(Txn txn, Runnable letGo) {
    calls.requireOtherThread("commit");
    TxnResult result = calls.await(send(txn, letGo, calls::admit), "commit", Call.Kind.MUTATION);
    close();
    return result;
  }

  /**
   * As {@link #commit}, without waiting, so that a loop can ask for its next lock meanwhile. Join
   * the future before the next job's work. Cancelling it stops nothing, and {@link #close} waits
   * for the transaction, up to the client's timeout. Only the future says whether it has run.
   */
  public CompletableFuture<TxnResult> commitAsync(Txn txn) {
    return commitAsync(txn, () -> {});
  }

  CompletableFuture<TxnResult> commitAsync(Txn txn, Runnable letGo) {
    CompletableFuture<TxnResult> result = new CompletableFuture<>();
    var unused =
        send(txn, letGo, calls::start)
            .whenComplete(
                (answer, failure) -> {
                  if (failure != null) {
                    result.completeExceptionally(failure);
                  } else if (lease.release().isDone()) {
                    result.complete(answer);
                  } else {
                    var unusedRelease = lease.releaseSoon().thenRun(() -> result.complete(answer));
                  }
                });
    return result;
  }

  /**
   * @param letGo runs once the handle has ended, before the transaction is sent
   */
  private CompletableFuture<TxnResult> send(
      Txn txn, Runnable letGo, Function<Request<TxnResult>, CompletableFuture<TxnResult>> start) {
    CompletableFuture<Boolean> hasEndedLease = new CompletableFuture<>();
    Request<TxnResult> request =
        txn.asLastWrite(token, lease.id(), lease.cluster())
            .onEnd(end -> hasEndedLease.complete(end != null && end.getTxn().getLeaseEnded()));
    lease.releaseBy(hasEndedLease);
    try {
      letGo.run();
      return start.apply(request);
    } catch (Throwable notSent) {
      hasEndedLease.complete(false);
      throw notSent;
    }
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
