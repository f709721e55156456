package dev.palisade.client;

import dev.palisade.client.internal.engine.Platform;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * One candidate in an election, from {@link Elections#join} until it is closed. It waits in the
 * queue, leads, and joins the queue again when its leadership is revoked. Safe for many threads.
 */
public final class Leadership implements AutoCloseable {
  private static final long PAUSE_MILLIS = 250;

  /** Before the next attempt after a limit of the store was reached. */
  private static final long LIMIT_PAUSE_MILLIS = 2_000;

  private final Locks locks;
  private final Calls calls;
  private final String election;
  private final AcquireOptions options;
  private final ElectionListener listener;
  private final KeptLeases leases;
  private final Platform platform;

  /** The events for the listener, one after the other. */
  private CompletableFuture<Void> told = CompletableFuture.completedFuture(null);

  private @Nullable CompletableFuture<LockHandle> campaign;
  private volatile @Nullable LockHandle held;
  private boolean closed;

  /** How often it was elected. Tokens cannot tell: in another cluster they start low again. */
  private long elections;

  /** The newest of these elections that it has given up voluntarily. */
  private volatile long givenUp;

  Leadership(
      Locks locks,
      Calls calls,
      KeptLeases leases,
      String election,
      AcquireOptions options,
      ElectionListener listener) {
    this.locks = locks;
    this.calls = calls;
    this.election = election;
    this.options = options;
    this.listener = listener;
    this.leases = leases;
    platform = leases.platform();
  }

  /** Takes a place in the queue; each campaign has a lease of its own, and ends with it. */
  synchronized void campaign() {
    if (closed || leases.isClosed()) {
      return;
    }
    if (options.probes().isHealthyWhileWaiting()) {
      campaign = locks.acquireAsync(election, options);
      campaign.whenComplete(this::onEnd);
    } else {
      campaignAfter(PAUSE_MILLIS);
    }
  }

  private void onEnd(LockHandle handle, @Nullable Throwable failure) {
    if (failure == null) {
      elected(handle);
    } else if (failure instanceof AccessDeniedException || failure instanceof TooLargeException) {
      refused((RefusedException) failure);
    } else if (failure instanceof InvalidRequestException) {
      judge((InvalidRequestException) failure);
    } else {
      if (!(failure instanceof PalisadeException || failure instanceof CancellationException)) {
        Callbacks.warn("a candidate has failed in the client itself, and tries again", failure);
      }
      campaignAfter(PAUSE_MILLIS);
    }
  }

  private void campaignAfter(long millis) {
    platform.after(millis, this::campaign);
  }

  /**
   * Most such refusals end with time: a limit was reached, for example of leases. Two do not: the
   * name is invalid, or another system issues the tokens of this fence. The fence tells.
   */
  private void judge(InvalidRequestException refusal) {
    calls
        .start(FenceRequests.check(election, 0, ReadOptions.linearizable()))
        .whenComplete(
            (fence, failure) -> {
              boolean isPermanent =
                  failure == null
                      ? fence.state().filter(Leadership::isExternal).isPresent()
                      : failure instanceof InvalidRequestException;
              if (isPermanent) {
                refused(refusal);
              } else {
                Callbacks.warn("the store refuses a candidate, which tries again", refusal);
                campaignAfter(LIMIT_PAUSE_MILLIS);
              }
            });
  }

  private static boolean isExternal(FenceState fence) {
    return fence.kind() == FenceState.Kind.EXTERNAL;
  }

  private synchronized void refused(RefusedException refusal) {
    if (!closed) {
      closed = true;
      tell(() -> listener.onRefused(refusal));
    }
  }

  private synchronized void elected(LockHandle handle) {
    if (closed) {
      var unused = handle.closeAsync();
      return;
    }
    held = handle;
    // First, so that a client that closes waits for whatever onElected starts.
    handle.kept().onLostUntil(reason -> revoked(handle, reason));
    long ordinal = ++elections;
    tell(
        () -> {
          // No onRevoked would follow to stop the work that the listener starts.
          if (ordinal > givenUp) {
            listener.onElected(handle.token());
          }
        });
  }

  /** Neither a successor nor its own next turn begins early while the listener stops the work. */
  private synchronized CompletableFuture<Void> revoked(LockHandle handle, LossReason reason) {
    if (held != handle) {
      return CompletableFuture.completedFuture(null);
    }
    held = null;
    tell(() -> listener.onRevoked(reason));
    return told.whenComplete(
        (done, failure) -> {
          var unused = handle.closeAsync();
          campaign();
        });
  }

  private synchronized @Nullable LockHandle giveUp() {
    LockHandle handle = held;
    held = null;
    if (handle != null) {
      givenUp = elections;
    }
    return handle;
  }

  private void tell(Runnable event) {
    told =
        told.handle((done, failure) -> null)
            .thenRunAsync(() -> KeptLeases.callListener(event), platform::callBack);
  }

  /** The token of this candidate while it certainly leads. */
  public Optional<FenceToken> token() {
    LockHandle handle = held;
    return handle != null && handle.isHeld() ? Optional.of(handle.token()) : Optional.empty();
  }

  /** Whether this candidate certainly leads at this moment, as far as this client can tell. */
  public boolean isLeader() {
    return token().isPresent();
  }

  /**
   * Shows observers a value of up to 4,096 bytes in addition to the name of this candidate, for
   * example its address.
   *
   * @throws IllegalStateException if it does not lead
   * @throws FencedException if another candidate leads by now
   */
  public void proclaim(Bytes value) {
    calls.await(LockRequests.proclaim(tokenOfLeader(), value));
  }

  /** As {@link #proclaim}; returns the revision of the value. */
  public CompletableFuture<Long> proclaimAsync(Bytes value) {
    return calls.start(LockRequests.proclaim(tokenOfLeader(), value));
  }

  private FenceToken tokenOfLeader() {
    return token()
        .orElseThrow(
            () -> new IllegalStateException("this candidate does not lead in '" + election + "'"));
  }

  /** Who leads in this election, now and after each change; see {@link Elections#observe}. */
  public Flow.Publisher<Optional<Leader>> observe() {
    return subscriber -> new Observation(calls, platform, election, subscriber).begin();
  }

  /**
   * Gives leadership to the next candidate, and joins the end of the queue. This does not call the
   * listener.
   */
  public void resign() {
    LockHandle handle = giveUp();
    if (handle != null) {
      handle.close();
      campaign();
    }
  }

  /**
   * Leaves the election: gives up the place in the queue, or leadership. This does not call the
   * listener.
   */
  @Override
  public void close() {
    LockHandle handle;
    synchronized (this) {
      closed = true;
      handle = giveUp();
      if (campaign != null) {
        campaign.cancel(false);
      }
    }
    if (handle != null) {
      handle.close();
    }
  }
}
