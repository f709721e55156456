package dev.palisade.client;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.client.internal.engine.EngineThread;
import dev.palisade.client.internal.engine.LeaseKeeper;
import dev.palisade.client.internal.engine.LeaseWindow;
import dev.palisade.client.internal.engine.Platform;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The leases that this client renews. Renewals have a thread and a connection of their own, opened
 * with the first lease: neither a callback that blocks nor a stream full of large writes delays
 * them. Safe for many threads.
 */
final class KeptLeases implements AutoCloseable {
  /**
   * A release may be the first call on its connection, which must then find the leader. If it is
   * dropped, the lock stays taken until the lease runs out.
   */
  private static final Duration RELEASE_PATIENCE = Duration.ofSeconds(3);

  /** How long a closing client keeps its locks while their listeners stop the work. */
  private static final Duration LISTENER_PATIENCE = Duration.ofSeconds(5);

  private static final int MOST_NAMED = 10;

  /** Set while this thread runs a listener. */
  private static final ThreadLocal<@Nullable Boolean> IN_LISTENER = new ThreadLocal<>();

  private static final long PAUSE_MILLIS = 100;

  /** A new lease waits at most so long for the keeper. */
  private static final long TAKE_NANOS = 50_000_000;

  /** A release waits so long for the ordinary connection, and then takes that of renewals. */
  private static final Duration ORDINARY_PATIENCE = Duration.ofMillis(100);

  private final Calls calls;

  /** The ordinary connection, without its limits and listeners. */
  private final Calls ordinary;

  private final Supplier<EngineThread> openConnection;
  private final Platform platform;
  private final SpareLeases spares = new SpareLeases();
  private final ReadyLeases ready;
  private final Set<KeptLease> live =
      new ConcurrentSkipListSet<>(
          Comparator.comparingLong(KeptLease::id).thenComparingLong(KeptLease::cluster));

  private final Queue<KeptLease> newLeases = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isTakingDue = new AtomicBoolean();

  private @Nullable Calls renewals;
  private @Nullable LeaseKeeper keeper;

  /** From then on, it keeps no new lease. */
  private volatile boolean closed;

  /** Set while a client with several leases closes. */
  private volatile @Nullable RevokeBatches batches;

  private boolean isDisconnected;
  private volatile boolean wasReleaseSlow;

  /**
   * @param openConnection opens a connection without a session
   */
  KeptLeases(Calls calls, Supplier<EngineThread> openConnection, Platform platform) {
    this.calls = calls;
    ordinary = Calls.unlimited(calls.thread(), calls.defaultTimeout(), calls.watch());
    this.openConnection = openConnection;
    this.platform = platform;
    ready = new ReadyLeases(this, platform);
  }

  Platform platform() {
    return platform;
  }

  Duration callTimeout() {
    return calls.defaultTimeout();
  }

  /** Runs the callbacks of holders, which may block for a while. */
  Executor callbacks() {
    return platform::callBack;
  }

  /** What a listener throws goes where uncaught exceptions go: nobody else would see it. */
  static void callListener(Runnable call) {
    IN_LISTENER.set(true);
    try {
      call.run();
    } catch (Throwable thrown) {
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
    } finally {
      IN_LISTENER.remove();
    }
  }

  /** A new lease, renewed from now on; if the future is cancelled, the lease is given back. */
  CompletableFuture<KeptLease> grant(Request<LeaseRequests.Granted> request) {
    if (closed) {
      return CompletableFuture.failedFuture(refusalOfClosed());
    }
    return Handover.of(calls.start(request), this::keep, KeptLease::release);
  }

  /** A new lease that is not renewed yet. Closing the client releases it. */
  CompletableFuture<KeptLease> grantAhead(Duration ttl) {
    return closed
        ? CompletableFuture.failedFuture(refusalOfClosed())
        : ordinary.start(LeaseRequests.grant(platform, ttl)).thenApply(this::tracked);
  }

  private KeptLease keep(LeaseRequests.Granted granted) {
    KeptLease lease = tracked(granted);
    startRenewals(lease);
    return lease;
  }

  private KeptLease tracked(LeaseRequests.Granted granted) {
    KeptLease lease = new KeptLease(this, granted.lease(), granted.cluster(), granted.window());
    if (!track(lease)) {
      // Nothing is attached to it, so it may as well end by itself.
      var unused = ordinary.start(revokeOf(lease));
      throw refusalOfClosed();
    }
    return lease;
  }

  private synchronized boolean track(KeptLease lease) {
    if (!closed) {
      live.add(lease);
    }
    return !closed;
  }

  private static ClientClosedException refusalOfClosed() {
    return new ClientClosedException("lease grant: the client was closed");
  }

  /** Whether this client has never had a lease. */
  synchronized boolean isUnused() {
    return renewals == null;
  }

  boolean isClosed() {
    return closed;
  }

  /** One of the {@link ReadyLeases}, renewed from now on; null if there is none. */
  @Nullable KeptLease takeReady(Duration ttl) {
    KeptLease lease = closed ? null : ready.take(ttl);
    if (lease != null) {
      startRenewals(lease);
    }
    return lease;
  }

  ReadyLeases ready() {
    return ready;
  }

  SpareLeases spares() {
    return spares;
  }

  /**
   * A lease with a spare id, which a request is about to begin; null if there is no such id. It can
   * be released from now on, and closing the client does so.
   */
  synchronized @Nullable KeptLease expect(Duration ttl) {
    SpareLeases.Spare spare = closed ? null : spares.take();
    if (spare == null) {
      return null;
    }
    LeaseWindow window = new LeaseWindow(platform.clocks(), ttl.toNanos());
    KeptLease lease = new KeptLease(this, spare.lease(), spare.cluster(), window);
    live.add(lease);
    return lease;
  }

  /**
   * The store has granted this lease. The keeper takes it before its first renewal is due, with the
   * others of that time; so most short jobs do not wake the keeper's thread.
   */
  void startRenewals(KeptLease lease) {
    newLeases.add(lease);
    Runnable ifClosed = () -> lease.end(LossReason.CLIENT_CLOSED);
    if (lease.window().renewalNanos() - platform.nanoTime() < 4 * TAKE_NANOS) {
      onKeepersThread(this::takeNewLeases, ifClosed);
    } else if (isTakingDue.compareAndSet(false, true)) {
      onKeepersThread(
          () -> renewals().thread().timers().schedule(this::takeNewLeases, TAKE_NANOS), ifClosed);
    }
  }

  private void takeNewLeases() {
    isTakingDue.set(false);
    for (KeptLease lease = newLeases.poll(); lease != null; lease = newLeases.poll()) {
      lease.keepBy(keeper());
    }
  }

  /** The cluster that granted a lease, even if it got its identity only afterwards. */
  long clusterOf(KeptLease lease) {
    return lease.cluster() != Origins.UNKNOWN
        ? lease.cluster()
        : calls.origins().ofLease(lease.id());
  }

  /** The calls of the connection for renewals. */
  synchronized Calls renewals() {
    if (renewals == null) {
      EngineThread thread = openConnection.get();
      renewals = Calls.unlimited(thread, calls.defaultTimeout(), calls.watch().of(thread));
      keeper = new LeaseKeeper(thread.timers(), platform::clocks, thread::submit);
      if (isDisconnected) {
        renewals.close();
      }
    }
    return renewals;
  }

  private synchronized LeaseKeeper keeper() {
    if (keeper == null) {
      throw new IllegalStateException("the keeper is made with its connection");
    }
    return keeper;
  }

  void onKeepersThread(Runnable task, Runnable ifClosed) {
    if (!renewals().thread().offer(task)) {
      ifClosed.run();
    }
  }

  /** Stops tracking a lease. */
  void forget(KeptLease lease) {
    live.remove(lease);
    lease.forgotten();
  }

  /**
   * Ends a lease in the store. Ids of leases are never reused, so the request can be repeated as
   * often as necessary, and never ends the lease of another holder. It is repeated for longer than
   * the lease lives, because a new leader may count its time from the start again.
   */
  CompletableFuture<Boolean> revoke(KeptLease lease) {
    long untilNanos = platform.nanoTime() + lease.ttl().plus(calls.defaultTimeout()).toNanos();
    RevokeBatches shared = batches;
    CompletableFuture<Boolean> revoked =
        shared != null
            ? shared
                .add(lease.id(), clusterOf(lease))
                .thenCompose(
                    hasEnded ->
                        hasEnded
                            ? CompletableFuture.completedFuture(true)
                            : revoke(lease, untilNanos))
            : revoke(lease, untilNanos);
    // Until then, closing the client waits for the request instead of dropping it.
    revoked.whenComplete((existed, failure) -> forget(lease));
    return revoked;
  }

  private CompletableFuture<Boolean> revoke(KeptLease lease, long untilNanos) {
    return renewals()
        .start(revokeOf(lease))
        .exceptionallyCompose(
            failure -> {
              if (!Refusals.isTemporary(failure) || untilNanos - platform.nanoTime() < 0) {
                Refusals.warnIfPermanent("release a lease", failure);
                return CompletableFuture.failedFuture(failure);
              }
              long pauseMillis = Refusals.pauseMillis(failure, PAUSE_MILLIS, platform);
              return CompletableFuture.supplyAsync(
                      () -> revoke(lease, untilNanos), task -> platform.after(pauseMillis, task))
                  .thenCompose(again -> again);
            });
  }

  private Request<Boolean> revokeOf(KeptLease lease) {
    return LeaseRequests.revoke(lease.id(), Call.Kind.REPEATABLE).of(clusterOf(lease));
  }

  /**
   * As {@link #revoke}, for a thread that waits for the result, at most for the client's timeout.
   * While the ordinary connection is fast, it goes first: there the release shares messages and
   * syncs with other calls, and its answer comes with the grant to the next waiter.
   */
  void revokeAndWait(KeptLease lease, CompletableFuture<Boolean> result) {
    long begunNanos = platform.nanoTime();
    result.whenComplete((existed, failure) -> forget(lease));
    if (!wasReleaseSlow && calls.isLightlyUsed()) {
      Waiting.quietly(
          ordinary.start(revokeOf(lease)).thenAccept(result::complete),
          Collections.min(List.of(ORDINARY_PATIENCE, calls.defaultTimeout())));
    }
    if (!result.isDone()) {
      revoke(lease)
          .whenComplete(
              (existed, failure) -> {
                if (failure == null) {
                  result.complete(existed);
                } else {
                  result.completeExceptionally(failure);
                }
              });
      Waiting.quietly(result, calls.defaultTimeout().minusNanos(platform.nanoTime() - begunNanos));
    }
    wasReleaseSlow = platform.nanoTime() - begunNanos >= ORDINARY_PATIENCE.toNanos();
  }

  /** Whether the caller may wait for the store: the threads that receive its answers may not. */
  boolean mayWait() {
    return calls.mayWait() && renewals().mayWait();
  }

  /** Whether the caller is a listener for which a close that has begun may be waiting. */
  boolean mayAwaitCaller() {
    return closed && IN_LISTENER.get() != null;
  }

  /** Tells all holders, lets them stop their work, and ends their leases. */
  @Override
  public void close() {
    List<KeptLease> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(live);
      if (renewals == null && open.isEmpty()) {
        isDisconnected = true;
        return;
      }
    }
    RevokeBatches shared = new RevokeBatches(renewals());
    batches = open.size() > 1 ? shared : null;
    List<CompletableFuture<?>> stopped = open.stream().map(KeptLeases::stop).toList();
    shared.start();
    if (renewals().mayWait()) {
      finish(open, stopped);
    } else { // A probe has closed the client, on the thread that must send the releases.
      platform.callBack(() -> finish(open, stopped));
    }
  }

  /** A slow listener keeps only its own lock. */
  private static CompletableFuture<?> stop(KeptLease lease) {
    return lease.tell(LossReason.CLIENT_CLOSED).whenComplete((done, failure) -> lease.release());
  }

  private void finish(List<KeptLease> open, List<CompletableFuture<?>> stopped) {
    Waiting.quietly(allOf(stopped), LISTENER_PATIENCE);
    open.forEach(KeptLease::release);
    List<CompletableFuture<Boolean>> commits =
        open.stream().map(KeptLease::commit).filter(Objects::nonNull).toList();
    if (calls.mayWait()) {
      Waiting.quietly(allOf(commits), callTimeout());
    }
    commits.forEach(late -> late.complete(false)); // Their leases are revoked now.
    List<KeptLease> left = open;
    for (int before = Integer.MAX_VALUE; !left.isEmpty() && left.size() < before; ) {
      before = left.size();
      Waiting.quietly(allOf(left.stream().map(KeptLease::release).toList()), RELEASE_PATIENCE);
      left = left.stream().filter(lease -> !lease.release().isDone()).toList();
    }
    renewals().close();
    reportLeft(
        open.stream()
            .filter(
                lease -> !lease.release().isDone() || lease.release().isCompletedExceptionally())
            .toList());
  }

  private static CompletableFuture<Void> allOf(List<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }

  private static void reportLeft(List<KeptLease> left) {
    if (!left.isEmpty()) {
      String names =
          left.stream()
              .limit(MOST_NAMED)
              .map(KeptLease::describe)
              .collect(Collectors.joining(", "));
      Callbacks.log().log(
          Level.WARNING,
          "the client has closed, but the store did not confirm the release of "
              + names
              + (left.size() > MOST_NAMED ? " and " + (left.size() - MOST_NAMED) + " more" : "")
              + "; each stays taken until its time to live has passed");
    }
  }
}
