package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.SystemUnderTest;
import dev.palisade.harness.net.NetKind;

/**
 * What a run offers to faults: they may need a network kind, enough nodes, or support by the
 * system.
 *
 * @param net how its nodes are connected
 * @param nodes how many nodes it has
 * @param membership whether the system supports membership changes
 * @param attacks whether attacks are defined for the system
 */
public record Environment(NetKind net, int nodes, boolean membership, boolean attacks) {
  /** For a system without attacks. */
  public Environment(NetKind net, int nodes, boolean membership) {
    this(net, nodes, membership, false);
  }

  /** For a system with membership changes and attacks. */
  public Environment(NetKind net, int nodes) {
    this(net, nodes, true, true);
  }

  /** For a cluster of a system. */
  public static Environment of(SystemUnderTest system, NetKind net, int nodes) {
    return new Environment(
        net, nodes, system.membership().isPresent(), system.attacks().isPresent());
  }

  /** The same without membership changes, which would need further disks. */
  public Environment withFixedMembers() {
    return new Environment(net, nodes, false, attacks);
  }
}
