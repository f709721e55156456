package dev.palisade.guards.boot;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The calls of guarded methods whose work has not ended. Thread-safe. */
final class RunningCalls {
  private static final long POLL_MILLIS = 100;

  private final Set<Call> running = new HashSet<>();

  /** Null unless the application stops; completes when the last call has ended. */
  private @Nullable CompletableFuture<Void> drained;

  /** One call. */
  final class Call {
    private final String election;
    private final @Nullable Call outer;
    private final boolean declines;

    /** Null once the method has returned, and if it declines interrupts. */
    private @Nullable Thread interruptible;

    private boolean wasInterrupted;

    /** The calls within this one that decline interrupts. Its own interrupt waits for them. */
    private int declining;

    private Call(FencedLeader mark, @Nullable Call outer) {
      election = mark.value();
      this.outer = outer;
      declines = !mark.interrupt();
      interruptible = declines ? null : Thread.currentThread();
      for (Call each = outer; declines && each != null; each = each.outer) {
        each.countDeclining(1);
      }
    }

    private synchronized void countDeclining(int more) {
      declining += more;
    }

    private synchronized void interrupt() {
      if (interruptible != null) {
        wasInterrupted = true;
        if (declining == 0) {
          interruptible.interrupt();
        }
      }
    }

    /** The method has returned this, or null if it threw. On the thread of the call. */
    void returned(@Nullable Object result) {
      boolean wasCleared = clearInterrupt();
      for (Call each = outer; (wasCleared || declines) && each != null; each = each.outer) {
        each.countDeclining(declines ? -1 : 0);
        each.repeatInterrupt();
      }
      if (result instanceof CompletionStage<?> stage) {
        stage.whenComplete((value, failure) -> end(this));
      } else if (result instanceof Future<?> future) {
        endAfter(future);
      } else {
        end(this);
      }
    }

    /** The interrupt was meant for this call, and not for what the thread does next. */
    private synchronized boolean clearInterrupt() {
      interruptible = null;
      if (wasInterrupted) {
        boolean unused = Thread.interrupted();
      }
      return wasInterrupted;
    }

    private synchronized void repeatInterrupt() {
      if (wasInterrupted) {
        interrupt();
      }
    }

    private void endAfter(Future<?> future) {
      if (future.isDone()) {
        end(this);
      } else {
        CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS)
            .execute(() -> endAfter(future));
      }
    }
  }

  /**
   * Notes a call on this thread; null if the application stops.
   *
   * @param outer the guarded call within which it runs
   */
  synchronized @Nullable Call begin(FencedLeader mark, @Nullable Call outer) {
    if (drained != null && outer == null) {
      return null;
    }
    Call call = new Call(mark, outer);
    running.add(call);
    return call;
  }

  private void end(Call call) {
    CompletableFuture<Void> over;
    synchronized (this) {
      running.remove(call);
      over = running.isEmpty() ? drained : null;
    }
    if (over != null) {
      over.complete(null);
    }
  }

  /** This instance has lost an election's leadership. */
  void interrupt(String election) {
    List<Call> all;
    synchronized (this) {
      all = List.copyOf(running);
    }
    all.stream().filter(call -> call.election.equals(election)).forEach(Call::interrupt);
  }

  /** Completes once no call runs. From now on, only a running call can make another. */
  synchronized CompletableFuture<Void> drain() {
    CompletableFuture<Void> over = new CompletableFuture<>();
    if (running.isEmpty()) {
      over.complete(null);
    }
    drained = over;
    return over;
  }

  synchronized boolean isDraining() {
    return drained != null;
  }

  /** The application starts again. */
  synchronized void reopen() {
    drained = null;
  }
}
