package dev.palisade.sim.fault;

import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.bootstrap.Answer;
import dev.palisade.raft.replica.bootstrap.Applicant;
import dev.palisade.raft.replica.bootstrap.ArchiveCheck;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.Identity;
import dev.palisade.raft.replica.bootstrap.Newcomer;
import dev.palisade.raft.replica.bootstrap.PeerState;
import dev.palisade.raft.replica.bootstrap.Sender;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.StaleNames;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes disks out of machines, puts old ones back, and starts empty twins that no peer can dial.
 * Each disk is a {@link SimNode}. Nobody requests a change of the members. The first machine keeps
 * its disk unless there is an archive. For empty processes, names may lead to other machines. Not
 * thread-safe.
 */
public final class LostDisks {
  /** How many ids the leaders can give. */
  public static final int SPARES = 24;

  private static final long SECOND = 1_000_000_000L;

  /** With more, a member could reach its limit for an hour. */
  private static final int MOST_EMPTY_STARTS = 7;

  private final World world;
  private final Rng rng;
  private final StaleNames names;
  private final Charter charter;
  private final boolean hasArchive;

  /** Whether only one machine at a time lacks its voter, so that most replacements can proceed. */
  private final boolean isOneAtATime;

  private final List<Machine> machines = new ArrayList<>();
  private final List<EmptyProcess> twins = new ArrayList<>();
  private final TreeSet<NodeId> taken = new TreeSet<>();
  private int emptyStarts;
  private long faultsUntilNanos;

  /** Gives the first members their names and addresses. */
  public LostDisks(World world) {
    this.world = world;
    rng = Rng.of(world.seed(), "lost disks");
    names = new StaleNames(world.scheduler(), world.trace(), Rng.of(world.seed(), "names"));
    hasArchive = rng.chance(0.5);
    isOneAtATime = rng.chance(0.6);
    world.nodes().forEach(node -> node.install(FeatureLevel.newest()));
    TreeMap<NodeId, MemberAddress> addresses = new TreeMap<>();
    for (NodeId id : world.membership().voters()) {
      String name = "m" + id.value();
      MemberAddress address =
          MemberAddress.of(new MemberProfile(name, List.of("http://" + name + ":7001"), List.of()));
      addresses.put(id, address);
      machines.add(new Machine(id, address));
      world.oracles().applied().members().started(id, name);
    }
    world.addresses(addresses);
    charter = new Charter(world.membership(), "", "");
  }

  /** Starts the founders, and works until this time. */
  public void begin(long untilNanos) {
    faultsUntilNanos = untilNanos;
    machines.forEach(
        each ->
            each.run(new Identity(world.clusterId(), each.founder, charter.members(), charter)));
    long gap = rng.pick(List.of(2 * SECOND, 5 * SECOND, 10 * SECOND));
    for (long at = rng.chance(0.2) ? 1 : rng.around(gap); at < untilNanos; at += rng.around(gap)) {
      world.scheduler().at(at, this::act);
    }
  }

  /**
   * Does what only an operator can: takes refused disks out, and finds the lost ones if a majority
   * lacks them. Returns whether each machine runs a voter, and there is no other member.
   */
  public boolean settle() {
    twins.forEach(EmptyProcess::end);
    Membership now = applied();
    boolean hasMajority =
        world.configurations().isMajority(id -> machines.stream().anyMatch(each -> each.holds(id)));
    for (Machine machine : machines) {
      if (machine.disk instanceof SimNode old
          && now.isRetired(old.id())
          && !now.isMember(old.id())) {
        machine.wipe();
      }
      if (!hasMajority) {
        machine.disks.stream()
            .filter(each -> now.isVoter(each.id()))
            .findFirst()
            .ifPresent(machine::insert);
      }
    }
    return world.leader() instanceof SimNode leader
        && leader.replica() instanceof Replica<?> replica
        && replica.membership().equals(now)
        && now.members().size() == machines.size()
        && machines.stream().allMatch(each -> now.voters().stream().anyMatch(each::holds));
  }

  /**
   * Call it when all is calm: a twin changes nothing, even if the leader cannot hear the member.
   */
  public void requireThatTwinsWait() {
    List<NodeId> before = applied().members();
    List<NodeId> retired = applied().retired();
    Machine machine = rng.pick(machines);
    NodeId member = Objects.requireNonNull(machine.disk).id();
    if (world.leader() instanceof SimNode leader && !leader.id().equals(member)) {
      world.network().cut(member, leader.id());
    }
    EmptyProcess twin = machine.startEmpty(true);
    world.scheduler().runUntil(world.scheduler().nowNanos() + 5 * SECOND);
    twin.end();
    world.network().mendAll();
    if (!applied().members().equals(before) || !applied().retired().equals(retired)) {
      throw new Violation(
          Oracle.MEMBERSHIP,
          "a twin of %s, which runs, has changed %s to %s".formatted(member, before, applied()));
    }
  }

  private void act() {
    Machine machine = rng.pick(machines.subList(hasArchive ? 0 : 1, machines.size()));
    if (isOneAtATime) {
      machine =
          machines.stream()
              .filter(each -> applied().voters().stream().noneMatch(each::holds))
              .findFirst()
              .orElse(machine);
    }
    names.move(machines.stream().map(each -> each.address.peer()).toList(), faultsUntilNanos);
    int kind = rng.below(10);
    if (kind < 2 || ++emptyStarts > MOST_EMPTY_STARTS) {
      machine.insert(rng.pick(machine.disks));
    } else if (kind < 4) {
      twins.add(machine.startEmpty(true));
    } else if (kind < 5 && !isOneAtATime) {
      machines.stream().skip(hasArchive ? 0 : 1).forEach(Machine::wipe);
    } else {
      machine.wipe();
    }
  }

  private void take(Identity found) {
    if (found.clusterId() != world.clusterId()) {
      throw new Violation(Oracle.FOUNDING, "empty nodes found a second cluster: " + found);
    }
    if (!taken.add(found.self())) {
      throw new Violation(Oracle.EMPTY_START, "an empty node takes the used id " + found.self());
    }
  }

  private Membership applied() {
    return Objects.requireNonNullElse(world.oracles().applied().membership(), world.membership());
  }

  /** It lasts until a question fails or the process drops it, or the machine gets another disk. */
  private record Connection(Machine to, int stops) {}

  /** An empty process has the links of its machine's newest disk; a twin reaches all. */
  private final class Connections implements EmptyProcess.Peers {
    private final Machine from;
    private final boolean isTwin;
    private final TreeMap<String, Connection> open = new TreeMap<>();

    Connections(Machine from, boolean isTwin) {
      this.from = from;
      this.isTwin = isTwin;
    }

    @Override
    public void ask(String peer, @Nullable Applicant applicant, Consumer<Answer> answer) {
      Machine other =
          open.get(peer) instanceof Connection(var to, var stops) && stops == to.stops
              ? to
              : resolve(peer);
      open.put(peer, new Connection(other, other.stops));
      boolean connects =
          isTwin || world.network().connects(from.disks.getLast().id(), other.disks.getLast().id());
      if (connects && other.empty != null) {
        answer.accept(other.answer(other.empty.state(), null));
      } else if (connects && other.disk instanceof SimNode node && node.isRunning()) {
        node.deliver(
            () -> answer.accept(other.answer(node.describe(charter, applicant), node.id())));
      } else {
        disconnect(peer);
        answer.accept(Answer.failure(new PeerState.Silent("no connection", false)));
      }
    }

    @Override
    public void disconnect(String peer) {
      open.remove(peer);
    }

    private Machine resolve(String name) {
      String found = names.resolve(from.address.peer(), name);
      return machines.stream()
          .filter(each -> each.address.peer().equals(found))
          .findFirst()
          .orElseThrow();
    }
  }

  /** It runs either the node of a disk, or an empty process. */
  private final class Machine {
    private final NodeId founder;
    private final MemberAddress address;

    /** All that it has had, the oldest first. */
    private final List<SimNode> disks = new ArrayList<>();

    private @Nullable SimNode disk;
    private @Nullable EmptyProcess empty;
    private int stops;

    Machine(NodeId founder, MemberAddress address) {
      this.founder = founder;
      this.address = address;
    }

    boolean holds(NodeId id) {
      return disk != null && disk.id().equals(id);
    }

    void wipe() {
      stop("gets an empty disk");
      empty = startEmpty(false);
    }

    void insert(SimNode old) {
      if (!holds(old.id())) {
        stop("gets back the disk of " + old.id());
        disk = old;
        old.join();
      }
    }

    void run(Identity found) {
      take(found);
      stop("becomes " + found.self());
      SimNode node = world.node(found.self());
      disk = node;
      disks.add(node);
      node.ownAddress(address);
      node.joinWith(found.initial());
      if (disks.size() > 1 && rng.chance(0.25)) { // In the middle of the replacement.
        world.scheduler().after(rng.between(0, 3 * SECOND), this::interrupt);
      }
    }

    private void interrupt() {
      if (world.scheduler().nowNanos() < faultsUntilNanos) {
        if (rng.chance(0.5) && ++emptyStarts <= MOST_EMPTY_STARTS) {
          wipe();
        } else {
          insert(disks.get(disks.size() - 2));
        }
      }
    }

    EmptyProcess startEmpty(boolean isTwin) {
      Newcomer newcomer =
          Newcomer.founding(new PeerState.Founding(charter, founder), false, rng.next(), _ -> {})
              .replacesLostMembers(
                  new Applicant(rng.next(), address),
                  hasArchive
                      ? new ArchiveCheck(() -> List.of("archive"), "")
                      : ArchiveCheck.none());
      return new EmptyProcess(
          world,
          rng,
          newcomer,
          new Connections(this, isTwin),
          isTwin ? LostDisks.this::take : this::run);
    }

    Answer answer(PeerState state, @Nullable NodeId id) {
      return new Answer(state, Sender.of(address.peer(), address, id));
    }

    private void stop(String why) {
      world.trace().note(address.peer() + " " + why);
      stops++;
      if (disk != null) {
        disk.takeAway();
        disk = null;
      }
      if (empty != null) {
        empty.end();
        empty = null;
      }
    }
  }
}
