package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Sends calls to the leader and passes their answers back.
 *
 * <pre>
 *   engine.add(put);      // any number of calls
 *   engine.flush();       // sends what can be sent now, in one batch
 * </pre>
 *
 * <p>A call waits in the {@link Outbox} until a {@link Link} takes it. {@link LeaderTracker}
 * chooses the link, {@link SessionKeeper} gives a mutation its sequence, and the {@link
 * DeadlineWheel} ends calls at their deadlines.
 *
 * <p>C1: a live call is in exactly one place: the outbox or a link. C2: after an unknown outcome, a
 * mutation is sent again only with the same sequence. C3: a call ends once.
 *
 * <p>Not thread-safe: one thread brings calls, timers and the events of streams.
 */
public final class ClientEngine {
  /** After this long without a call, only the engine's own calls are left. */
  private static final long IDLE_NANOS = 10_000_000_000L;

  private static final long FRUGAL_TICK_NANOS = 16 * DeadlineWheel.SLOT_NANOS;

  private final Timers timers;
  private final EngineSettings settings;
  private final LeaderTracker tracker;
  private final SessionKeeper sessions;
  private final Outbox outbox;
  private final DeadlineWheel deadlines;
  private final Backpressure backpressure;
  private final Hedges hedges;
  private final Runnable flush = this::flush;

  /** Calls of the current message that go back to the outbox. */
  private final List<Call> returned = new ArrayList<>();

  private volatile EngineCounts counts = EngineCounts.NONE;
  private boolean anyExpired;
  private boolean ticking;

  /** Counts the timers of ticks; only the newest one counts. */
  private long ticks;

  /** When a call of the program was last pending. */
  private long lastCallNanos;

  private int pendingCalls;
  private long arrivals;
  private boolean closed;

  public ClientEngine(
      EngineSettings settings, Timers timers, RandomGenerator random, Streams streams) {
    this.timers = timers;
    this.settings = settings;
    lastCallNanos = timers.nanoTime();
    deadlines = new DeadlineWheel(timers.nanoTime());
    tracker = new LeaderTracker(settings, timers, random, streams, this);
    sessions = new SessionKeeper(timers, settings.sessionTtlMillis(), this);
    backpressure = new Backpressure(timers, random);
    hedges = new Hedges(timers, streams, tracker, backpressure, this);
    outbox = new Outbox(settings.usesSessions() ? sessions : null, backpressure.window(), this);
  }

  /**
   * Adds a call. The next {@link #flush} sends it, and it ends by its deadline. While the leader
   * refuses most calls for overload, some are refused here.
   */
  public void add(Call call) {
    if (closed) {
      call.rejectAsClosed();
    } else if (backpressure.refuses()) {
      counts = counts.withThrottled();
      call.reject(Throttle.REFUSAL);
    } else {
      boolean wasFrugal = isFrugal();
      call.isOfProgram = true;
      pendingCalls++;
      if (wasFrugal && !isFrugal()) {
        ticking = false;
        tracker.hurry();
      }
      accept(call);
      hedges.added(call);
      if (call.precedesMutation() && settings.usesSessions()) {
        sessions.openFor(call);
      }
    }
  }

  /** Whether saving work matters more than time: it renews leases, or only keeps its session. */
  boolean isFrugal() {
    return settings.isFrugal() || isIdle();
  }

  boolean isClosed() {
    return closed;
  }

  /** Whether it only keeps its session. */
  boolean isIdle() {
    return pendingCalls == 0 && timers.nanoTime() - lastCallNanos > IDLE_NANOS;
  }

  private void tickLater() {
    long number = ++ticks;
    timers.schedule(() -> tick(number), isFrugal() ? FRUGAL_TICK_NANOS : DeadlineWheel.SLOT_NANOS);
  }

  private void accept(Call call) {
    call.order = ++arrivals;
    call.addedNanos = timers.nanoTime();
    deadlines.add(call);
    outbox.add(call);
    if (!ticking) {
      ticking = true;
      tickLater();
    }
  }

  /** Sends what can be sent now. */
  public void flush() {
    if (closed) {
      return;
    }
    Link link = tracker.current();
    if (link == null) {
      if (!deadlines.isEmpty()) {
        tracker.connect();
      }
      return;
    }
    Outbox.Reach reach = tracker.isSearching() ? Outbox.Reach.STALE_READS : Outbox.Reach.ALL;
    while (link.isReady()) {
      OperationBatch batch = outbox.nextBatch(link, reach, timers.nanoTime());
      if (batch == null || closed) {
        return;
      }
      link.send(batch);
    }
  }

  /**
   * Ends every call, and closes the session if a link to the leader is open. The outcome of a
   * mutation that was sent is unknown; every other call ends as closed.
   *
   * @param whenClosed runs when the engine has nothing more to send or to wait for
   */
  public void close(Runnable whenClosed) {
    if (closed) {
      return;
    }
    closed = true;
    tracker.stopSearching();
    hedges.close();
    deadlines.removeAll(
        call -> {
          boolean unknown = call.mayBeApplied();
          end(call);
          if (unknown) {
            call.unknown("the client was closed", call.lastError);
          } else {
            call.closed();
          }
        });
    Invariant.check(
        deadlines.isEmpty(),
        "a closed client has no calls: arrivals, returned",
        arrivals,
        returned.size());
    sessions.close(tracker.current(), whenClosed);
  }

  /**
   * Adds a call of the engine itself. It is sent soon but not at once, because a batch may be being
   * built.
   */
  void addOwn(Call call) {
    if (closed) {
      call.rejectAsClosed();
      return;
    }
    accept(call);
    timers.schedule(flush, 0);
  }

  /** The state of the circuit breaker of each endpoint that was tried. Any thread may call it. */
  public Map<String, Circuits.State> circuits() {
    return tracker.circuits().states();
  }

  /** What it has done so far. Any thread may call it. */
  public EngineCounts counts() {
    return counts;
  }

  void sessionOpened() {
    counts = counts.withSession();
  }

  boolean hasStaleRead() {
    return outbox.hasStaleRead();
  }

  // Events of the links.

  void onReady(Link link) {
    if (link == tracker.current()) {
      flush();
    }
  }

  /** The link received the result of a call and has removed the call. */
  void onResult(Link link, Call call, Result result) {
    Invariant.check(!call.hasEnded(), "only a live call gets a result", call.order, call.id);
    boolean lacksRoom = result.getError().getOverloaded().getFinal();
    boolean isOverload = result.getError().getCode() == ErrorCode.OVERLOADED && !lacksRoom;
    if (isOverload && call.patienceNanos > 0) {
      endWith(call, result.getError(), false); // Waiting calls have a limit of their own.
      return;
    }
    // Sending fewer calls frees no disk, and would hold back those that do.
    backpressure.answered(link, isOverload && !result.getError().getOverloaded().getDiskFull());
    if (!result.hasError()) {
      confirm(link, call);
      sessions.onAnswered(call, result);
      end(call);
      call.answered(result);
      return;
    }
    Error error = call.note(result);
    call.maybeApplied |= error.getOutcome() == Error.Outcome.UNKNOWN;
    switch (error.getCode()) {
      case NOT_LEADER, NO_QUORUM, NODE_FAILED -> {
        tracker.onNotLeader(link, error);
        retryElsewhere(call, error);
      }
      case OVERLOADED -> {
        if (call.maybeApplied && !call.isSafeToRepeat()) {
          endWith(call, error, true); // A compaction can meet an overload after its first steps.
        } else if (lacksRoom) {
          awaitRoom(link, call, error);
        } else {
          park(call, error);
        }
      }
      case SESSION_EXPIRED -> onSessionExpired(call, error);
      case CLOCK_SKEW, DEADLINE -> endWith(call, error, call.maybeApplied);
      default -> {
        confirm(link, call);
        // An earlier attempt with the same sequence would have had the same answer.
        endWith(call, error, false);
      }
    }
  }

  /** All results of a message were passed on. */
  void onResultsEnd() {
    putBack(returned);
    returned.clear();
    flush();
  }

  /** The link's stream ended; the link still has its calls. */
  void onBroken(Link link, String reason) {
    List<Call> calls = link.removeAll();
    tracker.onBroken(link);
    // First removes all calls: the owner of one may close the client, which ends the others.
    calls.forEach(call -> call.maybeApplied = true);
    List<Call> again = new ArrayList<>(calls.size());
    for (Call call : calls) {
      if (call.isSafeToRepeat()) {
        again.add(call);
      } else if (!call.hasEnded()) {
        end(call);
        call.unknown("the stream to " + link.endpoint + " broke: " + reason, call.lastError);
      }
    }
    putBack(again);
    flush();
    sessions.onBroken(link);
  }

  private void putBack(List<Call> calls) {
    counts = calls.isEmpty() ? counts : counts.withRetries(calls.size());
    outbox.putBack(calls);
  }

  private void confirm(Link link, Call call) {
    if (call.needsLeader()) {
      tracker.onLeaderAnswered(link);
    }
  }

  private void retryElsewhere(Call call, Error error) {
    boolean unknown = error.getOutcome() == Error.Outcome.UNKNOWN;
    if (unknown && !call.isSafeToRepeat()) {
      endWith(call, error, true);
    } else {
      returned.add(call);
    }
  }

  /** The server is overloaded: the call is sent again later, or ends. */
  private void park(Call call, Error error) {
    sessions.onOverloaded(call);
    if (!outbox.overflows(call, timers.nanoTime()) && backpressure.postpone(call, error)) {
      counts = counts.withRetries(1);
      outbox.park(call);
    } else {
      endWith(call, error, call.maybeApplied);
    }
  }

  /**
   * The log refused a mutation because a limit is reached. That says nothing about the leader's
   * load, so it is sent again until its deadline, and other calls are not slowed down.
   */
  private void awaitRoom(Link link, Call call, Error error) {
    confirm(link, call);
    if (call.sequence != 0) {
      call.maybeApplied = false; // All attempts with its sequence get this answer.
    }
    sessions.onOverloaded(call);
    if (backpressure.pause(call, error)) {
      counts = counts.withRetries(1);
      outbox.park(call);
    } else {
      endWith(call, error, call.maybeApplied);
    }
  }

  // Events of second requests.

  void onHedged() {
    counts = counts.withRetries(1);
  }

  /** A second node answered a stale read first. */
  void onHedgeAnswered(Call call, Result result) {
    anyExpired = true; // It may still wait in the outbox.
    end(call);
    call.answered(result);
  }

  // Events of the session.

  private void onSessionExpired(Call call, Error error) {
    if (call.sequence == 0) {
      endWith(call, error, false);
      return;
    }
    sessions.onRefused(call.session, error);
    sessions.onExpired(call.session);
    if (renew(call)) {
      returned.add(call);
    }
  }

  /**
   * The session of this mutation expired. If the mutation was certainly not applied, it may get a
   * new sequence and this returns true. Otherwise it ends here.
   */
  boolean renew(Call mutation) {
    if (mutation.maybeApplied) {
      end(mutation);
      mutation.unknown(sessions.whyEnded(), mutation.lastError);
      return false;
    }
    mutation.sequence = 0;
    return true;
  }

  /**
   * An idle client has lost the leader. Its session may expire: nothing depends on it, and a new
   * one costs less than the connections that all idle clients would open at once.
   */
  void stayAway() {
    sessions.pause();
    List<Call> own = new ArrayList<>();
    deadlines.removeAll(own::add);
    own.forEach(this::end);
    outbox.sweep();
    own.forEach(call -> call.timedOut("the client is idle", call.lastError));
  }

  /** No session can be opened, for this reason. Ends the waiting mutations. */
  void onNoSession(Error error) {
    for (Call call = outbox.takeMutation(); call != null; call = outbox.takeMutation()) {
      endWith(call, error, call.maybeApplied);
    }
  }

  // Ends of calls.

  /** The nodes do not accept this client, so no call would get an answer by its deadline. */
  void onRejected(Error error) {
    // First removes all calls: the owner of one may add another.
    List<Call> calls = new ArrayList<>();
    deadlines.removeAll(calls::add);
    for (Call call : calls) {
      if (!call.hasEnded()) {
        endWith(call, error, call.mayBeApplied());
      }
    }
    outbox.sweep();
  }

  private void tick(long number) {
    if (closed || number != ticks) {
      return;
    }
    long nowNanos = timers.nanoTime();
    deadlines.expire(nowNanos, this::expire);
    if (anyExpired) {
      anyExpired = false;
      outbox.sweep();
    }
    ticking = !deadlines.isEmpty();
    if (!ticking) {
      tracker.rest();
      return;
    }
    // Runs first, so that deadlines hold even if the rest fails.
    tickLater();
    outbox.unpark(nowNanos);
    tracker.checkForSilence(nowNanos);
    flush();
    Link link = tracker.current();
    if (link != null && link.isServing(nowNanos) && !tracker.isSearching()) {
      outbox.shed(backpressure.window().hasShrunkLately(nowNanos), nowNanos, this::shed);
    }
  }

  private void shed(Call call) {
    counts = counts.withThrottled();
    endWith(call, Overflow.REFUSAL, call.maybeApplied);
  }

  private void expire(Call call) {
    if (call.hasEnded()) {
      return;
    }
    anyExpired = true;
    Link link = call.link;
    boolean unknown = call.mayBeApplied();
    end(call);
    if (unknown) {
      call.unknown(
          link == null ? "the deadline passed" : "no answer from " + link.endpoint + " in time",
          call.lastError);
    } else {
      call.metWrongPort = tracker.blamesAPort();
      call.timedOut(tracker.describeProblem(), call.lastError);
    }
  }

  private void endWith(Call call, Error error, boolean maybeAppliedBefore) {
    end(call);
    boolean unknown = maybeAppliedBefore || error.getOutcome() == Error.Outcome.UNKNOWN;
    if (unknown && call.kind == Call.Kind.MUTATION) {
      call.unknown(error.getMessage(), error);
    } else {
      call.refused(error);
    }
  }

  /** Removes the call from wherever it is; the caller then tells its owner how it ended. */
  private void end(Call call) {
    deadlines.remove(call);
    Link link = call.link;
    if (link != null) {
      link.remove(call);
    }
    call.end();
    if (call.isOfProgram) {
      pendingCalls--;
      lastCallNanos = timers.nanoTime();
    }
    sessions.onEnded(call);
  }
}
