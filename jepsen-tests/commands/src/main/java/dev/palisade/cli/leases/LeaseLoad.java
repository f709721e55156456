package dev.palisade.cli.leases;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.client.Bytes;
import dev.palisade.client.Lease;
import dev.palisade.client.LeaseList;
import dev.palisade.client.OverloadedException;
import dev.palisade.client.PalisadeClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** The loads of {@link LeaseBenchCommand}, with one client. Not thread-safe. */
final class LeaseLoad {
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final Duration USUAL = Duration.ofSeconds(10);
  private static final int GRANTS_AT_ONCE = 500;
  private static final int MEASURED_GRANTS = 2_000;
  private static final int WARM_UP_GRANTS = 5_000;
  private static final long RETRY_MILLIS = 100;
  private static final long PUT_EVERY_NANOS = 5_000_000;
  private static final long LOOK_EVERY_NANOS = 20_000_000;

  private static final Bytes KEY = Bytes.of("bench/leases");

  private final PalisadeClient client;
  private final LongSupplier calls;

  /**
   * @param calls how many calls the client has made
   */
  LeaseLoad(PalisadeClient client, LongSupplier calls) {
    this.client = client;
    this.calls = calls;
  }

  private static Histogram histogram() {
    return new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(10), 3);
  }

  /** Lets the JVMs compile hand-overs, puts and expiries. Leaves no lease. */
  void warmUp(int waiters, int seconds) throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<Void> puts = CompletableFuture.runAsync(() -> put(histogram(), isOver));
    while (endNanos - System.nanoTime() > 0) {
      grantUntil(WARM_UP_GRANTS, System.nanoTime() + TimeUnit.SECONDS.toNanos(1));
      handOvers(waiters);
    }
    awaitNoLeases();
    isOver.set(true);
    puts.join();
  }

  /** Looks seldom while many are left, because long lists slow the leader down. */
  private void awaitNoLeases() {
    for (LeaseList left = client.leases().page(0);
        !left.leases().isEmpty();
        left = client.leases().page(0)) {
      LockSupport.parkNanos(left.more() ? 10 * LOOK_EVERY_NANOS : LOOK_EVERY_NANOS);
    }
  }

  /** Measures the time from each release of a lock until the next client in the queue has it. */
  LockRelay.Result handOvers(int waiters) {
    return new LockRelay(client, calls).run(waiters);
  }

  /**
   * The share of a core that the leader's process used.
   *
   * @param idle before there were leases
   * @param busy while a client renewed them
   */
  record Share(double idle, double busy) {}

  /** Measures the leader's load while this client renews leases. */
  Share renewals(int count, int seconds, LocalCluster cluster, int leader) {
    ProcessHandle process =
        cluster.file().nodes().stream()
            .filter(node -> node.number() == leader)
            .flatMap(node -> node.process().stream())
            .flatMap(identity -> ProcessHandle.of(identity.pid()).stream())
            .findFirst()
            .orElseThrow();
    double idle = coreShare(process, seconds);
    List<CompletableFuture<Lease>> granted = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      granted.add(untilAdmitted(() -> client.leases().grantAsync(USUAL)));
      if (i % GRANTS_AT_ONCE == 0) {
        granted.getLast().join();
      }
    }
    List<Lease> leases = granted.stream().map(CompletableFuture::join).toList();
    double busy = coreShare(process, seconds);
    long lost = leases.stream().filter(lease -> !lease.isHeld()).count();
    leases.stream().map(Lease::closeAsync).toList().forEach(CompletableFuture::join);
    if (lost > 0) {
      throw new CommandFailed(ExitCode.ERROR, lost + " of " + count + " leases were lost");
    }
    return new Share(idle, busy);
  }

  private static double coreShare(ProcessHandle process, int seconds) {
    long start = System.nanoTime();
    Duration before = process.info().totalCpuDuration().orElse(Duration.ZERO);
    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(seconds));
    Duration after = process.info().totalCpuDuration().orElse(Duration.ZERO);
    return (double) after.minus(before).toNanos() / (System.nanoTime() - start);
  }

  /**
   * Leases that end at the same moment.
   *
   * @param goneNanos from that moment until the last of them was gone
   * @param before latencies of puts on an otherwise idle cluster
   * @param meanwhile latencies of puts while the leases ended
   */
  record Ending(long goneNanos, Histogram before, Histogram meanwhile) {}

  /** Grants leases that all end at one moment, and waits for it while it puts. */
  Ending ending(int count, int seconds) throws InterruptedException {
    AtomicBoolean isOver = new AtomicBoolean();
    Histogram before = histogram();
    CompletableFuture<Void> puts = CompletableFuture.runAsync(() -> put(before, isOver));
    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(seconds));
    isOver.set(true);
    puts.join();

    long start = System.nanoTime();
    grantUntil(MEASURED_GRANTS, start + LONG.toNanos());
    long each = (System.nanoTime() - start) / MEASURED_GRANTS;
    client.leases().list().stream()
        .map(lease -> untilAdmitted(() -> client.leases().revokeAsync(lease.lease())))
        .toList()
        .forEach(CompletableFuture::join);
    long end = System.nanoTime() + 2 * each * count + TimeUnit.SECONDS.toNanos(5);
    long last = grantUntil(count, end);
    if (end - System.nanoTime() < 0) {
      throw new CommandFailed(
          ExitCode.ERROR, "the machine is too busy: the first leases ended too early");
    }
    LockSupport.parkNanos(end - System.nanoTime());
    isOver.set(false);
    Histogram meanwhile = histogram();
    puts = CompletableFuture.runAsync(() -> put(meanwhile, isOver));
    while (client.leases().state(last).isPresent()) { // Cheaper than a list.
      LockSupport.parkNanos(LOOK_EVERY_NANOS);
    }
    awaitNoLeases();
    long gone = System.nanoTime() - end;
    isOver.set(true);
    puts.join();
    return new Ending(gone, before, meanwhile);
  }

  /** Returns the id of the last lease. */
  private long grantUntil(int count, long endNanos) throws InterruptedException {
    Semaphore room = new Semaphore(GRANTS_AT_ONCE);
    List<CompletableFuture<Long>> granted = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      room.acquire();
      granted.add(
          untilAdmitted(() -> client.leases().grantUnrenewedAsync(timeUntil(endNanos)))
              .whenComplete((_, _) -> room.release()));
    }
    return granted.stream().mapToLong(CompletableFuture::join).max().orElseThrow();
  }

  private static Duration timeUntil(long endNanos) {
    return Duration.ofNanos(Math.max(1_000_000, endNanos - System.nanoTime()));
  }

  /** A leader refuses a part of a burst, especially before its JVM has compiled the code. */
  private static <T> CompletableFuture<T> untilAdmitted(Supplier<CompletableFuture<T>> call) {
    // Not on the common pool: on two cores, the puts take its only thread.
    Executor later =
        CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);
    return call.get()
        .exceptionallyComposeAsync(
            failure ->
                failure instanceof OverloadedException
                        || failure.getCause() instanceof OverloadedException
                    ? untilAdmitted(call)
                    : CompletableFuture.failedFuture(failure),
            later);
  }

  private void put(Histogram latencies, AtomicBoolean isOver) {
    List<CompletableFuture<?>> all = new ArrayList<>();
    while (!isOver.get()) {
      long start = System.nanoTime();
      all.add(
          untilAdmitted(() -> client.putAsync(KEY, KEY))
              .thenRun(() -> latencies.recordValue(System.nanoTime() - start)));
      LockSupport.parkNanos(PUT_EVERY_NANOS);
    }
    all.forEach(CompletableFuture::join);
  }
}
