package dev.palisade.sim.world;

import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.log.RosterFile;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.replica.roster.RosterKeeper;
import dev.palisade.raft.replica.roster.RosterMessage;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production roster keeper of a process. Its draws are separate from all others. Not
 * thread-safe.
 */
final class ProcessRoster {
  private static final long TURN_NANOS = 100_000;

  private final SimNode node;
  private final SimProcess process;
  private final World world;
  private final Rng rng;
  private final Alarm alarm;
  private final RosterKeeper keeper;
  private boolean isDue;

  ProcessRoster(SimNode node, SimProcess process, Wal wal, long seed) throws IOException {
    this.node = node;
    this.process = process;
    world = node.world();
    if (wal.hardState().term() == 0) {
      world.oracles().applied().startedEmpty(foundingLevel());
    }
    rng = Rng.of(seed, "roster");
    alarm = new Alarm(node, process, this::wake);
    RosterKeeper.Ports ports =
        new RosterKeeper.Ports(
            process.replica()::membership,
            process.replica()::foundersSupport,
            this::send,
            node.hardware().clock(),
            this::wake,
            process);
    keeper =
        new RosterKeeper(
            node.id(), node.featureLevel(), wal.hardState(), openFile(), rng.next(), ports);
  }

  /** A real bootstrap records the founders' level in the folder that it installs. */
  private RosterFile openFile() throws IOException {
    RosterFile file = RosterFile.open(node.hardware().disk());
    if ((node.replacesLostMembers() || world.isFoundedByMajority())
        && file.content().equals(new RosterFile.Content(Roster.EMPTY, null, 0))) {
      file.write(new RosterFile.Content(Roster.EMPTY, null, foundingLevel()));
    }
    return file;
  }

  private int foundingLevel() {
    return world.isFoundedByMajority() ? FeatureLevel.OLDEST : node.featureLevel();
  }

  long folder() {
    return keeper.folder();
  }

  /** The durable records. */
  Roster roster() {
    return keeper.roster();
  }

  boolean takesPart() {
    return keeper.takesPart();
  }

  /** Whether the replica may take this message. */
  boolean admits(NodeId from, long folder, Message message) {
    boolean isAdmitted = keeper.admits(from, folder, message);
    if (isAdmitted && !roster().has(from) && process.replica().membership().isMember(from)) {
      throw new Violation(
          Oracle.EMPTY_START,
          "%s takes %s of %s, but has no durable record that it has run"
              .formatted(node.id(), message, from));
    }
    return isAdmitted;
  }

  /** Gives the keeper a turn soon. */
  void wake() {
    if (!isDue) {
      isDue = true;
      node.run(process, TURN_NANOS + node.hardware().slowDiskNanos(), this::turn);
    }
  }

  private void turn() {
    long stalledNanos = node.hardware().stalledNanos();
    if (stalledNanos > 0) {
      node.run(process, Math.min(stalledNanos, Stalls.LOOK_AGAIN_NANOS), this::turn);
      return;
    }
    isDue = false;
    keeper.runOnce();
    alarm.ringAt(keeper.nextDeadlineNanos());
  }

  private void send(NodeId to, RosterMessage message) {
    SimNode receiver = world.node(to);
    long folder = folder();
    world
        .network()
        .carryAside(
            node.id(),
            to,
            rng,
            () -> receiver.deliver(() -> arrive(receiver.process(), folder, message)));
  }

  private void arrive(@Nullable SimProcess receiver, long folder, RosterMessage message) {
    if (receiver != null) {
      receiver.roster().keeper.received(node.id(), folder, message);
    }
  }
}
