package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.CloseSessionRequest;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.KeepAliveRequest;
import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.OpenSessionRequest;
import dev.palisade.proto.kv.OpenSessionResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import org.jspecify.annotations.Nullable;

/**
 * The session that makes each mutation take effect only once. It is opened for the first mutation,
 * kept alive while the client is idle, and replaced if it expires.
 */
final class SessionKeeper {
  private static final long OPEN_TIMEOUT_NANOS = 10_000_000_000L;
  private static final int CLOSE_TIMEOUT_MILLIS = 1_000;
  private static final int CALL_BYTES = 64;

  /** An idle client acknowledges so many answers soon, and fewer with its next keep-alive. */
  private static final int MANY_ANSWERS = 16;

  private static final long IDLE_NANOS = 100_000_000;

  private final Timers timers;
  private final long ttlMillis;
  private final ClientEngine engine;

  private boolean opening;

  /**
   * Which of this client's sessions is open: 1, 2, 3, …; 0 while there is none. The store's id
   * cannot tell, because another cluster may give the same one again.
   */
  private long session;

  private long openings;

  /** The store's id of the session. */
  private long id;

  /** The identity of the cluster that opened it; 0 while it is unknown. */
  private long cluster;

  /** Whether the last session ended because another cluster answered. */
  private boolean hasClusterChanged;

  private AckWindow window = new AckWindow();
  private long lastUseNanos;

  /** What the last mutation or keep-alive acknowledged. */
  private long sentBelow = 1;

  private boolean acknowledging;
  private boolean isPaused;

  /** The link on which the session is being closed, and what runs once it is. */
  private @Nullable Link closingLink;

  private Runnable whenClosed = () -> {};

  SessionKeeper(Timers timers, long ttlMillis, ClientEngine engine) {
    this.timers = timers;
    this.ttlMillis = ttlMillis;
    this.engine = engine;
  }

  /** Whether the mutation can be sent now. If not, the engine flushes again once it can. */
  boolean admits(Call mutation) {
    openFor(mutation);
    return session != 0 && (mutation.sequence != 0 || window.hasRoom());
  }

  /** Opens a session if there is none. */
  void openFor(Call call) {
    if (session == 0) {
      open(Math.max(OPEN_TIMEOUT_NANOS, call.deadlineNanos - timers.nanoTime()));
    }
  }

  /** The mutation has a sequence of a session that no longer exists. */
  boolean isOrphan(Call mutation) {
    return mutation.sequence != 0 && mutation.session != session;
  }

  /** The session and sequence of an admitted mutation, the same at each attempt. */
  Once stamp(Call mutation, long nowNanos) {
    if (mutation.sequence == 0) {
      // Keeps C2 of ClientEngine.
      Invariant.check(
          !mutation.maybeApplied,
          "what may be applied keeps its sequence",
          mutation.order,
          session);
      mutation.session = session;
      mutation.sequence = window.take();
    }
    Invariant.check(
        mutation.session == session,
        "a sequence is sent within its own session",
        mutation.session,
        session);
    isPaused = false;
    lastUseNanos = nowNanos;
    sentBelow = window.acknowledgedBelow();
    return Once.newBuilder()
        .setSession(id)
        .setCluster(cluster)
        .setSequence(mutation.sequence)
        .setAcknowledgedBelow(window.acknowledgedBelow())
        .build();
  }

  /** The mutation ended, in whatever way. */
  void onEnded(Call mutation) {
    if (mutation.sequence != 0 && mutation.session == session) {
      window.settle(mutation.sequence);
      if (!acknowledging && hasManyAnswers()) {
        acknowledging = true;
        timers.schedule(this::acknowledgeIfIdle, IDLE_NANOS);
      }
    }
  }

  /** Whether the store keeps many answers that this client has. */
  private boolean hasManyAnswers() {
    return session != 0 && window.acknowledgedBelow() - sentBelow >= MANY_ANSWERS;
  }

  private void acknowledgeIfIdle() {
    acknowledging = false;
    if (hasManyAnswers()) {
      keepAlive(ttlMillis * 1_000_000 / 3, session);
    }
  }

  /**
   * The leader refused the mutation for overload. Unless an earlier attempt may have been applied,
   * it gives its sequence back. Otherwise the {@link AckWindow} could fill up before the retry, and
   * stop all other mutations.
   */
  void onOverloaded(Call mutation) {
    if (!mutation.maybeApplied) {
      onEnded(mutation);
      mutation.sequence = 0;
    }
  }

  /** A call got an answer. A session can be older than the identity of its cluster. */
  void onAnswered(Call call, Result result) {
    if (cluster == 0 && call.sequence != 0 && call.session == session) {
      cluster = result.getCluster();
    }
  }

  /** A call of this session was refused. */
  void onRefused(long ofSession, Error error) {
    if (ofSession == session) {
      hasClusterChanged = error.hasOtherCluster();
    }
  }

  /** Why the last session ended, as text for people. */
  String whyEnded() {
    return hasClusterChanged
        ? "the cluster that it was sent to has been restored or replaced"
        : "its session expired";
  }

  /** Sends no keep-alive until the next mutation, which finds out whether the session expired. */
  void pause() {
    isPaused = true;
  }

  void onExpired(long expiredSession) {
    if (session == expiredSession) {
      session = 0;
    }
  }

  /**
   * Forgets the session, and closes it at the server if this link is ready.
   *
   * @param whenClosed runs when there is nothing more to send or to wait for
   */
  void close(@Nullable Link link, Runnable whenClosed) {
    long closed = session;
    session = 0;
    if (closed == 0 || link == null || !link.isReady()) {
      whenClosed.run();
      return;
    }
    closingLink = link;
    this.whenClosed = whenClosed;
    Operation.Builder closing =
        Operation.newBuilder()
            .setCloseSession(CloseSessionRequest.newBuilder().setSession(id))
            .setCluster(cluster)
            .setTimeoutMillis(CLOSE_TIMEOUT_MILLIS);
    link.send(OperationBatch.newBuilder().setRedirect(true).addOperations(closing).build());
    link.halfClose();
  }

  /** The stream of this link ended. */
  void onBroken(Link link) {
    if (link == closingLink) {
      whenClosed.run();
    }
  }

  private void open(long timeoutNanos) {
    if (opening) {
      return;
    }
    opening = true;
    engine.addOwn(
        new OwnCall(timeoutNanos) {
          @Override
          protected void fill(Operation.Builder operation) {
            operation.setOpenSession(OpenSessionRequest.newBuilder().setTtlMillis(ttlMillis));
          }

          @Override
          protected void answered(Result result) {
            opened(result.getOpenSession(), result.getCluster());
          }

          @Override
          protected void refused(Error error) {
            opening = false;
            if (error.getCode() == ErrorCode.DEADLINE) {
              engine.flush(); // The waiting mutations may have later deadlines.
            } else {
              engine.onNoSession(error);
            }
          }

          @Override
          protected void timedOut(String why, @Nullable Error last) {
            opening = false;
            engine.flush();
          }
        });
  }

  private void opened(OpenSessionResponse response, long ofCluster) {
    opening = false;
    Invariant.check(session == 0, "one session is open at a time", session, response.getSession());
    session = ++openings;
    id = response.getSession();
    cluster = ofCluster;
    engine.sessionOpened();
    window = new AckWindow();
    sentBelow = 1;
    lastUseNanos = timers.nanoTime();
    keepAliveAfter(response.getTtlMillis() * 1_000_000 / 3, session);
    engine.flush();
  }

  /** After a third of the session's time, two more attempts fit in before it expires. */
  private void keepAliveAfter(long pauseNanos, long ofSession) {
    timers.schedule(
        () -> {
          if (session != ofSession) {
            return;
          }
          if (!isPaused && timers.nanoTime() - lastUseNanos >= pauseNanos) {
            keepAlive(pauseNanos, ofSession);
          }
          keepAliveAfter(pauseNanos, ofSession);
        },
        pauseNanos);
  }

  private void keepAlive(long timeoutNanos, long ofSession) {
    sentBelow = window.acknowledgedBelow();
    KeepAliveRequest request =
        KeepAliveRequest.newBuilder().setSession(id).setAcknowledgedBelow(sentBelow).build();
    long ofCluster = cluster;
    engine.addOwn(
        new OwnCall(timeoutNanos) {
          @Override
          protected void fill(Operation.Builder operation) {
            operation.setKeepAlive(request).setCluster(ofCluster);
          }

          @Override
          protected void answered(Result result) {
            if (cluster == 0 && session == ofSession) {
              cluster = result.getCluster();
            }
          }

          @Override
          protected void refused(Error error) {
            onRefused(ofSession, error);
            // Any other refusal says nothing about the session, which stays open.
            if (error.getCode() == ErrorCode.SESSION_EXPIRED) {
              onExpired(ofSession);
            }
          }
        });
  }

  /** A call of the session keeper itself: it can be repeated, and no caller waits for it. */
  private abstract class OwnCall extends Call {
    OwnCall(long timeoutNanos) {
      super(Kind.REPEATABLE, timers.nanoTime() + timeoutNanos, CALL_BYTES);
    }

    @Override
    boolean isExpendable() {
      return false; // All mutations depend on it.
    }

    @Override
    protected void timedOut(String why, @Nullable Error last) {}

    @Override
    protected void unknown(String why, @Nullable Error last) {
      throw new IllegalStateException("a repeatable call has no unknown outcome: " + why);
    }

    @Override
    protected void closed() {}
  }
}
