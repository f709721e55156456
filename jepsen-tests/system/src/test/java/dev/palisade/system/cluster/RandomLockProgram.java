package dev.palisade.system.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FencedLock;
import dev.palisade.client.KeyRange;
import dev.palisade.client.Lease;
import dev.palisade.client.LockHandle;
import dev.palisade.client.LossReason;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A careless program that uses the locks of one client from several threads. The seed chooses the
 * steps of each thread; the machine chooses how they interleave. It checks two rules: the client
 * renews only what the program holds or waits for, and a holder hears of its loss exactly once.
 */
final class RandomLockProgram {
  private static final int THREADS = 4;
  private static final int STEPS = 16;
  private static final int CROWD = 100;
  private static final long PATIENCE_SECONDS = 40;
  private static final Duration TTL = Duration.ofSeconds(3);
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
  private static final AcquireOptions PLAIN = AcquireOptions.ttl(TTL);
  private static final List<AcquireOptions> KINDS =
      List.of(PLAIN, PLAIN.shared(), PLAIN.permits(1, 2), PLAIN.etcd());

  private final PalisadeClient client;
  private final PalisadeClient operator;
  private final long seed;
  private final List<String> names;
  private final Set<String> faults = new ConcurrentSkipListSet<>();
  private final Queue<Listener> listeners = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<String> unblocked = new CompletableFuture<>();

  /** Counts its calls, and then returns, throws or blocks. */
  private final class Listener implements Consumer<LossReason> {
    private static final String ON_PURPOSE = "a listener that throws on purpose";

    private final AtomicInteger calls = new AtomicInteger();
    private final int manner;

    Listener(int manner) {
      this.manner = manner;
      listeners.add(this);
    }

    @Override
    public void accept(LossReason reason) {
      calls.incrementAndGet();
      if (manner == 1) {
        Thread.currentThread().setUncaughtExceptionHandler(Listener::reportUnlessOnPurpose);
        throw new IllegalStateException(ON_PURPOSE);
      }
      if (manner == 2) {
        unblocked.join();
      }
    }

    /** The JVM's handler would fail whichever other test is awaiting something. */
    private static void reportUnlessOnPurpose(Thread thread, Throwable thrown) {
      if (!ON_PURPOSE.equals(thrown.getMessage())) {
        thread.getThreadGroup().uncaughtException(thread, thrown);
      }
    }

    boolean wasCalled() {
      return calls.get() > 0;
    }
  }

  /**
   * @param client the program closes it
   * @param operator takes locks away, and looks at the store
   */
  RandomLockProgram(PalisadeClient client, PalisadeClient operator, long seed) {
    this.client = client;
    this.operator = operator;
    this.seed = seed;
    names = List.of(nameOf("a"), nameOf("b"), nameOf("c"));
  }

  /** Returns what the client did wrong. */
  Set<String> run() throws InterruptedException {
    SplittableRandom random = new SplittableRandom(seed);
    try {
      loseACrowd();
      join(start(random, this::work));
      require("the client renews a lock for nobody", () -> names.stream().allMatch(this::isFree));
      closeWhileThreadsLock(random);
      if (listeners.stream().anyMatch(each -> each.calls.get() > 1)) {
        faults.add("a holder hears of its loss twice");
      }
      return new TreeSet<>(faults);
    } finally {
      unblocked.complete("");
      client.close();
    }
  }

  private String nameOf(String lock) {
    return "random-" + seed + "-" + lock;
  }

  private interface Step {
    void take(SplittableRandom random) throws Exception;
  }

  private List<Thread> start(SplittableRandom random, Step step) {
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      SplittableRandom own = random.split();
      threads.add(Thread.ofPlatform().daemon().start(() -> attempt(step, own)));
    }
    return threads;
  }

  private void join(List<Thread> threads) throws InterruptedException {
    for (Thread thread : threads) {
      if (!thread.join(Duration.ofSeconds(5 * PATIENCE_SECONDS))) {
        faults.add("a thread never ends");
      }
    }
  }

  /** On a busy machine, any call may fail in one of the ways that the client documents. */
  private void attempt(Step step, SplittableRandom random) {
    try {
      step.take(random);
    } catch (Exception thrown) {
      boolean isWrapped =
          thrown instanceof CompletionException || thrown instanceof ExecutionException;
      Throwable cause = isWrapped ? thrown.getCause() : thrown;
      if (!(cause instanceof PalisadeException
          || cause instanceof CancellationException
          || cause instanceof TimeoutException)) {
        faults.add("a call throws " + cause);
      }
    }
  }

  private void work(SplittableRandom random) {
    for (int i = 0; i < STEPS; i++) {
      attempt(random.nextInt(4) == 0 ? this::useThreadsLock : this::useHandle, random.split());
    }
  }

  /** Their listeners block for the rest of the run. */
  private void loseACrowd() {
    List<Listener> crowd = new ArrayList<>();
    List<CompletableFuture<Lease>> granted =
        IntStream.range(0, CROWD).mapToObj(_ -> client.leases().grantAsync(TTL)).toList();
    List<CompletableFuture<Boolean>> revoked = new ArrayList<>();
    for (CompletableFuture<Lease> each : granted) {
      crowd.add(new Listener(2));
      revoked.add(operator.leases().revokeAsync(each.join().onLost(crowd.getLast()).id()));
    }
    revoked.forEach(CompletableFuture::join);
    require("blocked listeners hide a loss", () -> crowd.stream().allMatch(Listener::wasCalled));
    if (!faults.isEmpty()) {
      unblocked.complete(""); // Or every later check would fail for this reason.
    }
  }

  private static <T> T any(List<T> choices, SplittableRandom random) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void useHandle(SplittableRandom random) {
    Duration wait = any(List.of(Duration.ZERO, Duration.ofMillis(50), FOREVER), random);
    LockHandle held = acquire(any(names, random), any(KINDS, random).wait(wait), random);
    if (held == null) {
      return;
    }
    try (held) {
      Listener listener = new Listener(random.nextInt(3));
      held.onLost(listener);
      if (random.nextInt(6) == 0) {
        operator.leases().revoke(held.lease());
        require("a holder does not hear that its lease has ended", listener::wasCalled);
        require("a lost lock counts as held", () -> !held.isHeld());
      }
    }
  }

  private @Nullable LockHandle acquire(
      String name, AcquireOptions options, SplittableRandom random) {
    long millis = random.nextInt(30);
    int ending = random.nextInt(5);
    if (ending == 0) {
      Thread.currentThread().interrupt();
      try {
        return client.locks().acquire(name, options);
      } finally {
        boolean unused = Thread.interrupted();
      }
    }
    CompletableFuture<@Nullable LockHandle> attempt = client.locks().acquireAsync(name, options);
    switch (ending) {
      case 1 -> attempt.completeOnTimeout(null, millis, MILLISECONDS);
      case 2 -> attempt.orTimeout(millis, MILLISECONDS);
      case 3 ->
          CompletableFuture.delayedExecutor(millis, MILLISECONDS)
              .execute(() -> attempt.cancel(false));
      default -> attempt.orTimeout(2, SECONDS);
    }
    return attempt.join();
  }

  /** Each use has a name of its own, so that the lock must be free. */
  private void useThreadsLock(SplittableRandom random) throws Exception {
    String name = nameOf(Long.toHexString(random.nextLong()));
    int use = random.nextInt(4);
    AcquireOptions options = use == 0 ? PLAIN.shared() : PLAIN;
    FencedLock lock = client.locks().get(name, options);
    if (!lock.tryLock(use == 1 ? FOREVER : Duration.ofSeconds(PATIENCE_SECONDS), TTL)) {
      faults.add("a free lock is refused");
      return;
    }
    try {
      if (use == 0) {
        requireAnotherThreadGets(lock, "readers take turns");
      } else if (use == 2) {
        requireGets(client.locks().get(name, options), "a thread waits for its own lock");
      } else if (use == 3) {
        operator.locks().queue(name).places().forEach(at -> operator.leases().revoke(at.lease()));
        require("a lost lock counts as held", () -> !lock.isHeldByCurrentThread());
        requireAnotherThreadGets(lock, "a lost lock keeps other threads out");
      }
    } finally {
      if (lock.isHeldByCurrentThread()) {
        lock.unlock();
      }
    }
  }

  private void requireAnotherThreadGets(FencedLock lock, String fault) throws Exception {
    FutureTask<Boolean> other = new FutureTask<>(() -> requireGets(lock, fault));
    Thread.ofPlatform().daemon().start(other);
    other.get();
  }

  private boolean requireGets(FencedLock lock, String fault) throws InterruptedException {
    if (faults.contains(fault) || !lock.tryLock(PATIENCE_SECONDS, SECONDS)) {
      faults.add(fault);
      return false;
    }
    lock.unlock();
    return true;
  }

  private void closeWhileThreadsLock(SplittableRandom random) throws InterruptedException {
    Queue<Listener> holders = new ConcurrentLinkedQueue<>();
    CountDownLatch busy = new CountDownLatch(5 + random.nextInt(20));
    CompletableFuture<String> closed = new CompletableFuture<>();
    Step lockOne =
        own -> {
          String name = nameOf(Long.toHexString(own.nextLong()));
          LockHandle held = client.locks().acquire(name, any(KINDS, own));
          Listener listener = new Listener(own.nextInt(2));
          holders.add(listener);
          held.onLost(listener);
          busy.countDown();
        };
    List<Thread> threads =
        start(
            random,
            own -> {
              while (!closed.isDone()) {
                attempt(lockOne, own);
              }
            });
    if (!busy.await(PATIENCE_SECONDS, SECONDS)) {
      faults.add("a free lock is refused");
    }
    client.close();
    closed.complete("");
    join(threads);
    require(
        "a holder does not hear that its client has closed",
        () -> holders.stream().allMatch(Listener::wasCalled));
  }

  private boolean isFree(String name) {
    return operator.locks().queue(name).places().isEmpty()
        && operator.range(KeyRange.prefix(name + "/")).kvs().isEmpty();
  }

  private void require(String fault, Callable<Boolean> condition) {
    try {
      if (!faults.contains(fault)) {
        Awaitility.await()
            .dontCatchUncaughtExceptions()
            .pollInSameThread()
            .atMost(PATIENCE_SECONDS, SECONDS)
            .until(condition);
      }
    } catch (ConditionTimeoutException never) {
      faults.add(fault);
    }
  }
}
