package dev.palisade.sim.fault;

import dev.palisade.sim.fault.Fault.Family;
import dev.palisade.sim.fault.Fault.Kind;
import dev.palisade.sim.world.Hints;
import dev.palisade.sim.world.Network.Weather;
import dev.palisade.sim.world.Rng;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The faults of one run in their order, and how badly the network behaves. The seed alone decides
 * it, and it stays valid if a fault is removed. Each plan uses a random subset of the kinds of
 * faults (swarm testing, Groce et al. 2012), so kinds that would hide each other's effects often
 * occur alone.
 *
 * @param faults ordered by time
 * @param weather the network's behaviour while faults are injected
 * @param chaosNanos how long faults are injected
 * @param drill the drill after the faults have ended
 */
public record Plan(List<Fault> faults, Weather weather, long chaosNanos, Drill drill) {
  private static final long SECOND = 1_000_000_000L;
  private static final double GROWN_CHANCE = 0.06;
  private static final double HINTS_CHANCE = 0.2;
  private static final double SUSPENSION_CHANCE = 0.05;
  private static final double LESSOR_CHANCE = 0.25;
  private static final double DAMAGE_CHANCE = 0.3;

  /** Long runs have as many faults as short ones. */
  private static final long ENDURANCE_FACTOR = 200;

  /** The plan of a seed. */
  public static Plan of(long seed, Profile profile) {
    return ofBase(seed, profile.baseOf(seed));
  }

  private static Plan ofBase(long seed, Profile profile) {
    Rng rng = Rng.of(seed, "plan " + profile);
    if (profile == Profile.ORDINARY_LIFE) {
      return ordinary(rng);
    }
    if (profile == Profile.LASTING) {
      return beforeFreeze(rng);
    }
    if (profile == Profile.MEMORY) {
      return afterSetUp(rng, harmless(rng), rng.between(15 * SECOND, 25 * SECOND));
    }
    if (profile.hasEtcdClients() || profile == Profile.VIEWS) {
      return forEtcdClients(rng);
    }
    List<Kind> kinds = kinds(rng, profile.families());
    long factor =
        profile == Profile.ENDURANCE
            ? ENDURANCE_FACTOR
            : profile == Profile.LOST_DISKS || profile == Profile.ROLLBACK ? 3 : 1;
    // A new leader does not hand over for a minute.
    long chaos =
        profile == Profile.GRAY
            ? rng.between(80 * SECOND, 200 * SECOND)
            : factor * rng.between(8 * SECOND, 30 * SECOND);
    List<Fault> faults = new ArrayList<>();
    if (!kinds.isEmpty()) {
      long meanGap = factor * rng.pick(List.of(SECOND / 4, SECOND, 2 * SECOND, 4 * SECOND));
      long meanDuration = rng.pick(List.of(SECOND / 5, SECOND, 3 * SECOND));
      if (growsFromOne(seed, profile)) {
        grow(faults, Rng.of(seed, "growth"));
        if (profile.families().contains(Family.DISK) && Rng.of(seed, "founder").chance(0.5)) {
          // The founder may lose the entries that say that it is no longer alone.
          faults.add(new Fault(faults.size() + 1, 3 * SECOND, Kind.ROT, SECOND, 0, 0));
        }
      }
      if (profile == Profile.SPARES) {
        faults.add(new Fault(1, SECOND, Kind.ADD_LEARNER, SECOND, 0, 0));
        faults.add(new Fault(2, 2 * SECOND, Kind.ADD_LEARNER, SECOND, 0, 0));
      }
      long at = SECOND / 2 + rng.around(meanGap);
      while (at < chaos) {
        faults.add(
            new Fault(
                faults.size() + 1,
                at,
                rng.pick(kinds),
                10_000_000 + rng.around(meanDuration),
                rng.below(1 << 20),
                rng.next() >>> 1));
        at += rng.around(meanGap);
      }
    }
    boolean stormy = profile.families().contains(Family.NETWORK) && rng.chance(0.5);
    Drill drill =
        switch (profile) {
          case CALM, SPARES, STARVED, ZONES, ARCHIVE, INSTALLER, LOST_DISKS, OLD_COPIES ->
              Drill.NONE;
          case GRAY -> Drill.PAUSED_OBSERVER;
          default -> drill(seed, rng);
        };
    boolean isOfLeases = profile == Profile.LEASES;
    if (isOfLeases && Rng.of(seed, "drill of a lessor").chance(LESSOR_CHANCE)) {
      drill = Drill.SUSPENDED_LESSOR;
    }
    if (profile == Profile.DISK && Rng.of(seed, "drill of damage").chance(DAMAGE_CHANCE)) {
      drill = Drill.DAMAGED_LEADER;
    }
    return new Plan(faults, stormy ? storm(rng) : Weather.CALM, chaos, drill);
  }

  /** Few faults, of the kinds that every cluster meets; each begins at its time and soon ends. */
  private static Plan ordinary(Rng rng) {
    List<Kind> kinds =
        List.of(
            Kind.KILL,
            Kind.KILL_LEADER,
            Kind.PAUSE_LEADER,
            Kind.ISOLATE,
            Kind.ISOLATE_LEADER,
            Kind.LOSE_POWER,
            Kind.LOSE_POWER_ALL,
            Kind.TRANSFER,
            Kind.TAKE_SNAPSHOT);
    long life = rng.between(25 * SECOND, 40 * SECOND);
    long meanGap = rng.pick(List.of(8 * SECOND, 20 * SECOND, 60 * SECOND));
    List<Fault> faults = new ArrayList<>();
    for (long at = rng.around(meanGap); at < life; at += rng.around(meanGap)) {
      long duration = rng.between(SECOND / 10, 2 * SECOND);
      faults.add(
          new Fault(faults.size() + 1, at, rng.pick(kinds), duration, rng.below(1 << 20), 0));
    }
    return new Plan(faults, Weather.CALM, life, Drill.NONE);
  }

  /** Nodes that hang, and other faults that damage nothing; they begin after the set-up. */
  private static Plan forEtcdClients(Rng rng) {
    List<Kind> kinds = new ArrayList<>(kinds(rng, EnumSet.of(Family.NETWORK, Family.PROCESS)));
    kinds.addAll(
        List.of(
            Kind.PAUSE,
            Kind.PAUSE,
            Kind.PAUSE,
            Kind.LOSE_POWER,
            Kind.STALL_DISK,
            Kind.TRANSFER,
            Kind.TAKE_SNAPSHOT));
    long chaos = rng.between(15 * SECOND, 30 * SECOND);
    return afterSetUp(rng, kinds, chaos);
  }

  /** A short time of faults that damage nothing. Those that have not ended by then last. */
  private static Plan beforeFreeze(Rng rng) {
    return afterSetUp(rng, harmless(rng), rng.between(3 * SECOND, 8 * SECOND));
  }

  private static List<Kind> harmless(Rng rng) {
    List<Kind> kinds = new ArrayList<>(kinds(rng, EnumSet.of(Family.NETWORK, Family.PROCESS)));
    kinds.addAll(List.of(Kind.LOSE_POWER, Kind.STALL_DISK, Kind.SLOW_DISK, Kind.TRANSFER));
    return kinds;
  }

  private static Plan afterSetUp(Rng rng, List<Kind> kinds, long chaos) {
    long meanGap = rng.pick(List.of(SECOND / 2, SECOND, 3 * SECOND));
    List<Fault> faults = new ArrayList<>();
    for (long at = 3 * SECOND; at < chaos; at += rng.around(meanGap)) {
      long duration = 10_000_000 + rng.around(SECOND);
      faults.add(
          new Fault(
              faults.size() + 1,
              at,
              rng.pick(kinds),
              duration,
              rng.below(1 << 20),
              rng.next() >>> 1));
    }
    return new Plan(faults, rng.chance(0.3) ? storm(rng) : Weather.CALM, chaos, Drill.NONE);
  }

  /** The last two drills are chosen separately: only some worlds have hints. */
  private static Drill drill(long seed, Rng rng) {
    List<Drill> others =
        Stream.of(Drill.values()).filter(each -> each.compareTo(Drill.FALSE_HINTS) < 0).toList();
    Drill drill = rng.pick(others);
    if (Rng.of(seed, "drill of a suspended machine").chance(SUSPENSION_CHANCE)) {
      return Drill.SUSPENDED_LEADER;
    }
    boolean isOfHints =
        Hints.areGivenWith(seed) && Rng.of(seed, "drill of hints").chance(HINTS_CHANCE);
    return isOfHints ? Drill.FALSE_HINTS : drill;
  }

  /** Whether the cluster of this seed starts with one voter and grows, as real clusters may. */
  public static boolean growsFromOne(long seed, Profile profile) {
    return profile.families().contains(Family.MEMBERSHIP)
        && Rng.of(seed, "grows from one").chance(GROWN_CHANCE);
  }

  /**
   * Adds members one by one. A learner that is promoted too early is refused, and promoted again
   * later.
   */
  private static void grow(List<Fault> faults, Rng rng) {
    long at = SECOND;
    for (Kind kind : List.of(Kind.ADD_LEARNER, Kind.ADD_LEARNER, Kind.PROMOTE, Kind.PROMOTE)) {
      for (int tries = kind == Kind.PROMOTE ? 2 : 1; tries > 0; tries--) {
        faults.add(
            new Fault(faults.size() + 1, at, kind, SECOND, rng.below(1 << 20), rng.next() >>> 1));
        at += SECOND / 4;
      }
    }
  }

  /** The same plan with other faults. */
  public Plan with(List<Fault> others) {
    return new Plan(List.copyOf(others), weather, chaosNanos, drill);
  }

  /** The same plan without a drill. */
  public Plan withoutDrill() {
    return new Plan(faults, weather, chaosNanos, Drill.NONE);
  }

  /** The same plan with a well-behaved network. */
  public Plan inCalmWeather() {
    return new Plan(faults, Weather.CALM, chaosNanos, drill);
  }

  private static List<Kind> kinds(Rng rng, Set<Family> families) {
    EnumSet<Kind> chosen = EnumSet.noneOf(Kind.class);
    double share = rng.pick(List.of(0.1, 0.3, 0.6));
    for (Kind kind : Kind.values()) {
      if (families.contains(kind.family()) && rng.chance(share)) {
        chosen.add(kind);
      }
    }
    return List.copyOf(chosen);
  }

  static Weather storm(Rng rng) {
    return new Weather(
        100_000,
        rng.pick(List.of(150_000L, 2_000_000L, 20_000_000L)),
        rng.pick(List.of(0.0, 0.02, 0.1, 0.3)),
        rng.pick(List.of(0.0, 0.05, 0.2)),
        rng.pick(List.of(0.0, 0.01, 0.1)),
        rng.pick(List.of(0.0, 0.01, 0.05)));
  }
}
