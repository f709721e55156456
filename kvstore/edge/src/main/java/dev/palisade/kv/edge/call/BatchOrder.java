package dev.palisade.kv.edge.call;

import dev.palisade.kv.edge.admission.WorkClass;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.replica.PendingProposal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets the mutations of one batch take effect in their order. They begin in groups whose members
 * cannot overtake each other on the way to the log. A batch of plain puts is one group.
 *
 * <p>B1: a group has one {@link WorkClass} and one time of arrival, so every queue keeps its order.
 * B2: only its last member may need several entries of the log. B3: it takes one route, either into
 * this node's log or in one frame to the leader. B4: the next group begins once each member has
 * ended, or has come back without an effect. B5: a mutation does not begin after a later one was
 * applied, or while an earlier one may still be; it is refused instead.
 *
 * <p>Only for turns that serve clients, except {@link Place#ended}.
 */
public final class BatchOrder {
  /** The route into this node's own log. Every other route is the number of a frame. */
  public static final long OWN_LOG = -1;

  private static final long NO_ROUTE = -2;

  private final Calls calls;
  private final ClientTurns turns;
  private final List<Place> places = new ArrayList<>();

  // Of the current group.
  private @Nullable WorkClass workClass;
  private long route = NO_ROUTE;
  private boolean isClosed;

  // Guarded by this.
  private int underWay;
  private int refusedBelow;
  private boolean hasWaiting;

  public BatchOrder(Calls calls, ClientTurns turns) {
    this.calls = calls;
    this.turns = turns;
  }

  /** The place of the batch's next mutation. */
  public Place add(WorkClass kind) {
    Place place = new Place(places.size(), kind);
    places.add(place);
    return place;
  }

  /** Keeps B4. */
  private void continueIfSettled() {
    if (isSettled()) {
      turns.add(this::beginGroup);
    }
  }

  private synchronized boolean isSettled() {
    return hasWaiting && underWay == 0;
  }

  private void beginGroup() {
    if (!isSettled()) {
      return;
    }
    workClass = null;
    route = NO_ROUTE;
    isClosed = false;
    long now = calls.nowNanos();
    List<PendingProposal<Outcome>> proposals = new ArrayList<>();
    for (Place place : places) {
      InFlight waiting = place.waiting();
      if (waiting == null) {
        continue;
      }
      if (place.hasMissedItsTurn()) {
        waiting.end(WireErrors.overloaded("the operation could not keep its place in its batch"));
      } else if (place.joinGroup()) {
        waiting.beginAgain(now, proposals);
      } else {
        break;
      }
    }
    calls.advance(proposals, now);
  }

  /** Whether it may yet reach the log. A denial leaves only earlier attempts in doubt. */
  private static boolean mayApplyLater(Error error) {
    return error.getOutcome() == Error.Outcome.UNKNOWN
        && error.getCode() != ErrorCode.UNKNOWN_CALLER
        && error.getCode() != ErrorCode.NOT_ALLOWED;
  }

  /** One mutation of the batch, through all its attempts. */
  public final class Place {
    private final int index;
    private final WorkClass kind;

    // Guarded by the batch.
    private @Nullable InFlight waiting;
    private boolean isUnderWay;
    private boolean hasEnded;

    private Place(int index, WorkClass kind) {
      this.index = index;
      this.kind = kind;
    }

    /** Returns false if it must {@link #awaitGroup}. Keeps B1. */
    boolean joinGroup() {
      isClosed |= workClass != null && workClass != kind;
      if (isClosed) {
        return false;
      }
      workClass = kind;
      synchronized (BatchOrder.this) {
        waiting = null;
        setUnderWay(!hasEnded);
      }
      return true;
    }

    /** It may need several entries of the log, so later mutations wait for it. Keeps B2. */
    public void closeGroup() {
      isClosed = true;
    }

    /** Returns false if its group has taken another route; then it must come back. Keeps B3. */
    boolean takeRoute(long wanted) {
      if (route == NO_ROUTE) {
        route = wanted;
      }
      return route == wanted;
    }

    /** It has had no effect so far, and begins again with a later group. */
    void awaitGroup(InFlight operation) {
      synchronized (BatchOrder.this) {
        waiting = hasEnded ? null : operation;
        hasWaiting = true;
        setUnderWay(false);
      }
      continueIfSettled();
    }

    /** Its caller gets this result. Any thread. */
    public void ended(Result result) {
      synchronized (BatchOrder.this) {
        if (mayApplyLater(result.getError())) {
          refusedBelow = Integer.MAX_VALUE;
        } else if (!result.hasError() || result.getTerm() != 0) {
          refusedBelow = Math.max(refusedBelow, index);
        }
        waiting = null;
        hasEnded = true;
        setUnderWay(false);
      }
      continueIfSettled();
    }

    private @Nullable InFlight waiting() {
      synchronized (BatchOrder.this) {
        return waiting;
      }
    }

    /** Keeps B5. */
    private boolean hasMissedItsTurn() {
      synchronized (BatchOrder.this) {
        return index < refusedBelow;
      }
    }

    private void setUnderWay(boolean now) {
      underWay += (now ? 1 : 0) - (isUnderWay ? 1 : 0);
      isUnderWay = now;
    }
  }
}
