package dev.palisade.client;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.client.internal.engine.EngineThread;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts calls and waits for them. Thread-safe. */
final class Calls {
  /** The largest request that a node with the highest settings accepts. */
  private static final int MAX_BYTES = 11 << 20;

  private static final int LIGHT_BYTES = 64 << 10;

  private final EngineThread thread;
  private final Duration defaultTimeout;
  private final Capacity capacity;
  private final @Nullable Executor callbacks;
  private final CallbackWatch watch;
  private final Consumer<Acknowledgement> acknowledgements;
  private final WireOrigins origins = new WireOrigins();
  private final OwnWrites ownWrites = new OwnWrites();

  /** Gets the stages of each admitted attempt; null if nobody asked for them. */
  private volatile @Nullable Consumer<List<CallStage>> explained;

  /** Says which span a call belongs to; asked on the thread that makes the call. */
  private volatile Supplier<String> traceParents = () -> "";

  private volatile @Nullable CallListener listener;

  Calls(
      EngineThread thread,
      Duration defaultTimeout,
      Capacity capacity,
      @Nullable Executor callbacks,
      CallbackWatch watch,
      Consumer<Acknowledgement> acknowledgements) {
    this.thread = thread;
    this.defaultTimeout = defaultTimeout;
    this.capacity = capacity;
    this.callbacks = callbacks;
    this.watch = watch;
    this.acknowledgements = acknowledgements;
  }

  /** Calls without limits or listeners, whose futures complete on the engine's thread. */
  static Calls unlimited(EngineThread thread, Duration defaultTimeout, CallbackWatch watch) {
    Capacity all = new Capacity(Capacity.MAX_OPERATIONS, Capacity.MAX_BYTES);
    return new Calls(thread, defaultTimeout, all, null, watch, ignored -> {});
  }

  /** Asks the nodes for the stages of each call from now on. */
  void explainTo(@Nullable Consumer<List<CallStage>> listener) {
    explained = listener;
  }

  void traceBy(Supplier<String> spans) {
    traceParents = spans;
  }

  /** Tells a listener of each call from now on. */
  void observedBy(CallListener observer) {
    listener = observer;
  }

  /** Which clusters the numbers that these calls have returned come from. */
  WireOrigins origins() {
    return origins;
  }

  OwnWrites ownWrites() {
    return ownWrites;
  }

  /** The thread that receives the answers. */
  EngineThread thread() {
    return thread;
  }

  void close() {
    thread.close();
  }

  /** Starts a call; refuses it at once if too many are in flight. */
  <T> CompletableFuture<T> start(Request<T> request) {
    Pending<T> pending = new Pending<>(request);
    if (request.bytes > MAX_BYTES) {
      pending.future.completeExceptionally(pending.notSent(tooLarge(request)));
    } else if (capacity.tryAcquire(request.bytes)) {
      submit(pending);
    } else {
      pending.future.completeExceptionally(pending.notSent(full(request)));
    }
    return pending.future;
  }

  /**
   * Runs a call and waits until it ends; if too many calls are in flight, first waits until one
   * ends.
   */
  <T> T await(Request<T> request) {
    return await(admit(request), request.what(), request.kind);
  }

  /** As {@link #await(Request)}, for a call that frees something: an interrupt only stays set. */
  <T> T awaitRelease(Request<T> request) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      CompletableFuture<T> end = admit(request);
      end.handle((answer, failure) -> true).join();
      return await(end, request.what(), request.kind);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Starts a call for a thread that will wait for it; that first waits for room. */
  <T> CompletableFuture<T> admit(Request<T> request) {
    requireOtherThread(request.what());
    Pending<T> pending = new Pending<>(request.blocking(true));
    if (request.bytes > MAX_BYTES) {
      throw pending.notSent(tooLarge(request)).withStackOfCaller();
    }
    try {
      if (!capacity.acquire(request.bytes, pending.deadlineNanos())) {
        throw pending.notSent(full(request)).withStackOfCaller();
      }
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      throw pending
          .notSent(
              new RefusedException(request.what() + ": interrupted before it was sent", interrupt))
          .withStackOfCaller();
    }
    submit(pending);
    return pending.future;
  }

  private void submit(Pending<?> call) {
    watch.add(call);
    thread.submit(call);
  }

  /** Waits for the end of a call. */
  <T> T await(CompletableFuture<T> future, String what, Call.Kind kind) {
    requireOtherThread(what);
    try {
      return future.get();
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      PalisadeException failure =
          kind == Call.Kind.MUTATION
              ? new UnknownOutcomeException(
                  what + ": interrupted; it may or may not be applied", interrupt)
              : new RefusedException(what + ": interrupted", interrupt);
      throw failure.withStackOfCaller();
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof PalisadeException) {
        throw ((PalisadeException) failure.getCause()).withStackOfCaller();
      }
      throw new IllegalStateException(what + " failed in the client itself", failure.getCause());
    }
  }

  /**
   * Whether the caller may wait for an answer. Only the thread that receives the answers may not.
   */
  boolean mayWait() {
    return !thread.isCurrent();
  }

  /** Refuses a blocking call on the thread that receives its answer. */
  void requireOtherThread(String what) {
    if (!mayWait()) {
      throw new IllegalStateException(
          "the blocking call "
              + what
              + " would wait for itself on the client's own thread; call the Async method, or give"
              + " the builder a callbackExecutor");
    }
  }

  /** Whether so little is in flight that another call is sent at once. */
  boolean isLightlyUsed() {
    return capacity.usedBytes() < LIGHT_BYTES;
  }

  Duration timeoutOf(Request<?> request) {
    return request.timeout.orElse(defaultTimeout);
  }

  /** Where callbacks run; null for the client's own thread. */
  @Nullable Executor callbacks() {
    return callbacks;
  }

  CallbackWatch watch() {
    return watch;
  }

  Duration defaultTimeout() {
    return defaultTimeout;
  }

  private PalisadeException full(Request<?> request) {
    return OverloadedException.inClient(
        request.what()
            + ": too many calls in flight: "
            + capacity
            + "; wait for answers, or raise maxPendingOperations or maxPendingBytes");
  }

  private static PalisadeException tooLarge(Request<?> request) {
    return new TooLargeException(
        request.what() + " of " + request.bytes + " bytes exceeds " + MAX_BYTES + "; split it",
        "batch",
        request.bytes,
        MAX_BYTES);
  }

  /**
   * How a call has ended for its caller.
   *
   * @param answer the node's, if the call has succeeded
   */
  private record Outcome<T>(
      @Nullable Result answer, @Nullable T value, @Nullable Throwable failure) {
    static <T> Outcome<T> of(Throwable failure) {
      return new Outcome<>(null, null, failure);
    }
  }

  /** A call whose end completes a future. */
  private final class Pending<T> extends Call implements CallbackWatch.Awaited {
    private final Request<T> request;
    private final long cluster;
    private final String traceParent = Callbacks.get(traceParents, traceParents, "");
    private final CallListener.@Nullable End end;
    private final AtomicReference<@Nullable Outcome<T>> outcome = new AtomicReference<>();
    final CompletableFuture<T> future = new CompletableFuture<>();

    Pending(Request<T> request) {
      super(
          request.kind,
          thread.timers().nanoTime() + timeoutOf(request).toNanos(),
          request.bytes,
          request.patience().toNanos());
      this.request = request;
      cluster = request.cluster();
      CallListener observer = listener;
      this.end = observer == null ? null : observer.began(request.onWire());
    }

    /** Notes that the call ends before it was sent; returns the reason. */
    PalisadeException notSent(PalisadeException why) {
      request.failed();
      tellEnd(null, why);
      return why;
    }

    private void tellEnd(@Nullable Result answer, @Nullable PalisadeException failure) {
      if (end != null) {
        end.ended(answer, failure);
      }
    }

    @Override
    protected void fill(Operation.Builder operation) {
      request.fill(operation);
      origins.label(cluster == Origins.UNKNOWN ? operation : operation.setCluster(cluster));
      if (explained != null) {
        operation.setExplain(true);
      }
      if (!traceParent.isEmpty()) {
        operation.setTraceParent(traceParent);
      }
    }

    @Override
    protected boolean precedesMutation() {
      return request.precedesMutation();
    }

    @Override
    protected long hedgeAfterNanos() {
      return request.hedgeAfter().toNanos();
    }

    @Override
    protected void answered(Result result) {
      origins.note(request::onWire, result);
      finish(read(result));
    }

    private Outcome<T> read(Result result) {
      try {
        return new Outcome<>(result, request.readChecked(result), null);
      } catch (RuntimeException | LinkageError refusalOrDefect) {
        // An answer of the wrong type is a defect of the program and must not be hidden.
        return Outcome.of(refusalOrDefect);
      }
    }

    private void finish(Outcome<T> how) {
      capacity.release(request.bytes);
      Outcome<T> first = settle(how);
      Runnable tell = () -> tell(first);
      // A caller that blocks may be the only thread of the executor.
      if (callbacks == null || request.isBlocking()) {
        watch.run(tell);
        return;
      }
      try {
        watch.runOn(callbacks, tell);
      } catch (RuntimeException rejected) {
        Callbacks.report(callbacks, rejected);
        watch.run(tell);
      }
    }

    /** The engine and the {@link CallbackWatch} may both end it; the first one decides. */
    private Outcome<T> settle(Outcome<T> how) {
      if (request.kind == Kind.MUTATION
          && !ownWrites.isEmpty()
          && !(how.failure instanceof RefusedException)) {
        ownWrites.ended(request.onWire(), how.answer);
      }
      if (how.failure != null) {
        request.failed();
      }
      return Objects.requireNonNullElse(outcome.compareAndExchange(null, how), how);
    }

    private void tell(Outcome<T> how) {
      if (how.answer != null) {
        tellEnd(how.answer, null);
        tellAcknowledgement(how.answer);
      } else if (how.failure instanceof PalisadeException failure) {
        tellEnd(null, failure);
      }
      complete(how);
    }

    private void complete(Outcome<T> how) {
      watch.forget(this);
      if (how.failure == null) {
        future.complete(how.value);
      } else {
        future.completeExceptionally(how.failure);
      }
    }

    @Override
    public boolean waitsForExecutor() {
      return callbacks != null && outcome.get() != null;
    }

    /** The listeners hear of it when the engine ends the call: they may be what blocks. */
    @Override
    public void endLate(String why) {
      PalisadeException failure =
          request.kind == Kind.MUTATION ? unknownOutcome(why, null) : noAnswer(why, null);
      complete(settle(Outcome.of(failure)));
    }

    private void tellAcknowledgement(Result result) {
      if (result.getTerm() != 0) {
        Acknowledgement by = new Acknowledgement(result.getNode(), result.getTerm());
        Callbacks.run(acknowledgements, () -> acknowledgements.accept(by));
      }
      tellStages(result);
    }

    @Override
    protected void attemptFailed(Result result) {
      origins.note(request::onWire, result);
      tellStages(result);
    }

    private void tellStages(Result result) {
      Consumer<List<CallStage>> listener = explained;
      if (listener != null && result.getStagesCount() > 0) {
        watch.run(() -> Callbacks.run(listener, () -> listener.accept(CallStage.of(result))));
      }
    }

    @Override
    protected void refused(Error error) {
      fail(Refusals.refused(request.what(), error));
    }

    @Override
    protected void timedOut(String why, @Nullable Error last) {
      Throwable defect = last == null ? thread.openFailure() : null;
      String reason =
          defect instanceof LinkageError missing ? why + "; " + Libraries.explain(missing) : why;
      fail(noAnswer(reason, last == null ? defect : causeOf(last)).atWrongPort(hasMetWrongPort()));
    }

    private PalisadeException noAnswer(String why, @Nullable Throwable cause) {
      return new TimedOutException(
          request.what()
              + ": no answer within "
              + timeoutOf(request).toMillis()
              + " ms; nothing was applied"
              + (why.isEmpty() ? "" : " (" + why + ")"),
          cause);
    }

    @Override
    protected void unknown(String why, @Nullable Error last) {
      fail(unknownOutcome(why, last));
    }

    private PalisadeException unknownOutcome(String why, @Nullable Error last) {
      return new UnknownOutcomeException(
          request.what() + ": " + why + "; it may or may not be applied", causeOf(last));
    }

    @Override
    protected void closed() {
      fail(new ClientClosedException(request.what() + ": the client was closed"));
    }

    private @Nullable PalisadeException causeOf(@Nullable Error last) {
      return last == null ? null : Refusals.refused(request.what(), last);
    }

    private void fail(PalisadeException failure) {
      finish(Outcome.of(failure));
    }
  }
}
