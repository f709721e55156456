package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import org.jspecify.annotations.Nullable;

/**
 * One call. After {@link ClientEngine#add}, the engine ends it exactly once through one of {@link
 * #answered}, {@link #refused}, {@link #timedOut}, {@link #unknown} and {@link #closed}.
 */
public abstract class Call {
  /** Where a call may be sent, and how often. */
  public enum Kind {
    /** To any node, as often as needed. */
    STALE_READ,
    /** To the leader, as often as needed. */
    REPEATABLE,
    /** To the leader; after an unknown outcome, again only within a session. */
    MUTATION
  }

  /** Where a call is. */
  enum Place {
    /** In no queue and on no link: the engine is moving it. */
    NONE,
    /** Waits to be sent. */
    QUEUE,
    /** Refused by an overloaded server; waits until it may be sent again. */
    PARKED,
    /** Sent; waits for an answer on a link. */
    LINK,
    ENDED
  }

  final Kind kind;
  final long deadlineNanos;

  /** The largest size that the operation can have on the wire. */
  final int bytes;

  /**
   * How long the leader may hold its answer back. Until then, its silence is not a sign of failure.
   */
  final long patienceNanos;

  private Place place = Place.NONE;

  /** The position among all calls in the order of their arrival. */
  long order;

  /** The session that {@link #sequence} belongs to. */
  long session;

  /** 0 before it has one. */
  long sequence;

  /** Whether an attempt was sent whose outcome is unknown. */
  boolean maybeApplied;

  /** Whether the leader takes steps for it that its session does not record. */
  boolean worksInSteps;

  /** When it timed out, no node had answered the search for the leader, and a port seemed wrong. */
  boolean metWrongPort;

  /** Why the latest attempt failed. */
  @Nullable Error lastError;

  /** The link on which it waits for an answer; null if it is not sent. */
  @Nullable Link link;

  /** The id on {@link #link}. */
  long id;

  /** The leader should have answered by now: {@link Link#leaderCalls} counts it. */
  boolean isOwed;

  /** False for a call of the engine itself. */
  boolean isOfProgram;

  /** When it may be sent again after OVERLOADED. */
  long notBeforeNanos;

  /** How often an overloaded leader refused it. */
  int refusals;

  /** When the engine got it. */
  long addedNanos;

  /** Neighbours in the same slot of the {@link DeadlineWheel}. */
  @Nullable Call wheelPrevious;

  @Nullable Call wheelNext;
  int wheelSlot;
  boolean onWheel;

  /**
   * @param deadlineNanos a value of {@link Timers#nanoTime}
   * @param bytes the largest size that the operation can have on the wire
   */
  protected Call(Kind kind, long deadlineNanos, int bytes) {
    this(kind, deadlineNanos, bytes, 0);
  }

  /**
   * A call that the leader answers when something happens.
   *
   * @param patienceNanos the longest time for which the leader may hold its answer back
   */
  protected Call(Kind kind, long deadlineNanos, int bytes, long patienceNanos) {
    this.kind = kind;
    this.deadlineNanos = deadlineNanos;
    this.bytes = bytes;
    this.patienceNanos = patienceNanos;
  }

  /**
   * Writes the request into the operation, which already has its id, its timeout and, within a
   * session, its sequence. Called once for each attempt.
   */
  protected abstract void fill(Operation.Builder operation);

  /**
   * How long a stale read may take before it is also sent to a second node; 0 for any time. Its
   * {@link #fill} is then called once more.
   */
  protected long hedgeAfterNanos() {
    return 0;
  }

  /** An attempt ended with this result, which is an error. The call may continue. */
  protected void attemptFailed(Result result) {}

  /** Remembers the error of an attempt, and returns it. */
  final Error note(Result failed) {
    attemptFailed(failed);
    lastError = failed.getError();
    if (worksInSteps && maybeApplied) { // The error knows nothing of an earlier attempt's steps.
      lastError = lastError.toBuilder().setOutcome(Error.Outcome.UNKNOWN).build();
    }
    return lastError;
  }

  /** The node answered without an error. */
  protected abstract void answered(Result result);

  /** The call was not applied and never will be. */
  protected abstract void refused(Error error);

  /**
   * The deadline passed, and the call was not applied.
   *
   * @param why what kept the call from the leader, as text for people; empty if unknown
   */
  protected abstract void timedOut(String why, @Nullable Error last);

  /** The call may or may not be applied. */
  protected abstract void unknown(String why, @Nullable Error last);

  /** The client was closed before the call was sent. */
  protected abstract void closed();

  /** Whether a wrong port seems to be the reason of {@link #timedOut}. */
  protected final boolean hasMetWrongPort() {
    return metWrongPort;
  }

  /** When the call ends at the latest, a value of {@link Timers#nanoTime}. */
  public final long deadlineNanos() {
    return deadlineNanos;
  }

  /** Ends a call that was made after the client was closed. */
  public final void rejectAsClosed() {
    end();
    closed();
  }

  /** Ends a call that the client refuses itself. */
  final void reject(Error error) {
    end();
    refused(error);
  }

  /** Records the call's new place. Keeps C1 of {@link ClientEngine}. */
  final void enter(Place next) {
    Invariant.check(place == Place.NONE, "a live call is in one place", place, next);
    place = next;
  }

  /** Records that the call leaves its place. Keeps C1 of {@link ClientEngine}. */
  final void leave(Place from) {
    Invariant.check(place == from, "a call leaves the place where it is", place, from);
    place = Place.NONE;
  }

  /** Keeps C3 of {@link ClientEngine}. */
  final void end() {
    Invariant.check(place != Place.ENDED, "a call ends once", place, Place.ENDED);
    place = Place.ENDED;
  }

  /** The time from its arrival in the engine to its deadline. */
  final long timeoutNanos() {
    return deadlineNanos - addedNanos;
  }

  /**
   * Whether an overloaded client may delay or refuse this call in favour of newer ones. That would
   * hold back the session if the call has a sequence, leave its outcome unknown if it may have been
   * applied, and leave a lock unused if it waits for one.
   */
  boolean isExpendable() {
    return sequence == 0 && !maybeApplied && patienceNanos == 0;
  }

  final boolean hasEnded() {
    return place == Place.ENDED;
  }

  /** Whether sending it again cannot make it take effect twice. */
  final boolean isSafeToRepeat() {
    return kind != Kind.MUTATION || sequence != 0;
  }

  /** Whether it is a mutation of which some attempt may have taken effect or still may. */
  final boolean mayBeApplied() {
    return kind == Kind.MUTATION && (maybeApplied || link != null);
  }

  final boolean needsLeader() {
    return kind != Kind.STALE_READ;
  }

  /** Whether a mutation will follow its answer, so that the session should open meanwhile. */
  protected boolean precedesMutation() {
    return false;
  }

  /** A renewal of leases does not wait for the answers to other calls. */
  boolean isRenewal() {
    return false;
  }

  /** When its answer is too late for the first of those who need it. */
  long neededByNanos() {
    return deadlineNanos;
  }
}
