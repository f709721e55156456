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

    /** Null once the method has returned, and if it declines interrupts. */
    private @Nullable Thread interruptible;

    private boolean wasInterrupted;

    private Call(FencedLeader mark, @Nullable Call outer) {
      election = mark.value();
      this.outer = outer;
      interruptible = mark.interrupt() ? Thread.currentThread() : null;
    }

    private synchronized void interrupt() {
      if (interruptible != null) {
        wasInterrupted = true;
        interruptible.interrupt();
      }
    }

    /** The method has returned this, or null if it threw. On the thread of the call. */
    void returned(@Nullable Object result) {
      clearInterrupt();
      if (result instanceof CompletionStage<?> stage) {
        stage.whenComplete((value, failure) -> end(this));
      } else if (result instanceof Future<?> future) {
        endAfter(future);
      } else {
        end(this);
      }
    }

    /** The interrupt was meant for this call, and not for what the thread does next. */
    private void clearInterrupt() {
      synchronized (this) {
        interruptible = null;
        if (!wasInterrupted) {
          return;
        }
      }
      boolean unused = Thread.interrupted();
      for (Call each = outer; each != null; each = each.outer) {
        each.repeatInterrupt();
      }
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
   * Notes a call on this thread; null if the application has stopped.
   *
   * @param outer the guarded call within which it runs
   */
  synchronized @Nullable Call begin(FencedLeader mark, @Nullable Call outer) {
    if (drained != null && running.isEmpty()) {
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

  /** Completes once no call runs; after that, none begins. Running calls may still make others. */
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
