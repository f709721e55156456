package dev.palisade.client;

import dev.palisade.client.engine.EngineThread;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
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
  private static final String OWN_CODE = CallbackWatch.class.getPackageName() + ".";

  private final @Nullable EngineThread engine;
  private final Set<Awaited> awaited = ConcurrentHashMap.newKeySet();
  private final Set<Thread> inExecutor = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean willLook = new AtomicBoolean();

  /** The callback that the engine's thread is in. */
  private volatile @Nullable Visit visit;

  // Only the looking thread uses these.
  private Set<Awaited> suspects = Set.of();
  private @Nullable Visit lastSeen;
  private int looksAtIt;

  /** Compared by identity. */
  private static final class Visit {
    final Thread thread = Thread.currentThread();
  }

  /** The threads of all clients; they end when they are idle. */
  private static final class Threads {
    /** Runs no code of the application, not even its handlers of the log. */
    static final ScheduledThreadPoolExecutor LOOKS =
        new ScheduledThreadPoolExecutor(1, Threads::daemon);

    /** The callback of an overdue call may block too; then the next look takes another thread. */
    static final Executor HELPERS = Executors.newCachedThreadPool(Threads::daemon);

    static {
      LOOKS.setKeepAliveTime(10, TimeUnit.SECONDS);
      LOOKS.allowCoreThreadTimeOut(true);
    }

    private static Thread daemon(Runnable task) {
      Thread thread = new Thread(task, "palisade-deadlines");
      thread.setDaemon(true);
      return thread;
    }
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
      var unused = Threads.LOOKS.schedule(this::look, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void look() {
    willLook.set(false);
    Visit now = visit;
    looksAtIt = now != null && now == lastSeen ? looksAtIt + 1 : 0;
    lastSeen = now;
    if (now != null && looksAtIt == LOOKS_UNTIL_NAMED) {
      StackTraceElement[] stack = now.thread.getStackTrace();
      Threads.HELPERS.execute(() -> warnOfEngine(stack));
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
    StackTraceElement[] stack =
        blocking == null ? new StackTraceElement[0] : blocking.thread.getStackTrace();
    String why = blocksTheClient(stack);
    Threads.HELPERS.execute(() -> late.forEach(call -> call.endLate(why)));
    Threads.HELPERS.execute(blocking == null ? this::warnOfExecutor : () -> warnOfEngine(stack));
  }

  private static String blocksTheClient(StackTraceElement[] stack) {
    return "the callback " + callbackIn(stack) + " blocks the client's thread";
  }

  private static void warnOfEngine(StackTraceElement[] stack) {
    Callbacks.warn(
        blocksTheClient(stack)
            + ", which delays other calls; let it pass its work to another thread",
        evidence(stack));
  }

  private void warnOfExecutor() {
    String what = "a call reached its deadline while it waited for the callbackExecutor";
    List<Thread> busy = List.copyOf(inExecutor);
    if (busy.isEmpty()) {
      Callbacks.warn(what + "; give that executor a free thread", null);
    }
    for (Thread thread : busy) {
      StackTraceElement[] stack = thread.getStackTrace();
      Callbacks.warn(
          what + ", which runs the callback " + callbackIn(stack) + "; give it more threads",
          evidence(stack));
    }
  }

  private static Throwable evidence(StackTraceElement[] stack) {
    Throwable where = new Throwable("where the callback is");
    where.setStackTrace(stack);
    return where;
  }

  /** The outermost method of the application that the client has called. */
  private static String callbackIn(StackTraceElement[] stack) {
    StackTraceElement found = null;
    for (StackTraceElement frame : stack) {
      String type = frame.getClassName();
      if (type.equals(CallbackWatch.class.getName())) {
        break;
      }
      boolean isOfJava = type.matches("(java|jdk|sun)\\..*") || type.contains("$$Lambda");
      boolean isOurs = type.startsWith(OWN_CODE) || type.startsWith(Status.class.getPackageName());
      if (!isOfJava && (found == null || !isOurs)) {
        found = frame;
      }
    }
    return found == null
        ? "of the application"
        : found.getClassName() + "." + found.getMethodName();
  }
}
