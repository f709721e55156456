package dev.palisade.sim.lasting;

import dev.palisade.raft.replica.Replica;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Hardware;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a leader is elected and stays. The other oracles count time only under a settled
 * leader, so this one limits how long and how often there is none. Not thread-safe.
 */
final class Tenure {
  private final World world;
  private final List<SimNode> majority;
  private final ProgressBounds bounds;
  private final Conditions conditions;
  private final long electionNanos;
  private @Nullable SimNode leader;
  private long term;
  private long electedNanos;
  private long unsettledNanos;
  private boolean isSettled;
  private int changes;
  private int brief;

  Tenure(World world, List<SimNode> majority, ProgressBounds bounds, Conditions conditions) {
    this.world = world;
    this.majority = majority;
    this.bounds = bounds;
    this.conditions = conditions;
    electionNanos =
        bounds.electionNanos(
            world.nodes().stream().filter(node -> runs(node) && !works(node)).count());

    unsettledNanos = world.scheduler().nowNanos();
  }

  /** The term of a leader that can serve; 0 if there is none. */
  long term() {
    return term;
  }

  boolean isSettled() {
    return isSettled;
  }

  /** Whether the leader of the last check leads at this moment. */
  boolean stillLeads() {
    return leader != null && leader == world.leader();
  }

  /** Whether today's leader had settled by then. */
  boolean isSettledSince(long nanos) {
    return isSettled && electedNanos + bounds.settlingNanos() <= nanos;
  }

  /** The leader and the nodes of the majority that reach it; without one, the whole majority. */
  List<SimNode> servers() {
    SimNode now = leader;
    return now == null
        ? majority
        : world.nodes().stream()
            .filter(node -> node == now || (majority.contains(node) && talk(now, node)))
            .toList();
  }

  void check() {
    long now = world.scheduler().nowNanos();
    SimNode next =
        world.nodes().stream()
            .filter(node -> node.leads() && hasQuorum(node))
            .max(Comparator.comparingLong(Tenure::termOf))
            .orElse(null);
    long nextTerm = next == null ? 0 : termOf(next);
    if (nextTerm != term) {
      if (leader != null) {
        ended(leader, now);
      }
      leader = next;
      term = nextTerm;
      electedNanos = now;
    }
    isSettled = next != null && now - electedNanos >= bounds.settlingNanos();
    if ((next == null ? now : electedNanos) - unsettledNanos > electionNanos) {
      throw new Violation(
          Oracle.LEADER_STAYS,
          "no leader that stays within %d ms; %d stepped down, and the term is %d"
              .formatted(electionNanos / Conditions.MILLI, brief, termOf(majority.getFirst())));
    }
  }

  private void ended(SimNode old, long nowNanos) {
    if (!isSettled) {
      brief++;
      return;
    }
    unsettledNanos = nowNanos;
    if (conditions.loss() == 0 && !isWorseThanAnother(old)) {
      throw new Violation(
          Oracle.LEADER_STAYS,
          "%s no longer leads term %d, although no node can do better".formatted(old.id(), term));
    }
    if (++changes > world.nodes().size()) {
      throw new Violation(Oracle.LEADER_STAYS, "the leader has changed " + changes + " times");
    }
  }

  private boolean isWorseThanAnother(SimNode node) {
    Hardware own = node.hardware();
    return world.nodes().stream()
        .filter(this::hasQuorum)
        .anyMatch(
            other ->
                other.hardware().syncNanos() < own.syncNanos()
                    || other.hardware().slowProcessNanos() < own.slowProcessNanos()
                    || linksOf(other) > linksOf(node));
  }

  private boolean hasQuorum(SimNode node) {
    return world.nodes().stream().filter(other -> talk(node, other)).count() >= majority.size();
  }

  private long linksOf(SimNode node) {
    return world.nodes().stream()
        .filter(other -> runs(other) && world.network().connects(node.id(), other.id()))
        .count();
  }

  private static boolean runs(SimNode node) {
    return node.isRunning() && !node.stalls().isFrozen();
  }

  private boolean talk(SimNode one, SimNode other) {
    return works(one) && works(other) && world.network().connects(one.id(), other.id());
  }

  private boolean works(SimNode node) {
    return runs(node) && node.hardware().stalledNanos() == 0 && conditions.hasRoom(node, majority);
  }

  private static long termOf(SimNode node) {
    Replica<?> replica = node.replica();
    return replica == null ? 0 : replica.status().term();
  }
}
