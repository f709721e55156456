package dev.palisade.sim.life;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.proto.kv.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The faulty programs of one principal. Each takes one thing until it is refused, and keeps it:
 * sessions for a day, answers, leases or locks. Their calls may fail. Not thread-safe.
 */
final class Hog {
  static final String PRINCIPAL = "hog";

  private final Life life;
  private final List<ClientProcess> processes = new ArrayList<>();
  private final List<Long> leases = new ArrayList<>();

  /** Begins to take some of these things. */
  Hog(Life life) {
    this.life = life;
    Bounds bounds = life.world().bounds();
    if (life.rng().chance(0.5)) {
      repeat(start(Acknowledging.PROMPTLY), Requests::openSessionForADay, bounds.sessions() + 4);
    }
    if (life.rng().chance(0.5)) {
      Supplier<Operation> small = () -> Requests.take(life.newName(Work.KEYS));
      repeat(start(Acknowledging.NEVER), small, bounds.answers() + 4);
    }
    if (life.rng().chance(0.7)) {
      takeLease(start(Acknowledging.PROMPTLY));
      renew(start(Acknowledging.PROMPTLY));
    }
  }

  /** Its processes are killed. */
  void vanish() {
    processes.forEach(ClientProcess::vanish);
  }

  private ClientProcess start(Acknowledging habit) {
    ClientProcess process = new ClientProcess(life, PRINCIPAL, habit);
    processes.add(process);
    return process;
  }

  private void repeat(ClientProcess process, Supplier<Operation> request, int times) {
    if (times > 0) {
      process.call(request.get(), _ -> repeat(process, request, times - 1));
    }
  }

  private void takeLease(ClientProcess process) {
    process.call(
        Requests.grantLease(),
        ending -> {
          if (ending.kind() == Ending.Kind.ANSWERED) {
            long lease = ending.result().getGrantLease().getLease();
            leases.add(lease);
            if (leases.size() == 1) {
              takeLocks(lease);
            }
            takeLease(process);
          }
        });
  }

  private void takeLocks(long lease) {
    repeat(
        start(Acknowledging.PROMPTLY),
        () -> Requests.acquire(life.newName("lock/"), lease, life.newName("holder/")),
        life.world().bounds().fences());
  }

  private void renew(ClientProcess process) {
    process.schedule(
        () -> process.call(Requests.renew(leases), _ -> renew(process)),
        Requests.LEASE_MILLIS * Life.MILLI / 4);
  }
}
