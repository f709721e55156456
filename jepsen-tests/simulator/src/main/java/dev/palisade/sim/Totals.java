package dev.palisade.sim;

import dev.palisade.sim.fault.Fault;
import dev.palisade.sim.world.ServerSettings;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The totals of all runs of a campaign. Thread-safe. */
public final class Totals {
  private long seeds;
  private final TreeMap<String, Long> settings = new TreeMap<>();
  private long violations;
  private long simulatedNanos;
  private long events;
  private long leaders;
  private long operations;
  private final TreeMap<String, Long> operationKinds = new TreeMap<>();
  private final TreeMap<String, Long> limitsReached = new TreeMap<>();
  private long unknown;
  private long snapshotsTaken;
  private long snapshotsInstalled;
  private long membershipsChanged;
  private long lossesRepaired;
  private long quarantines;
  private long comparisons;
  private long applied;
  private double leaseHours;
  private long zombies;
  private final EnumMap<Fault.Kind, Long> faults = new EnumMap<>(Fault.Kind.class);

  synchronized void add(RunReport run) {
    seeds++;
    ServerSettings used = run.scenario().settings();
    if (used.equals(ServerSettings.DEFAULT)) {
      settings.merge(used.toString(), 1L, Long::sum);
    }
    used.changed()
        .values()
        .forEach((name, value) -> settings.merge(name + "=" + value, 1L, Long::sum));
    violations += run.isClean() ? 0 : 1;
    simulatedNanos += run.simulatedNanos();
    events += run.events();
    leaders += run.leaders();
    operations += run.operations();
    run.operationKinds().forEach((kind, count) -> operationKinds.merge(kind, count, Long::sum));
    run.limitsReached().forEach((limit, count) -> limitsReached.merge(limit, count, Long::sum));
    unknown += run.unknown();
    snapshotsTaken += run.snapshotsTaken();
    snapshotsInstalled += run.snapshotsInstalled();
    membershipsChanged += run.membershipsChanged();
    lossesRepaired += run.lossesRepaired();
    quarantines += run.quarantines();
    comparisons += run.comparisons();
    applied += run.applied();
    leaseHours += run.leaseNanos() / 3.6e12;
    zombies += run.zombies();
    run.faults().forEach((kind, count) -> faults.merge(kind, (long) count, Long::sum));
  }

  public synchronized long seeds() {
    return seeds;
  }

  /** How many runs had all defaults, and how many had each other value of a setting. */
  public synchronized Map<String, Long> settings() {
    return new TreeMap<>(settings);
  }

  public synchronized long violations() {
    return violations;
  }

  public synchronized double simulatedSeconds() {
    return simulatedNanos / 1e9;
  }

  /** Turns, arrivals and timers. */
  public synchronized long events() {
    return events;
  }

  /** The number of terms that had a leader. */
  public synchronized long leaders() {
    return leaders;
  }

  /** Client operations that ended, in any way. */
  public synchronized long operations() {
    return operations;
  }

  /** Client operations by kind. */
  public synchronized SortedMap<String, Long> operationKinds() {
    return new TreeMap<>(operationKinds);
  }

  /** How often each limit was reached; only for ordinary life. */
  public synchronized SortedMap<String, Long> limitsReached() {
    return new TreeMap<>(limitsReached);
  }

  /** Client operations that ended with an unknown outcome. */
  public synchronized long unknown() {
    return unknown;
  }

  /** Snapshots that replicas took of their own state. */
  public synchronized long snapshotsTaken() {
    return snapshotsTaken;
  }

  /** Snapshots that replicas installed because they were too far behind. */
  public synchronized long snapshotsInstalled() {
    return snapshotsInstalled;
  }

  /** Completed membership changes. */
  public synchronized long membershipsChanged() {
    return membershipsChanged;
  }

  /** How often a replica lost part of its log or state and recovered it. */
  public synchronized long lossesRepaired() {
    return lossesRepaired;
  }

  /** States that were dropped because they were wrong or damaged. */
  public synchronized long quarantines() {
    return quarantines;
  }

  /** Comparisons of all replicas' states. */
  public synchronized long comparisons() {
    return comparisons;
  }

  /** Applied log entries. */
  public synchronized long applied() {
    return applied;
  }

  /** How long all leases of clients have lived, in total. */
  public synchronized double leaseHours() {
    return leaseHours;
  }

  /** Holders of locks that wrote after their lease had expired, and were refused. */
  public synchronized long zombies() {
    return zombies;
  }

  /** Faults by kind, in the order of their declaration. */
  public synchronized Map<Fault.Kind, Long> faults() {
    return new EnumMap<>(faults);
  }

  /** All faults of a family. */
  public synchronized long faults(Fault.Family family) {
    return faults.entrySet().stream()
        .filter(each -> each.getKey().family() == family)
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /** How often machines lost power; a power failure of all machines counts once. */
  public synchronized long powerLosses() {
    long count = 0;
    for (Fault.Kind kind :
        new Fault.Kind[] {
          Fault.Kind.LOSE_POWER,
          Fault.Kind.LOSE_POWER_ALL,
          Fault.Kind.LOSE_POWER_WRITING,
          Fault.Kind.LOSE_POWER_WRITING_ALL,
          Fault.Kind.FAIL_SYNC_LEADER
        }) {
      count += faults.getOrDefault(kind, 0L);
    }
    return count;
  }
}
