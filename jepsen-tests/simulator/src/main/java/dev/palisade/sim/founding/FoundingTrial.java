package dev.palisade.sim.founding;

import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.ArchiveCheck;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.Scheduler;
import dev.palisade.sim.world.StaleNames;
import dev.palisade.sim.world.Trace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The life of one cluster: it is founded, grows, loses disks, gets a member back, and is founded
 * again from the same flags. Not thread-safe.
 */
public final class FoundingTrial {
  private static final long SECOND = 1_000_000_000L;

  final Scheduler scheduler;
  final Trace trace;
  final Rng rng;
  final FoundingOracle oracle;
  final StaleNames names;
  final boolean needsAll;

  /** Null unless the cluster replaces lost members. */
  @Nullable Supplier<ArchiveCheck> backup;

  private final Charter charter;
  private final List<Host> hosts = new ArrayList<>();
  private final long meanDelay;
  private long faultsUntil;

  /** Decides which links are cut. */
  private long partition;

  private int lastId;

  public FoundingTrial(Scheduler scheduler, Trace trace, long seed, String name) {
    this.scheduler = scheduler;
    this.trace = trace;
    rng = Rng.of(seed, name);
    names = new StaleNames(scheduler, trace, Rng.of(seed, "names of " + name));
    lastId = rng.pick(List.of(1, 2, 3, 3, 3, 4, 5));
    charter = new Charter(votersUpTo(lastId), "", rng.pick(List.of("", "data")));
    oracle = new FoundingOracle(charter);
    needsAll = charter.hasData() && rng.chance(0.3);
    meanDelay = rng.pick(List.of(SECOND / 50, SECOND / 5, SECOND));
  }

  /**
   * @throws Violation if an oracle finds one
   */
  public void run() {
    trace.note("a new trial with " + charter.members());
    charter.members().addresses().values().forEach(address -> hosts.add(new Host(this, address)));
    int founders = hosts.size();
    found();
    hosts.add(new Host(this, addressOf(founders + 1)));
    add(hosts.getLast());
    loseDisks(founders);
    hosts.forEach(Host::wipe);
    hosts.removeLast();
    oracle.clusterEnded();
    found();
    hosts.forEach(Host::wipe);
  }

  /**
   * A cluster that replaces lost members begins empty, or from the newest archive. Then it loses
   * some of its disks.
   */
  public void runWithBackup() {
    charter.members().addresses().values().forEach(address -> hosts.add(new Host(this, address)));
    ArchiveCheck.Target archives = () -> List.of("older", "data");
    ArchiveCheck.Target silent =
        () -> {
          throw new IOException("timed out");
        };
    moveNames(scheduler.nowNanos() + 15 * SECOND);
    switch (rng.below(4)) {
      case 0 -> startEmpty(hosts, archives, "");
      case 1 -> startEmpty(hosts, archives, rng.pick(List.of("older", "data@older")));
      case 2 -> startEmpty(hosts, silent, "");
      default -> startEmpty(hosts.subList(1, hosts.size()), List::of, "");
    }
    pass(15 * SECOND);
    if (hosts.stream().anyMatch(Host::hasNode)) {
      throw new Violation(Oracle.FOUNDING, "founders did not wait for a peer, or for the operator");
    }
    beginFaults();
    if (charter.hasData() && rng.chance(0.5)) {
      startEmpty(hosts, () -> List.of("data", "newer"), "data@newer");
    } else {
      startEmpty(hosts, charter.hasData() ? archives : List::of, charter.fingerprint());
    }
    await("all founders run", () -> hosts.stream().allMatch(Host::hasNode));
    settle();
    restartWithFewerDisks();
    hosts.forEach(Host::wipe);
  }

  /** All machines restart, and at least one keeps its disk. The oracle allows no other cluster. */
  private void restartWithFewerDisks() {
    Host survivor = rng.pick(hosts);
    beginFaults();
    for (Host host : hosts) {
      if (host.equals(survivor) || rng.chance(0.3)) {
        host.restartAfter(rng.between(0, 30 * SECOND));
      } else {
        host.found(new Charter(charter.members(), "", ""), firstIdOf(host));
      }
    }
    pass(30 * SECOND);
  }

  private void startEmpty(List<Host> some, ArchiveCheck.Target target, String chosen) {
    backup = () -> new ArchiveCheck(target, chosen);
    some.forEach(host -> host.found(new Charter(charter.members(), "", ""), firstIdOf(host)));
  }

  /** The last founder may be absent at first, or have other flags. */
  private void found() {
    int size = hosts.size();
    boolean isOneLate = size > 2 && rng.chance(0.4);
    List<Host> first = hosts.subList(0, isOneLate ? size - 1 : size);
    beginFaults();
    first.forEach(host -> host.found(charter, firstIdOf(host)));
    if (isOneLate) {
      Host late = hosts.getLast();
      if (rng.chance(0.7)) {
        late.found(
            rng.pick(
                List.of(
                    new Charter(charter.members(), "other", charter.fingerprint()),
                    new Charter(votersUpTo(size + 1), "", charter.fingerprint()),
                    charter.hasData()
                        ? new Charter(charter.members(), "", rng.pick(List.of("", "other")))
                        : new Charter(charter.members(), "third", ""))),
            firstIdOf(late));
      }
      boolean waitsForAll = needsAll || !charter.hasData();
      await(
          "a majority founds the cluster",
          () -> waitsForAll || first.stream().allMatch(Host::hasNode));
      pass((waitsForAll ? 40 : 5) * SECOND);
      if (waitsForAll && first.stream().anyMatch(Host::hasNode)) {
        throw new Violation(Oracle.FOUNDING, "a founder left before all had come");
      }
      late.found(charter, firstIdOf(late));
    }
    await("all founders run", () -> hosts.stream().allMatch(Host::hasNode));
    if (hosts.stream().anyMatch(Host::wasRefused)) {
      throw new Violation(Oracle.EMPTY_START, "a founder that had never run was refused");
    }
    settle();
  }

  /** Removes the member at this host, if there is one, and adds it under a new id. */
  private void add(Host host) {
    Membership before = oracle.configurations().getLast();
    TreeMap<NodeId, MemberAddress> members = new TreeMap<>(before.addresses());
    members.values().remove(host.address);
    members.put(new NodeId(++lastId), host.address);
    Membership after =
        Membership.ofVoters(List.copyOf(members.keySet())).withAddresses(members).after(before);
    oracle.configurations().add(after);
    beginFaults();
    host.join(after);
    await("an added member runs", host::hasNode);
    settle();
  }

  /** A wiped majority of the founders can know of its cluster only if the network works. */
  private void loseDisks(int founders) {
    List<Host> lost = hosts.subList(0, charter.hasData() || rng.chance(0.6) ? 1 : founders / 2 + 1);
    if (2 * lost.size() <= founders) {
      beginFaults();
    }
    for (Host host : lost) {
      if (rng.chance(0.3)) {
        host.join(charter.members());
      } else {
        boolean convertsAgain = founders > 1 && rng.chance(0.5);
        host.found(
            convertsAgain ? charter : new Charter(charter.members(), "", ""), firstIdOf(host));
      }
    }
    await("wiped members are refused", () -> lost.stream().allMatch(Host::wasRefused));
    if (lost.size() == 1) {
      add(lost.getFirst());
    }
  }

  /** Whether a fault with this probability occurs now. */
  boolean fails(double chance) {
    return hasFaults() && rng.chance(chance);
  }

  long delay() {
    return rng.around(hasFaults() ? meanDelay : SECOND / 100);
  }

  long downtime() {
    return rng.between(0, hasFaults() ? 6 * SECOND : SECOND);
  }

  /** Null if a message to the machine with this address is lost. */
  @Nullable Host reach(Host from, String peer) {
    long period = scheduler.nowNanos() / (7 * SECOND);
    boolean isCut =
        hasFaults() && Rng.of(partition + period, from.address.peer() + peer).chance(0.25);
    return isCut || fails(0.01)
        ? null
        : hosts.stream().filter(host -> host.address.peer().equals(peer)).findFirst().orElse(null);
  }

  private boolean hasFaults() {
    return scheduler.nowNanos() < faultsUntil;
  }

  private void beginFaults() {
    faultsUntil = scheduler.nowNanos() + rng.between(0, 60 * SECOND);
    partition = rng.next();
    moveNames(faultsUntil);
  }

  private void moveNames(long untilNanos) {
    names.move(hosts.stream().map(host -> host.address.peer()).toList(), untilNanos);
  }

  /** Afterwards all nodes are up, and have each other on their rosters. */
  private void settle() {
    faultsUntil = 0;
    names.mend();
    pass(8 * SECOND);
  }

  private void await(String what, BooleanSupplier condition) {
    long deadline = Math.max(faultsUntil, scheduler.nowNanos()) + 60 * SECOND;
    while (!condition.getAsBoolean()) {
      if (scheduler.nowNanos() > deadline) {
        throw new Violation(
            Oracle.PROGRESS, "no success within 60 s without faults; waited for: " + what);
      }
      pass(SECOND / 4);
    }
  }

  private void pass(long nanos) {
    scheduler.runUntil(scheduler.nowNanos() + nanos);
  }

  private NodeId firstIdOf(Host host) {
    return new NodeId(hosts.indexOf(host) + 1);
  }

  private static Membership votersUpTo(int last) {
    TreeMap<NodeId, MemberAddress> members = new TreeMap<>();
    for (int id = 1; id <= last; id++) {
      members.put(new NodeId(id), addressOf(id));
    }
    return Membership.ofVoters(List.copyOf(members.keySet())).withAddresses(members);
  }

  private static MemberAddress addressOf(int host) {
    return MemberAddress.of(
        new MemberProfile("m" + host, List.of("http://m" + host + ":2380"), List.of()));
  }
}
