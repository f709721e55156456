package dev.palisade.sim.life;

import dev.palisade.sim.world.Rng;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The well-behaved clients. Residents stay, and idle between their jobs. Visitors do one job and
 * close, or vanish in the middle of it or after it. Half of each acknowledge their answers as a
 * simple client does. Not thread-safe.
 */
public final class Users {
  private static final int RESIDENTS = 14;
  private static final long MEAN_IDLE_NANOS = 4 * Life.SECOND;
  private static final long MEAN_ARRIVAL_NANOS = 250 * Life.MILLI;

  /** So many jobs at once fit into every limit, even beside a {@link Hog}. */
  private static final int MOST_AT_WORK = 4;

  private final Life life;
  private final Rng rng;
  private final Work work;
  private final List<ClientProcess> residents = new ArrayList<>();
  private int atWork;

  /** They begin at once. */
  public Users(Life life) {
    this.life = life;
    rng = life.rng();
    work = new Work(life);
    for (int i = 0; i < RESIDENTS; i++) {
      moveIn();
    }
    life.sometime(MEAN_ARRIVAL_NANOS, this::visit);
  }

  public boolean areIdle() {
    return atWork == 0;
  }

  /** Each resident in turn ends with a burst, whose answers half of them never acknowledge. */
  public void lastBursts() {
    atWork++;
    lastBurst(residents.iterator());
  }

  private void lastBurst(Iterator<ClientProcess> rest) {
    if (rest.hasNext()) {
      work.burst(new Job(life, rest.next(), _ -> lastBurst(rest)));
    } else {
      atWork--;
    }
  }

  /** The residents close their clients, or vanish. */
  public void leave() {
    residents.forEach(this::go);
  }

  private void moveIn() {
    ClientProcess client = newClient();
    residents.add(client);
    idle(client);
  }

  private void idle(ClientProcess resident) {
    life.sometime(MEAN_IDLE_NANOS, () -> wake(resident));
  }

  private void wake(ClientProcess resident) {
    if (atWork >= MOST_AT_WORK) {
      idle(resident);
      return;
    }
    atWork++;
    work.begin(
        new Job(
            life,
            resident,
            _ -> {
              atWork--;
              idle(resident);
            }));
  }

  private void visit() {
    life.sometime(MEAN_ARRIVAL_NANOS, this::visit);
    if (atWork >= MOST_AT_WORK) {
      return;
    }
    atWork++;
    ClientProcess visitor = newClient();
    Job job =
        new Job(
            life,
            visitor,
            _ -> {
              atWork--;
              go(visitor);
            });
    work.begin(job);
    if (rng.chance(0.2)) {
      job.after(
          rng.around(20 * Life.MILLI),
          () -> {
            visitor.vanish();
            job.end();
          });
    }
  }

  private ClientProcess newClient() {
    Acknowledging habit = rng.chance(0.5) ? Acknowledging.PROMPTLY : Acknowledging.WITH_MUTATIONS;
    return new ClientProcess(life, rng.pick(Operator.TENANTS), habit);
  }

  private void go(ClientProcess client) {
    if (rng.chance(0.3)) {
      client.close();
    } else {
      client.vanish();
    }
  }
}
