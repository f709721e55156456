package dev.palisade.sim.fault;

import dev.palisade.sim.fault.Fault.Family;
import dev.palisade.sim.world.Pins;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.Setting;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** Which families of faults a campaign draws from. */
public enum Profile {
  /** No faults. */
  CALM(EnumSet.noneOf(Family.class)),
  /** Faults of links and processes. */
  NETWORK(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.OPERATION)),
  /** Membership changes, with faults of links and processes. */
  MEMBERSHIP(EnumSet.of(Family.MEMBERSHIP, Family.NETWORK, Family.PROCESS, Family.OPERATION)),
  /** Faults of disks and power. */
  DISK(EnumSet.of(Family.DISK, Family.PROCESS, Family.OPERATION)),
  /** Clocks that drift, are wrong, and jump. */
  CLOCKS(EnumSet.of(Family.CLOCK, Family.PROCESS, Family.OPERATION)),
  /** Links, processes and disks, while clients watch the changes. */
  WATCHES(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.DISK, Family.OPERATION)),
  /** Links, processes and power, compactions and restores, while clients keep views. */
  VIEWS(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.DISK, Family.OPERATION)),
  /** Links and processes, while clients hold leases and locks. */
  LEASES(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.OPERATION)),
  /**
   * Links, processes and clocks, while clients keep leases on machines that drift, pause and sleep.
   */
  HOLDERS(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.CLOCK, Family.OPERATION)),
  /** The same with thousands of leases, for about an hour, with few faults. */
  ENDURANCE(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.CLOCK, Family.OPERATION)),
  /** All but membership changes, while applications use the client's locks and elections. */
  APPLICATIONS(EnumSet.complementOf(EnumSet.of(Family.MEMBERSHIP))),
  /** Nodes and links that fail partially, while failure detectors watch them. */
  GRAY(EnumSet.noneOf(Family.class)),
  /** Links and processes, while the leader replaces silent voters with spares. */
  SPARES(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.OPERATION)),
  /** Links and processes, on machines whose processors other programs fill. */
  STARVED(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.OPERATION)),
  /** Links and processes, with 150 or 300 ms between three zones. */
  ZONES(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.OPERATION)),
  /** Links and processes, while the cluster sends its log to an archive that fails too. */
  ARCHIVE(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.OPERATION)),
  /** Links and processes, while all folders return from older copies, beside their archive. */
  ROLLBACK(EnumSet.of(Family.NETWORK, Family.PROCESS)),
  /** Majorities return to older copies without an archive, beside leaders that wake up. */
  LOST_PAST(EnumSet.noneOf(Family.class)),
  /** More load than a cluster can handle, and other triggers of an overload. */
  STORM(EnumSet.noneOf(Family.class)),
  /** Restarts and short outages, while clients come and go, and pass small limits many times. */
  ORDINARY_LIFE(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.DISK, Family.OPERATION)),
  /** Links, processes and disks, while clients use whole transactions and choose lease ids. */
  TRANSACTIONS(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.DISK, Family.OPERATION)),
  /** Links, processes and power, while clients of both APIs share keys, fences and locks. */
  ETCD(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.DISK, Family.OPERATION)),
  /** The same with roles, logins that end, restores, and an upgrade from feature level 4. */
  ETCD_OPERATIONS(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.DISK, Family.OPERATION)),
  /** Nodes that get their ids from each other, with crashes, lost messages and wiped disks. */
  FOUNDING(EnumSet.noneOf(Family.class)),
  /** Links and processes, while members come and go by name and URL, as with etcd's tools. */
  INSTALLER(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.OPERATION)),
  /**
   * Links and processes, while disks vanish and return, and the cluster replaces its lost members.
   */
  LOST_DISKS(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.OPERATION)),
  /** All but wrong clocks, while the folders of single nodes go back in time. */
  OLD_COPIES(EnumSet.complementOf(EnumSet.of(Family.CLOCK))),
  /** Links, processes and disks; then bad conditions last, and a majority must serve. */
  LASTING(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.DISK, Family.OPERATION)),
  /** Links, processes and slow disks, while a crowd of impatient callers fills small nodes. */
  MEMORY(EnumSet.of(Family.NETWORK, Family.PROCESS, Family.DISK, Family.OPERATION)),
  /** Another profile, by {@link #baseOf} the seed, with clients that stay on one node. */
  FORWARDING(EnumSet.allOf(Family.class)),
  /**
   * All faults, in a mix that differs from seed to seed. One seed in ten has etcd's clients, and
   * one in twenty has conditions that last.
   */
  EVERYTHING(EnumSet.allOf(Family.class));

  private final EnumSet<Family> families;

  Profile(EnumSet<Family> families) {
    this.families = families;
  }

  /** The profile whose faults and clients this seed runs: this one, unless it is a variation. */
  public Profile baseOf(long seed) {
    if (this == EVERYTHING) {
      return switch (Math.floorMod(seed, 20)) {
        case 10 -> ETCD;
        case 14 -> LASTING;
        case 19 -> ETCD_OPERATIONS;
        default -> this;
      };
    }
    if (this != FORWARDING) {
      return this;
    }
    return switch (Rng.of(seed, "variation").below(10)) {
      case 6 -> TRANSACTIONS;
      case 7 -> LEASES;
      case 8 -> APPLICATIONS;
      case 9 -> ORDINARY_LIFE;
      default -> EVERYTHING;
    };
  }

  public boolean hasEtcdClients() {
    return this == ETCD || this == ETCD_OPERATIONS;
  }

  /** The settings without which the profile cannot show what it is for. */
  public Pins needs() {
    return switch (this) {
      case GRAY, SPARES, INSTALLER, LOST_DISKS -> Pins.defaults(Setting.DETECTORS);
      case STARVED, ZONES -> Pins.defaults(Setting.DETECTORS, Setting.MAX_ELECTION_TIMEOUT_MILLIS);
      default -> Pins.NONE;
    };
  }

  /** In the order of their declaration. */
  public Set<Family> families() {
    return EnumSet.copyOf(families);
  }

  /**
   * The profile with this name, in any case.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static Profile named(String name) {
    return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
