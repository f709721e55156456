package dev.palisade.harness.workload;

import dev.palisade.checker.history.OpType;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.generator.Context;
import dev.palisade.harness.generator.Generator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Workers that take a lease, wait for a lock, write while they hold it, and release it. A waiter
 * gives up at a random deadline, and repeats its call with the same lease. Some holders stay for
 * seconds, so that a node can return from a fault meanwhile; a few let their lease expire.
 *
 * <p>The call that acquires has the argument {@code [value deadlineMillis]}.
 *
 * @param number of the next operation
 */
record Contenders(
    EtcdLockWorkload workload, long seed, long number, Map<Integer, Contender> byWorker)
    implements Generator {
  private static final int WORKERS_OF_A_LOCK = 4;
  private static final long TTL_SECONDS = 5;
  private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LONGEST_HOLD_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long LONGEST_WAIT_MILLIS = 2_048;

  enum Stage {
    WITHOUT_LEASE,
    WAITING,
    ACQUIRED,
    HOLDING,
    /**
     * Its release may still arrive and delete a later key of the same lease, so it revokes that.
     */
    LEAVING
  }

  record Contender(Stage stage, long renewAtNanos, long releaseAtNanos) {
    static final Contender NEW = new Contender(Stage.WITHOUT_LEASE, 0, 0);

    Contender in(Stage next) {
      return new Contender(next, renewAtNanos, releaseAtNanos);
    }
  }

  @Override
  public Next next(Context context) {
    if (context.free().isEmpty()) {
      return new Next.Pending(Long.MAX_VALUE, this);
    }
    SplittableRandom rng = new SplittableRandom(seed);
    int worker = List.copyOf(context.free()).get(rng.nextInt(context.free().size()));
    int locks = Math.ceilDiv(context.workers().size(), WORKERS_OF_A_LOCK);
    long now = context.nanos();
    Contender contender = byWorker.getOrDefault(worker, Contender.NEW);
    Operation operation = operation(contender, "job-" + worker % locks, now, rng);
    if (operation.f().equals("grant") || operation.f().equals("renew")) {
      contender = new Contender(contender.stage(), now + RENEWAL_NANOS, contender.releaseAtNanos());
    } else if (contender.stage() == Stage.ACQUIRED) {
      long holdNanos = rng.nextInt(6) == 0 ? rng.nextLong(LONGEST_HOLD_NANOS) : 0;
      contender = new Contender(Stage.HOLDING, contender.renewAtNanos(), now + holdNanos);
    }
    return new Next.Invoke(
        worker,
        operation,
        new Contenders(workload, rng.nextLong(), number + 1, with(worker, contender)));
  }

  private Operation operation(Contender contender, String lock, long now, RandomGenerator rng) {
    if (rng.nextInt(5) == 0) {
      return new Operation(workload.reads().get(rng.nextInt(workload.reads().size())), lock, null);
    }
    Operation grant = new Operation("grant", null, TTL_SECONDS);
    Operation renew = new Operation("renew", null, null);
    Operation revoke = new Operation("revoke", null, null);
    Operation write = new Operation(workload.write(), lock, number);
    boolean isRenewalDue = now >= contender.renewAtNanos();
    return switch (contender.stage()) {
      case WITHOUT_LEASE -> grant;
      case WAITING ->
          isRenewalDue
              ? renew
              : new Operation(workload.acquire(), lock, List.of(number, deadlineMillis(rng)));
      case ACQUIRED -> write;
      case HOLDING -> {
        if (now < contender.releaseAtNanos()) {
          yield isRenewalDue ? renew : write;
        }
        yield switch (rng.nextInt(60)) {
          case 0 -> grant; // As after a crash: the old lease expires.
          case 1, 2, 3, 4, 5 -> revoke;
          default -> new Operation(workload.release(), lock, null);
        };
      }
      case LEAVING -> revoke;
    };
  }

  /** Short deadlines end a call while it joins the queue, and long ones while it waits. */
  private static long deadlineMillis(RandomGenerator rng) {
    return rng.nextInt(3) == 0 ? LONGEST_WAIT_MILLIS : LONGEST_WAIT_MILLIS >> rng.nextInt(1, 10);
  }

  @Override
  public Generator update(Event event) {
    Contender contender = byWorker.get(event.worker());
    if (contender == null || event.type() == OpType.INVOKE) {
      return this;
    }
    boolean isOk = event.type() == OpType.OK;
    Stage stage =
        switch (event.operation().f()) {
          case "grant" -> isOk ? Stage.WAITING : Stage.WITHOUT_LEASE;
          case "renew" -> event.type() == OpType.FAIL ? Stage.WITHOUT_LEASE : contender.stage();
          case "revoke" -> event.type() == OpType.INFO ? Stage.LEAVING : Stage.WITHOUT_LEASE;
          case "lock", "campaign" -> isOk ? Stage.ACQUIRED : Stage.WAITING;
          case "unlock", "resign" -> isOk ? Stage.WAITING : Stage.LEAVING;
          default -> contender.stage();
        };
    return new Contenders(workload, seed, number, with(event.worker(), contender.in(stage)));
  }

  private Map<Integer, Contender> with(int worker, Contender contender) {
    Map<Integer, Contender> changed = new HashMap<>(byWorker);
    changed.put(worker, contender);
    return changed;
  }
}
