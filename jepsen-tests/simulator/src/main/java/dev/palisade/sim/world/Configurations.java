package dev.palisade.sim.world;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The configurations that may be in force, as far as the operators know: the last one known to be
 * committed, and all that were requested since. They determine which nodes the cluster can lose.
 * Not thread-safe.
 */
public final class Configurations {
  private final List<Membership> possible = new ArrayList<>();
  private boolean wasAnyRequested;

  Configurations(Membership initial) {
    possible.add(initial);
  }

  /** A change to this configuration was requested. */
  public void asked(Membership target) {
    possible.add(target);
    wasAnyRequested = true;
  }

  boolean wasAnyRequested() {
    return wasAnyRequested;
  }

  /**
   * The change was refused. The same configuration may still be in force because of another
   * request.
   */
  @SuppressWarnings("ReferenceEquality")
  public void refused(Membership target) {
    possible.removeIf(each -> each == target);
  }

  /** The configuration is committed, and so all earlier requests are decided. */
  public void done(Membership target) {
    possible.clear();
    possible.add(target);
  }

  /** Whether the nodes that match are a majority in every configuration that may be in force. */
  public boolean isMajority(Predicate<NodeId> holds) {
    return possible.stream().allMatch(each -> isMajority(each, holds));
  }

  /** Whether the nodes that match are a majority of the voters. */
  public static boolean isMajority(Membership membership, Predicate<NodeId> holds) {
    return membership.voters().stream().filter(holds).count() > membership.voters().size() / 2;
  }
}
