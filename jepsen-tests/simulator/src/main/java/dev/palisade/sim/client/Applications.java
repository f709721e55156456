package dev.palisade.sim.client;

import dev.palisade.client.FenceToken;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Applications that compete for the same locks and the same election, through the public interface
 * of the Java client. Not thread-safe.
 */
public final class Applications {
  private static final int PROCESSES = 3;
  private static final int WORKERS_EACH = 2;

  /** Under one seed in so many, each process also competes for an etcd lock. */
  private static final int ETCD_LOCK_EVERY = 4;

  /** Lets simulated time pass. */
  public interface Waiter {
    /** Returns once the condition holds; reports a violation of the oracle if it does not soon. */
    void until(Oracle oracle, String what, BooleanSupplier condition);
  }

  private final List<SimApplication> processes = new ArrayList<>();
  private final List<SimWorker> workers = new ArrayList<>();
  private final List<SimCandidate> candidates = new ArrayList<>();
  private final List<SimObserver> observers = new ArrayList<>();

  /** Starts them. */
  public Applications(World world, OutcomeCounts counts) {
    for (int number = 1; number <= PROCESSES; number++) {
      SimApplication process = new SimApplication(world, number, counts);
      processes.add(process);
      candidates.add(new SimCandidate(process));
      observers.add(new SimObserver(process));
      for (int i = 0; i < WORKERS_EACH; i++) {
        workers.add(new SimWorker(process, false));
      }
      if (world.seed() % ETCD_LOCK_EVERY == 0) {
        workers.add(new SimWorker(process, true));
      }
    }
  }

  /**
   * Ends their work in a healthy cluster. Each candidate must lead once the others before it have
   * left. The clients stay open, so they continue to renew whatever they have leaked.
   */
  public void finish(Waiter waiter) {
    processes.forEach(SimApplication::stop);
    waiter.until(
        Oracle.PROGRESS, "workers finish", () -> workers.stream().allMatch(SimWorker::isIdle));
    while (!candidates.isEmpty()) {
      waiter.until(Oracle.PROGRESS, "a candidate leads", () -> leader().isPresent());
      waiter.until(
          Oracle.OBSERVERS,
          "all observers know the leader",
          () -> leader().filter(leader -> allSee(leader.token())).isPresent());
      SimCandidate leader = leader().orElseThrow();
      leader.leave();
      candidates.remove(leader);
    }
    waiter.until(
        Oracle.OBSERVERS, "all observers know that nobody leads", () -> allSee(Optional.empty()));
  }

  private Optional<SimCandidate> leader() {
    return candidates.stream().filter(each -> each.token().isPresent()).findFirst();
  }

  private boolean allSee(Optional<FenceToken> token) {
    return observers.stream().allMatch(observer -> observer.seen().equals(token));
  }
}
