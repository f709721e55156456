package dev.palisade.sim.world;

import java.util.List;
import java.util.TreeMap;

/**
 * The names of machines. After machines have moved, a name may lead to its old address, which
 * another machine has got. Each machine has a cache of its own, so some may not be misled. Not
 * thread-safe.
 */
public final class StaleNames {
  /**
   * @param caches decides which machines are misled
   */
  private record Stale(String leadsTo, long untilNanos, long caches) {}

  private final Scheduler scheduler;
  private final Trace trace;
  private final Rng rng;
  private final TreeMap<String, Stale> stale = new TreeMap<>();

  public StaleNames(Scheduler scheduler, Trace trace, Rng rng) {
    this.scheduler = scheduler;
    this.trace = trace;
    this.rng = rng;
  }

  /** Lets some of these names lead to another one's machine, at most until this time. */
  public void move(List<String> names, long untilNanos) {
    long now = scheduler.nowNanos();
    for (String name : names) {
      String other = rng.pick(names);
      if (now < untilNanos && !other.equals(name) && rng.chance(0.5)) {
        trace.note("the name " + name + " leads to " + other);
        stale.put(name, new Stale(other, rng.between(now, untilNanos), rng.next()));
      }
    }
  }

  /** Every name leads to its machine again. */
  public void mend() {
    stale.clear();
  }

  /** The machine to which a new connection of the caller leads. */
  public String resolve(String caller, String name) {
    return stale.get(name) instanceof Stale(var leadsTo, var untilNanos, var caches)
            && scheduler.nowNanos() < untilNanos
            && Rng.of(caches, caller).chance(0.8)
        ? leadsTo
        : name;
  }
}
