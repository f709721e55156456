package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The calls that wait to be sent for the first time or again. Builds batches of them. */
final class Outbox {
  private static final int MAX_OPERATIONS = 1_024;
  private static final int MAX_BYTES = 4 << 20;

  /**
   * The size of a batch for an endpoint that has not answered as leader yet, so that little must be
   * sent again if it does not lead.
   */
  private static final int MAX_UNCONFIRMED = 64;

  /** Null if mutations use no session. */
  private final @Nullable SessionKeeper sessions;

  private final ClientEngine engine;
  private final CallQueue staleReads = new CallQueue();
  private final CallQueue renewals = new CallQueue();
  private final CallQueue repeatable = new CallQueue();
  private final CallQueue mutations = new CallQueue();
  private final List<CallQueue> queues = List.of(staleReads, renewals, repeatable, mutations);

  /** Calls that an overloaded server refused, by the time when they may be sent again. */
  private final PriorityQueue<Call> parked =
      new PriorityQueue<>(
          Comparator.<Call>comparingLong(call -> call.notBeforeNanos)
              .thenComparingLong(call -> call.order));

  private final SendWindow window;

  Outbox(@Nullable SessionKeeper sessions, SendWindow window, ClientEngine engine) {
    this.sessions = sessions;
    this.window = window;
    this.engine = engine;
  }

  void add(Call call) {
    queueOf(call).addLast(call);
  }

  /** Puts calls that were already sent back to the front; some may have ended. */
  void putBack(List<Call> calls) {
    calls.removeIf(Call::hasEnded);
    if (calls.isEmpty()) {
      return;
    }
    calls.sort(Comparator.comparingLong(call -> call.order));
    for (CallQueue queue : queues) {
      queue.addFirst(calls.stream().filter(call -> queueOf(call) == queue).toList());
    }
  }

  private CallQueue queueOf(Call call) {
    if (call.kind == Call.Kind.STALE_READ) {
      return staleReads;
    }
    if (call.isRenewal()) {
      return renewals;
    }
    return call.kind == Call.Kind.MUTATION ? mutations : repeatable;
  }

  /** Keeps a call until it may be sent again. */
  void park(Call call) {
    call.enter(Call.Place.PARKED);
    parked.add(call);
  }

  /** Queues the parked calls whose time has come. */
  void unpark(long nowNanos) {
    for (Call call = parked.peek();
        call != null && (call.hasEnded() || call.notBeforeNanos - nowNanos <= 0);
        call = parked.peek()) {
      parked.remove();
      if (!call.hasEnded()) {
        call.leave(Call.Place.PARKED);
        if (call.sequence == 0) {
          add(call);
        } else {
          queueOf(call).addFirst(List.of(call)); // The others may be blocked until it ends.
        }
      }
    }
  }

  /**
   * Removes the calls that should be refused instead of waiting for the leader; see {@link
   * Overflow}.
   *
   * @param isOverloaded whether the leader has lately refused calls for overload
   * @param refuse ends a call
   */
  void shed(boolean isOverloaded, long nowNanos, Consumer<Call> refuse) {
    for (CallQueue queue : List.of(repeatable, mutations)) {
      for (Call call = queue.takeExcess(isOverloaded, nowNanos);
          call != null;
          call = queue.takeExcess(isOverloaded, nowNanos)) {
        refuse.accept(call);
      }
    }
  }

  /** Whether calls like this one are being refused; a retry would only displace another call. */
  boolean overflows(Call call, long nowNanos) {
    return queueOf(call).overflows(call, nowNanos);
  }

  boolean hasStaleRead() {
    return staleReads.peek() != null;
  }

  /** Removes and returns the first waiting mutation; null if there is none. */
  @Nullable Call takeMutation() {
    Call call = mutations.peek();
    if (call != null) {
      mutations.removeFirst();
    }
    return call;
  }

  /** Removes the calls that have ended. */
  void sweep() {
    queues.forEach(CallQueue::sweep);
  }

  /**
   * The next message for a link; null if nothing can be sent now.
   *
   * @param reach whether calls that need the leader may go too
   */
  @Nullable OperationBatch nextBatch(Link link, Reach reach, long nowNanos) {
    Batch batch = new Batch(link, nowNanos);
    batch.take(staleReads);
    if (reach == Reach.ALL) {
      batch.take(renewals);
      batch.take(repeatable);
      batch.take(mutations);
    }
    return batch.operations.getOperationsCount() == 0 ? null : batch.operations.build();
  }

  /** Which calls may be sent. */
  enum Reach {
    ALL,
    /** Whether the link leads to the leader is unknown. */
    STALE_READS
  }

  /** One message that is being built. */
  private final class Batch {
    private final Link link;
    private final long nowNanos;
    private final OperationBatch.Builder operations = OperationBatch.newBuilder();
    private int bytes;

    Batch(Link link, long nowNanos) {
      this.link = link;
      this.nowNanos = nowNanos;
      operations.setRedirect(!link.isDetour(nowNanos));
    }

    void take(CallQueue queue) {
      for (Call call = queue.next(nowNanos);
          call != null && hasRoom(call);
          call = queue.next(nowNanos)) {
        Once once = null;
        if (sessions != null && call.kind == Call.Kind.MUTATION) {
          if (sessions.isOrphan(call) && !engine.renew(call)) {
            continue;
          }
          if (!sessions.admits(call)) {
            return;
          }
          once = sessions.stamp(call, nowNanos);
        }
        queue.remove(call);
        add(call, once);
      }
    }

    private boolean hasRoom(Call call) {
      return operations.getOperationsCount() < MAX_OPERATIONS
          && (bytes == 0 || bytes + call.bytes <= MAX_BYTES)
          && (!call.needsLeader()
              || call.isRenewal()
              || link.leaderCalls < (link.confirmed ? window.calls() : MAX_UNCONFIRMED));
    }

    private void add(Call call, @Nullable Once once) {
      if (call.maybeApplied && call.kind == Call.Kind.MUTATION) {
        // Keeps C2.
        Invariant.check(
            call.sequence != 0, "a repeated mutation has a sequence", call.order, call.sequence);
      }
      long remainingMillis = (call.deadlineNanos - nowNanos) / 1_000_000;
      Operation.Builder operation =
          Operation.newBuilder()
              .setId(link.add(call, nowNanos))
              .setTimeoutMillis((int) Math.max(1, remainingMillis));
      if (once != null) {
        operation.setOnce(once);
      }
      call.fill(operation);
      call.worksInSteps = operation.hasCompact();
      operations.addOperations(operation);
      bytes += call.bytes;
    }
  }
}
