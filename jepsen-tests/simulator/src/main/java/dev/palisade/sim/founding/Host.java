package dev.palisade.sim.founding;

import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.Answer;
import dev.palisade.raft.replica.bootstrap.Applicant;
import dev.palisade.raft.replica.bootstrap.ArchiveCheck;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.Decision;
import dev.palisade.raft.replica.bootstrap.Identity;
import dev.palisade.raft.replica.bootstrap.Newcomer;
import dev.palisade.raft.replica.bootstrap.PeerState;
import dev.palisade.raft.replica.bootstrap.Sender;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A machine with a disk, whose process restarts by itself. Its bootstrap is the real one. Its
 * running node is a model: it calls the members, shares its roster, and applies configurations
 * late.
 */
final class Host {
  private static final long TURN = 100_000_000;

  /**
   * It lasts until a question fails or the newcomer drops it, or until one of the two processes
   * ends.
   */
  private record Connection(Host to, long process) {}

  private final FoundingTrial trial;
  final MemberAddress address;

  /** Its flags as a founder; null if they say that it joins. */
  private PeerState.@Nullable Founding flags;

  private List<MemberAddress> listed = List.of();

  // On its disk.
  private PeerState.@Nullable Founding vote;
  private @Nullable Identity identity;
  private final TreeSet<NodeId> roster = new TreeSet<>();
  private int appliedConfiguration;

  private @Nullable Newcomer newcomer;
  private final TreeSet<String> asking = new TreeSet<>();
  private final TreeMap<String, Connection> connections = new TreeMap<>();
  private long process;
  private boolean isUp;
  private boolean wasRefused;

  Host(FoundingTrial trial, MemberAddress address) {
    this.trial = trial;
    this.address = address;
  }

  boolean hasNode() {
    return identity != null;
  }

  boolean wasRefused() {
    return wasRefused;
  }

  /** Starts on an empty disk, as a founder. */
  void found(Charter charter, NodeId self) {
    wipe();
    flags = new PeerState.Founding(charter, self);
    restart();
  }

  /** Starts on an empty disk, to join these members. */
  void join(Membership members) {
    wipe();
    flags = null;
    listed = List.copyOf(members.addresses().values());
    restart();
  }

  /** Stops, and loses its disk. */
  void wipe() {
    stop();
    note("is empty");
    vote = null;
    identity = null;
    roster.clear();
    appliedConfiguration = 0;
    wasRefused = false;
  }

  private void stop() {
    process++;
    isUp = false;
    newcomer = null;
    asking.clear();
    connections.clear();
  }

  private void restart() {
    restartAfter(trial.downtime());
  }

  void restartAfter(long nanos) {
    stop();
    after(
        nanos,
        () -> {
          isUp = true;
          if (identity != null) {
            roster.add(identity.self());
            trial.oracle.runs(identity.self());
          } else if (flags == null) {
            newcomer = Newcomer.joining(address, listed);
          } else {
            newcomer =
                Newcomer.founding(
                    vote == null ? flags : vote, trial.needsAll, trial.rng.next(), this::save);
          }
          if (newcomer != null && trial.backup instanceof Supplier<ArchiveCheck> check) {
            newcomer =
                newcomer.replacesLostMembers(
                    new Applicant(trial.rng.next(), address),
                    flags != null && flags.charter().hasData() ? ArchiveCheck.none() : check.get());
          }
          turn();
        });
  }

  /** A crash before or after the write ends the process; the rest of its turn has no effect. */
  private void save(PeerState.Founding next) {
    if (isUp && !crashes(0.05)) {
      vote = next;
      note(
          "promised "
              + next.promised()
              + ", accepted "
              + next.clusterId()
              + " in "
              + next.accepted());
      crashes(0.05);
    }
  }

  private boolean crashes(double chance) {
    boolean does = trial.fails(chance);
    if (does) {
      note("crashes");
      restart();
    }
    return does;
  }

  private void turn() {
    after(identity == null ? TURN : 5 * TURN, this::turn);
    if (crashes(0.01)) {
      return;
    }
    Newcomer deciding = newcomer;
    if (deciding == null) {
      callMembers();
      return;
    }
    deciding.peers().stream().filter(asking::add).forEach(peer -> ask(deciding, peer));
    Decision decision = deciding.decide(trial.scheduler.nowNanos());
    switch (isUp ? decision : new Decision.Wait()) {
      case Decision.Wait() -> {}
      case Decision.Restore(var archive) -> {
        PeerState.Founding empty = Objects.requireNonNull(flags);
        found(new Charter(empty.charter().members(), "", archive), empty.node());
      }
      case Decision.Refuse(var why) -> {
        note("is refused: " + why);
        wasRefused = true;
        restart();
      }
      case Decision.Start(var found) -> {
        note("is " + found.self() + " of cluster " + found.clusterId());
        trial.oracle.decided(address, flags == null ? null : flags.charter(), found);
        if (flags != null && flags.charter().hasData()) {
          trial.oracle.restored(address, deciding.foundingLevel());
        }
        if (!crashes(0.3)) {
          identity = found;
          restart();
        }
      }
    }
  }

  private void ask(Newcomer deciding, String peer) {
    after(
        trial.delay(),
        () -> {
          Host other = connect(peer);
          Answer answer =
              other == null
                  ? Answer.failure(new PeerState.Silent("lost", false))
                  : other.answer(this);
          after(
              trial.delay(),
              () -> {
                asking.remove(peer);
                if (deciding.answered(peer, answer)) {
                  connections.remove(peer);
                }
              });
        });
  }

  /** Null if the question is lost. Only a new connection resolves the name. */
  private @Nullable Host connect(String peer) {
    Host other =
        trial.reach(
            this,
            connections.remove(peer) instanceof Connection open && open.process == open.to.process
                ? open.to.address.peer()
                : trial.names.resolve(address.peer(), peer));
    if (other != null && other.isUp) {
      connections.put(peer, new Connection(other, other.process));
    }
    return other;
  }

  private Answer answer(Host caller) {
    PeerState state = stateFor(caller);
    if (state instanceof PeerState.Silent) {
      return Answer.failure(state);
    }
    return new Answer(
        state, Sender.of(address.peer(), address, identity == null ? null : identity.self()));
  }

  private PeerState stateFor(Host caller) {
    if (newcomer != null) {
      newcomer.calledBy(caller.address.peer(), trial.scheduler.nowNanos());
      return newcomer.state();
    }
    return isUp && identity != null
        ? new PeerState.Running(
            identity.clusterId(), identity.charter(), members(), List.copyOf(roster))
        : new PeerState.Silent("down", false);
  }

  private void callMembers() {
    if (!trial.fails(0.8)) {
      appliedConfiguration = trial.oracle.configurations().size() - 1;
    }
    for (MemberAddress member : members().addresses().values()) {
      Host other = trial.reach(this, trial.names.resolve(address.peer(), member.peer()));
      if (other != null
          && other.stateFor(this) instanceof PeerState.Running running
          && other.address.equals(member)) { // Links check the ids of both ends.
        roster.addAll(running.haveRun());
      }
    }
  }

  private Membership members() {
    return trial.oracle.configurations().get(appliedConfiguration);
  }

  /** Does nothing if the process has ended by then. */
  private void after(long nanos, Runnable action) {
    long own = process;
    trial.scheduler.after(
        nanos,
        () -> {
          if (process == own) {
            action.run();
          }
        });
  }

  private void note(String event) {
    trial.trace.note(address.peer() + " " + event);
  }
}
