package dev.palisade.client;

import dev.palisade.client.internal.engine.EngineThread;
import dev.palisade.client.internal.transport.SharedThreads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Notices a callback that blocks the thread of an engine, or the executor of the application. It
 * names that callback in the log, and ends the calls whose deadline passes meanwhile.
 *
 * <p>Callbacks stay on their thread and keep their order; only an overdue call ends elsewhere. It
 * looks only while callbacks run, so an idle client costs nothing. Thread-safe.
 */
final class CallbackWatch {
  /** A call that has not ended for its caller. */
  interface Awaited {
    long deadlineNanos();

    /** Whether only the executor of the application keeps it from ending. */
    boolean waitsForExecutor();

    /** Ends it for its caller, with its result if it has one. May be called more than once. */
    void endLate(String why);
  }

  /** For the simulator, in which nothing blocks. */
  static final CallbackWatch NONE = new CallbackWatch(null);

  private static final long LOOK_MILLIS = 100;
  private static final int LOOKS_UNTIL_NAMED = 10;

  /** Without a callback on the stack, the client itself may be slow, and that passes. */
  private static final int LOOKS_UNTIL_REPORTED = 100;

  private static final String HELD_UP = "the client's thread is held up";

  /** Those that want a look. They share one timer, because a process may have many clients. */
  private static final Queue<CallbackWatch> DUE = new ConcurrentLinkedQueue<>();

  private static final AtomicBoolean HAS_TIMER = new AtomicBoolean();

  private final @Nullable EngineThread engine;
  private final Set<Awaited> awaited = ConcurrentHashMap.newKeySet();
  private final Set<Thread> inExecutor = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean willLook = new AtomicBoolean();

  /** The callback that the engine's thread is in. */
  private volatile @Nullable Visit visit;

  // Only a look uses these.
  private Set<Awaited> suspects = Set.of();
  private @Nullable Visit lastSeen;
  private int looksAtIt;

  /** Compared by identity. */
  private static final class Visit {
    final Thread thread = Thread.currentThread();

    /** Only a look uses it. */
    boolean isReported;
  }

  CallbackWatch(@Nullable EngineThread engine) {
    this.engine = engine;
  }

  /** One like this for another engine. */
  CallbackWatch of(EngineThread other) {
    return engine == null ? this : new CallbackWatch(other);
  }

  void add(Awaited call) {
    if (engine != null) {
      awaited.add(call);
    }
  }

  void forget(Awaited call) {
    awaited.remove(call);
  }

  /** Runs what may call the application, on this thread. */
  void run(Runnable callback) {
    if (engine == null || visit != null || !engine.isCurrent()) {
      callback.run();
      return;
    }
    visit = new Visit();
    try {
      lookSoon();
      callback.run();
    } finally {
      visit = null;
    }
  }

  /** Passes it to the executor of the application, and throws if that does. */
  void runOn(Executor executor, Runnable callback) {
    Runnable watched =
        () -> {
          Thread thread = Thread.currentThread();
          inExecutor.add(thread);
          try {
            callback.run();
          } finally {
            inExecutor.remove(thread);
          }
        };
    run(() -> executor.execute(watched)); // An executor may block, or run it at once.
  }

  private void lookSoon() {
    if (!willLook.get() && willLook.compareAndSet(false, true)) {
      DUE.add(this);
      if (HAS_TIMER.compareAndSet(false, true)) {
        SharedThreads.get().after(LOOK_MILLIS, CallbackWatch::lookAtAll);
      }
    }
  }

  private static void lookAtAll() {
    HAS_TIMER.set(false);
    List<CallbackWatch> due = new ArrayList<>();
    for (CallbackWatch each = DUE.poll(); each != null; each = DUE.poll()) {
      due.add(each);
    }
    due.forEach(CallbackWatch::look);
  }

  /** Runs no code of the application, not even its handlers of the log: that may block too. */
  private synchronized void look() {
    willLook.set(false);
    Visit now = visit;
    looksAtIt = now != null && now == lastSeen ? looksAtIt + 1 : 0;
    lastSeen = now;
    if (now != null && !now.isReported && looksAtIt >= LOOKS_UNTIL_NAMED) {
      CallbackStack stack = CallbackStack.of(now.thread);
      if (stack.callback().isPresent() || looksAtIt >= LOOKS_UNTIL_REPORTED) {
        now.isReported = true;
        SharedThreads.get().callBack(() -> warnOfEngine(stack));
      }
    }
    List<Awaited> stuck =
        awaited.stream().filter(call -> now != null || call.waitsForExecutor()).toList();
    endOverdue(stuck, now);
    if (now != null || !stuck.isEmpty()) {
      lookSoon();
    }
  }

  /** Only at the second look: after a pause of the process, every call is overdue for a moment. */
  private void endOverdue(List<Awaited> stuck, @Nullable Visit blocking) {
    long now = System.nanoTime();
    List<Awaited> overdue = stuck.stream().filter(call -> now - call.deadlineNanos() > 0).toList();
    List<Awaited> late = new ArrayList<>(overdue.stream().filter(suspects::contains).toList());
    suspects = Set.copyOf(overdue);
    if (late.isEmpty()) {
      return;
    }
    late.sort(Comparator.comparingLong(call -> call.deadlineNanos() - now));
    CallbackStack stack = blocking == null ? null : CallbackStack.of(blocking.thread);
    String why = stack == null ? HELD_UP : blocksTheClient(stack);
    SharedThreads.get().callBack(() -> late.forEach(call -> call.endLate(why)));
    SharedThreads.get().callBack(stack == null ? this::warnOfExecutor : () -> warnOfEngine(stack));
  }

  private static String blocksTheClient(CallbackStack stack) {
    return stack
        .callback()
        .map(callback -> "the callback " + callback + " blocks the client's thread")
        .orElse(HELD_UP);
  }

  private static void warnOfEngine(CallbackStack stack) {
    String advice =
        stack.callback().isPresent()
            ? "let it pass its work to another thread"
            : "look for an overloaded machine, or for a callback that blocks in the JDK";
    Callbacks.warn(
        blocksTheClient(stack) + ", which delays other calls; " + advice, stack.evidence());
  }

  private void warnOfExecutor() {
    String what = "a call reached its deadline while it waited for the callbackExecutor";
    List<Thread> busy = List.copyOf(inExecutor);
    if (busy.isEmpty()) {
      Callbacks.warn(what + "; give that executor a free thread", null);
    }
    for (Thread thread : busy) {
      CallbackStack stack = CallbackStack.of(thread);
      String busyWith = stack.callback().map(name -> "runs the callback " + name).orElse("is busy");
      Callbacks.warn(what + ", which " + busyWith + "; give it more threads", stack.evidence());
    }
  }
}
