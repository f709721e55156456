package dev.palisade.cli.leases;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.rig.Retries;
import dev.palisade.cli.rig.SteadyLoad;
import dev.palisade.client.Bytes;
import dev.palisade.client.Lease;
import dev.palisade.client.LeaseList;
import dev.palisade.client.OverloadedException;
import dev.palisade.client.PalisadeClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** The loads of {@link LeaseBenchCommand}, with one client. Not thread-safe. */
final class LeaseLoad {
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final Duration USUAL = Duration.ofSeconds(10);
  private static final int GRANTS_AT_ONCE = 500;
  private static final int MEASURED_GRANTS = 2_000;
  private static final int WARM_UP_GRANTS = 5_000;
  private static final Retries UNTIL_ADMITTED =
      new Retries(OverloadedException.class, Duration.ofMillis(100), Integer.MAX_VALUE);
  private static final int PUTS_PER_SECOND = 200;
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

  /** Lets the JVMs compile hand-overs, puts and expiries. Leaves no lease. */
  void warmUp(int waiters, int seconds) throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    try (var _ = new TimedPuts()) {
      while (endNanos - System.nanoTime() > 0) {
        grantUntil(WARM_UP_GRANTS, System.nanoTime() + TimeUnit.SECONDS.toNanos(1));
        handOvers(waiters);
      }
      awaitNoLeases();
    }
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
  Share renewals(int count, int seconds, ProcessHandle leader) {
    double idle = coreShare(leader, seconds);
    List<CompletableFuture<Lease>> granted = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      granted.add(UNTIL_ADMITTED.call(() -> client.leases().grantAsync(USUAL)));
      if (i % GRANTS_AT_ONCE == 0) {
        granted.getLast().join();
      }
    }
    List<Lease> leases = granted.stream().map(CompletableFuture::join).toList();
    double busy = coreShare(leader, seconds);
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
    TimedPuts before = new TimedPuts();
    try (before) {
      TimeUnit.SECONDS.sleep(seconds);
    }

    long start = System.nanoTime();
    grantUntil(MEASURED_GRANTS, start + LONG.toNanos());
    long each = (System.nanoTime() - start) / MEASURED_GRANTS;
    client.leases().list().stream()
        .map(lease -> UNTIL_ADMITTED.call(() -> client.leases().revokeAsync(lease.lease())))
        .toList()
        .forEach(CompletableFuture::join);
    long end = System.nanoTime() + 2 * each * count + TimeUnit.SECONDS.toNanos(5);
    long last = grantUntil(count, end);
    if (end - System.nanoTime() < 0) {
      throw new CommandFailed(
          ExitCode.ERROR, "the machine is too busy: the first leases ended too early");
    }
    LockSupport.parkNanos(end - System.nanoTime());
    try (TimedPuts meanwhile = new TimedPuts()) {
      while (client.leases().state(last).isPresent()) { // Cheaper than a list.
        LockSupport.parkNanos(LOOK_EVERY_NANOS);
      }
      awaitNoLeases();
      return new Ending(System.nanoTime() - end, before.latencies, meanwhile.latencies);
    }
  }

  /** Returns the id of the last lease. */
  private long grantUntil(int count, long endNanos) throws InterruptedException {
    Semaphore room = new Semaphore(GRANTS_AT_ONCE);
    List<CompletableFuture<Long>> granted = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      room.acquire();
      granted.add(
          UNTIL_ADMITTED
              .call(() -> client.leases().grantUnrenewedAsync(timeUntil(endNanos)))
              .whenComplete((_, _) -> room.release()));
    }
    return granted.stream().mapToLong(CompletableFuture::join).max().orElseThrow();
  }

  private static Duration timeUntil(long endNanos) {
    return Duration.ofNanos(Math.max(1_000_000, endNanos - System.nanoTime()));
  }

  /** Puts in the background; closing waits for their answers. */
  private final class TimedPuts implements AutoCloseable {
    private final Histogram latencies = new ConcurrentHistogram(LONG.toNanos(), 3);
    private final List<CompletableFuture<?>> all = new ArrayList<>();
    private final SteadyLoad load = SteadyLoad.start(PUTS_PER_SECOND, _ -> put());

    private void put() {
      long start = System.nanoTime();
      all.add(
          UNTIL_ADMITTED
              .call(() -> client.putAsync(KEY, KEY))
              .thenRun(() -> latencies.recordValue(System.nanoTime() - start)));
    }

    @Override
    public void close() {
      load.close();
      all.forEach(CompletableFuture::join);
    }
  }
}
