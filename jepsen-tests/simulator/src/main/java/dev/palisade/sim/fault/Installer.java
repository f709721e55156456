package dev.palisade.sim.fault;

import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Event;
import dev.palisade.raft.core.NamedMembers;
import dev.palisade.raft.replica.Replica;
import dev.palisade.sim.oracle.LoggedMembers;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Manages the members as etcd's tools do. It has few machines, so their names and URLs return, each
 * time with an empty disk. One founder may start only when the faults have ended. Not thread-safe.
 */
public final class Installer {
  /** How many ids it can use beyond those of the founders. */
  public static final int SPARES = 8;

  private static final int MACHINES = 5;
  private static final long PAUSE_NANOS = 300_000_000;

  private final World world;
  private final Rng rng;
  private final LoggedMembers oracle;
  private final @Nullable SimNode lateFounder;

  /** As of their first start. */
  private final TreeSet<NodeId> addedAsVoters = new TreeSet<>();

  private int nextPort = 3_000;

  /** Gives the first members their peer URLs. */
  public Installer(World world) {
    this.world = world;
    rng = Rng.of(world.seed(), "installer");
    oracle = world.oracles().applied().members();
    world.nodes().forEach(node -> node.install(FeatureLevel.newest()));
    TreeMap<NodeId, MemberAddress> addresses = new TreeMap<>();
    for (NodeId id : world.membership().voters()) {
      addresses.put(id, MemberAddress.of(new MemberProfile("", urlOf(id.value()), List.of())));
    }
    world.addresses(addresses);
    lateFounder = rng.chance(0.2) ? world.node(addresses.lastKey()) : null;
    if (lateFounder != null) {
      world.foundByMajority();
    }
  }

  /** Starts the founders, and works until this time. */
  public void begin(long untilNanos) {
    world.membership().voters().stream()
        .map(world::node)
        .filter(node -> node != lateFounder)
        .forEach(this::start);
    for (long at = PAUSE_NANOS; at < untilNanos; at += rng.around(PAUSE_NANOS)) {
      world.scheduler().at(at, this::act);
    }
  }

  /** Whether the cluster has the baseline, which needs no more than its majority. */
  public boolean hasLevel() {
    return applied().featureLevel() >= FeatureLevel.BASELINE;
  }

  /** Starts the members that have never run, and returns whether all are as they were asked for. */
  public boolean settle() {
    Membership now = applied();
    unstarted().forEach(this::start);
    SimNode leader = world.leader();
    Replica<?> replica = leader == null ? null : leader.replica();
    return replica != null
        && replica.membership().equals(now)
        && !now.isJoint()
        && now.learners().stream().noneMatch(addedAsVoters::contains)
        && now.members().stream().allMatch(this::isPublished);
  }

  private boolean isPublished(NodeId id) {
    MemberAddress address = Objects.requireNonNull(world.node(id).ownAddress());
    MemberProfile own = Objects.requireNonNull(address.profile());
    return own.name().equals(profileOf(id).name())
        && own.clientUrls().equals(profileOf(id).clientUrls());
  }

  private void act() {
    unstarted().stream()
        .filter(node -> node != lateFounder && rng.chance(0.5))
        .forEach(this::start);
    SimNode restarted = world.node(rng.pick(applied().members()));
    if (rng.chance(0.05) && restarted.isRunning()) {
      restarted.kill();
      start(restarted);
    }
    SimNode leader = world.leader();
    Replica<?> replica = leader == null ? null : leader.replica();
    if (leader != null && replica != null) {
      Membership target = change(replica.membership());
      if (target != null) {
        world.change(
            leader,
            replica,
            new Event.MembershipRequested(
                replica.membership(), target, Event.Caution.WAIT_FOR_MAJORITIES));
      }
    }
  }

  private @Nullable Membership change(Membership now) {
    NodeId member = rng.pick(now.members());
    List<NodeId> voters = new ArrayList<>(now.voters());
    List<NodeId> learners = new ArrayList<>(now.learners());
    switch (rng.below(7)) {
      case 0 -> {
        List<String> urls = List.of("http://moved:" + nextPort++);
        oracle.askedToMove(member, urls);
        return NamedMembers.move(now, member, urls);
      }
      case 1 -> {
        oracle.askedToVote(member);
        voters.add(member);
      }
      case 2, 3 -> voters.remove(member);
      default -> {
        return add(now);
      }
    }
    learners.remove(member);
    return voters.isEmpty() ? null : new Membership(voters, List.of(), learners);
  }

  /** The machine may be a member already; the leader must refuse that. */
  private @Nullable Membership add(Membership now) {
    if (now.members().size() + now.retired().size() >= world.nodes().size()) {
      return null;
    }
    boolean asVoter = rng.chance(0.6);
    Membership target = NamedMembers.add(now, urlOf(1 + rng.below(MACHINES)), asVoter);
    NodeId id = target.addresses().firstKey();
    if (now.isMember(id) || now.isRetired(id)) {
      throw new Violation(Oracle.MEMBERSHIP, "a new member gets the id " + id + " of " + now);
    }
    if (asVoter) {
      oracle.askedToVote(id);
    }
    return target;
  }

  /**
   * Each start has another client URL. The node keeps its peer URL in its settings until the next.
   */
  private void start(SimNode node) {
    MemberProfile logged = profileOf(node.id());
    String name = logged.peerUrls().getFirst().replaceAll(".*/|:.*", "");
    if (logged.isAddedAsVoter()) {
      addedAsVoters.add(node.id());
    }
    oracle.started(node.id(), name);
    node.ownAddress(
        MemberAddress.of(
            new MemberProfile(
                name, logged.peerUrls(), List.of("http://" + name + ":" + nextPort++))));
    node.join();
  }

  private List<SimNode> unstarted() {
    return applied().members().stream().map(world::node).filter(node -> !node.isBegun()).toList();
  }

  private MemberProfile profileOf(NodeId id) {
    return Objects.requireNonNull(applied().profileOf(id));
  }

  private Membership applied() {
    return Objects.requireNonNullElse(world.oracles().applied().membership(), world.membership());
  }

  private static List<String> urlOf(int machine) {
    return List.of("http://m" + machine + ":2380");
  }
}
