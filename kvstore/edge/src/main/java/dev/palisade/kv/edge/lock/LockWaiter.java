package dev.palisade.kv.edge.lock;

import dev.palisade.kv.edge.admission.Admission;
import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Reading;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A call that waits for a lock, as a long poll: it is answered when the lock changes, or when it
 * has waited long enough. It does not change the state, so the client can repeat it at any time,
 * with this leader or the next. A follower serves it from its own state, like any read.
 */
abstract class LockWaiter extends Reading {
  /** When it is answered although nothing changed. */
  final long answerNanos;

  /** Distinguishes calls with the same time; set by {@link LockWaiters}. */
  long number;

  private final LockWaiters waiters;
  private final boolean mayWait;

  /** Where it has taken room; null once it has given it back. */
  private final AtomicReference<@Nullable Admission> room;

  LockWaiter(
      Operation operation, int atMostMillis, Arrival arrival, Reads reads, LockWaiters waiters) {
    super(operation, arrival, reads);
    this.waiters = waiters;
    long answer = nowNanos() + Integer.toUnsignedLong(atMostMillis) * 1_000_000;
    answerNanos = answer - deadlineNanos() < 0 ? answer : deadlineNanos();
    mayWait = atMostMillis != 0;
    room = new AtomicReference<>(admission());
  }

  /** The name of the lock. */
  abstract String lock();

  /** The ticket of the only place whose changes matter; 0 if the changes of the holder matter. */
  abstract long ticket();

  /** Whether the client does not know the current state yet. */
  abstract boolean hasNews(Ownership state);

  abstract void write(Ownership state, Result.Builder result);

  @Override
  protected final List<Need> needs() {
    return Needs.ofLock(lock());
  }

  @Override
  protected final void read() {
    if (!mayWait || hasNews()) {
      answerNow();
    } else if (beginWait()) {
      waiters.watch(state());
      waiters.add(this, nowNanos());
    }
  }

  /**
   * Takes room among the waiting calls instead of the room of its admission, so that those who wait
   * for long keep nobody else out. Returns false if it has ended, which it does if there is none.
   */
  private boolean beginWait() {
    Admission before = admission();
    Admission waiting = waiters.room();
    if (!waiting.admit(connection(), bytes())) {
      end(waiters.refusal());
      return false;
    }
    boolean begins = room.compareAndSet(before, waiting); // Otherwise its deadline has passed.
    (begins ? before : waiting).release(connection(), bytes());
    return begins;
  }

  @Override
  protected final void releaseRoom() {
    release(Objects.requireNonNull(room.getAndSet(null), "O2: it has room until it ends"));
  }

  /** The same for the current state. Only the applying thread calls it. */
  final boolean hasNews() {
    return hasNews(state().ownership());
  }

  /** Sends the current state. Only the applying thread calls it. */
  final void answerNow() {
    Error denial = denial(); // Roles may have changed while it waited.
    if (denial != null) {
      end(denial);
    } else if (!hasRoom(true)) {
      end(WireErrors.answersWait());
    } else if (claim()) {
      Result.Builder result = Result.newBuilder();
      write(state().ownership(), result);
      acknowledge(result);
    }
  }
}
