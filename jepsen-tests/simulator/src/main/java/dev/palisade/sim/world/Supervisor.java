package dev.palisade.sim.world;

import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Roster;
import dev.palisade.raft.log.CorruptLogException;
import dev.palisade.raft.log.LogFailedException;
import dev.palisade.raft.log.LogMissingException;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.WalOptions;
import dev.palisade.raft.log.format.LogIdentity;
import dev.palisade.raft.replica.compare.StateDivergedException;
import dev.palisade.raft.replica.roster.IdHasRunException;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Starts the process of a node. When it ends, decides whether it restarts with its state, restarts
 * without it, or never runs again. Not thread-safe.
 */
final class Supervisor {
  private final SimNode node;
  private final World world;
  private final Hardware hardware;
  private final Losses losses;
  private final Rng rng;
  private @Nullable SimProcess process;
  private ProcessState state = ProcessState.DOWN;
  private boolean hasLog;

  private boolean hasLostItsLog;

  /** The durable records of the last process. */
  private Roster lastRoster = Roster.EMPTY;

  /** Whether the disk was wiped, and only the peers keep the node from running on it. */
  private boolean reliesOnPeers;

  /** The highest feature level that the program of the node supports. */
  private int featureLevel;

  Supervisor(SimNode node, Losses losses, Rng rng) {
    this.node = node;
    this.world = node.world();
    this.hardware = node.hardware();
    this.losses = losses;
    this.rng = rng;
    this.featureLevel =
        rng.chance(world.settings().oldProgramChance())
            ? FeatureLevel.BASELINE
            : FeatureLevel.newest();
  }

  void install(int level) {
    featureLevel = level;
  }

  int featureLevel() {
    return featureLevel;
  }

  @Nullable SimProcess process() {
    return process;
  }

  ProcessState state() {
    return state;
  }

  boolean hasLostItsLog() {
    return hasLostItsLog;
  }

  /** The nodes that have run, according to the disk. */
  Roster roster() {
    return process == null ? lastRoster : process.roster().roster();
  }

  /** Starts the process unless it runs or never may run again. */
  void start() {
    if (state != ProcessState.DOWN) {
      return;
    }
    note("starts");
    try {
      startOver(openLog());
    } catch (SimDisk.PowerLost e) {
      losePower();
      world.restartLater(node);
    } catch (StateDamagedException e) {
      quarantine(e.getMessage());
    } catch (CorruptLogException e) {
      corrupt(e);
    } catch (LogMissingException e) {
      note("is lost: its log is gone");
      state = ProcessState.LOST;
    } catch (IdHasRunException e) {
      refused(e);
    } catch (IOException e) {
      note("cannot start: " + e.getMessage());
      end();
      world.restartLater(node);
    } catch (Violation e) {
      throw e;
    } catch (RuntimeException e) {
      throw broken(e);
    }
  }

  private Wal openLog() throws IOException {
    Settings settings = world.settings();
    WalOptions options =
        new WalOptions(
            new LogIdentity(world.clusterId(), node.id()),
            settings.segmentBytes(),
            settings.tailCacheBytes(),
            rng.next());
    Wal wal =
        Wal.open(hardware.disk(), hasLog && !reliesOnPeers ? options.forExistingLog() : options);
    hasLog = true;
    return wal;
  }

  private void startOver(Wal wal) throws IOException {
    if (!reliesOnPeers) {
      world
          .oracles()
          .logs()
          .restarted(node.id(), wal.hardState(), wal.base(), wal.entryIds(), wal.lostUpTo());
    }
    SimProcess started = new SimProcess(node, wal, rng.next());
    state = ProcessState.UP;
    process = started;
    started.start();
    if (wal.lostUpTo() == null) {
      losses.none();
      hardware.disk().repaired();
    }
  }

  /** The process learned that its node is no longer a member. */
  void removed() {
    note("is removed");
    end();
    state = ProcessState.REMOVED;
  }

  /** Kills the process; its writes stay in the page cache. */
  void kill() {
    if (state == ProcessState.UP) {
      note("is killed");
      end();
      world.hints().ended(node);
    }
  }

  /** Ends the process if its program is old; it restarts later with the newest one. */
  boolean upgrade() {
    boolean isOld = featureLevel < FeatureLevel.newest();
    featureLevel = FeatureLevel.newest();
    if (isOld) {
      note("is upgraded");
      kill();
    }
    return isOld;
  }

  void losePower() {
    note("loses power");
    end();
    hardware.losePower();
  }

  /**
   * Replaces the disk by an empty one. If all others know that this node has run, it mostly
   * restarts with the default settings. Otherwise it could reach a majority that cannot know, so
   * its settings expect a log.
   */
  void wipe() {
    note("is wiped");
    end();
    hardware.wipe();
    lastRoster = Roster.EMPTY;
    hasLostItsLog = hasLog;
    reliesOnPeers =
        Rng.of(world.seed(), "default settings").chance(0.75)
            && !world.membership().isOnlyVoter(node.id())
            && world.tried().stream().allMatch(other -> other == node || other.knows(node.id()));
  }

  /** A peer told the process that its id has run. */
  private void refused(IdHasRunException e) {
    if (!hasLostItsLog) {
      throw new Violation(
          Oracle.EMPTY_START, node.id() + " is refused on its only disk: " + e.getMessage());
    }
    note("is lost: its peers know that it has run");
    end();
    state = ProcessState.LOST;
  }

  /** Runs a turn of the process. An exception ends the process, or the run if it is a violation. */
  void run(SimProcess of, SimNode.Turn turn) {
    try {
      turn.run();
    } catch (SimDisk.PowerLost e) {
      losePower();
      world.restartLater(node);
    } catch (LogFailedException e) {
      note("stops: " + e.getMessage());
      end();
      world.hints().ended(node);
      world.restartLater(node);
    } catch (IOException e) {
      failed(of, e);
    } catch (IdHasRunException e) {
      refused(e);
    } catch (StateDamagedException e) {
      quarantine(e.getMessage());
    } catch (Violation e) {
      throw e;
    } catch (RuntimeException e) {
      throw broken(e);
    }
  }

  /** The log could not be read. */
  void failed(SimProcess of, IOException cause) {
    if (process != of) {
      return;
    }
    if (cause instanceof CorruptLogException corrupt) {
      corrupt(corrupt);
    } else if (cause instanceof StateDivergedException) {
      if (!hardware.isDiverged() && !hardware.lacksRow()) {
        throw new Violation(
            Oracle.QUARANTINE,
            node.id() + " drops its state although it is correct: " + cause.getMessage());
      }
      quarantine(cause.getMessage());
    } else {
      throw new Violation(Oracle.INVARIANTS, node.id() + " cannot read its log: " + cause, cause);
    }
  }

  private void corrupt(CorruptLogException e) {
    if (!hardware.hasFlippedBit()) {
      throw new Violation(
          Oracle.INVARIANTS, node.id() + " finds its log damaged, but nothing damaged it: " + e, e);
    }
    note("stops: " + e.getMessage());
    end();
    world.restartLater(node);
  }

  /** Drops the state, and restarts the process without it. */
  void quarantine(@Nullable String why) {
    note("drops its state: " + why);
    end();
    hardware.dropState();
    losses.stateDropped();
    world.restartLater(node);
  }

  private Violation broken(RuntimeException e) {
    return new Violation(Oracle.INVARIANTS, node.id() + " was stopped by " + e, e);
  }

  private void end() {
    SimProcess ended = process;
    if (ended != null) {
      EntryId last = ended.lastDurable();
      world.oracles().logs().stopped(node.id(), last);
      lastRoster = ended.roster().roster();
      process = null;
      ended.edge().processEnded();
    }
    if (state == ProcessState.UP) {
      state = ProcessState.DOWN;
    }
    hardware.processEnded();
    node.stalls().processEnded();
  }

  private void note(String what) {
    world.trace().note(node.id() + " " + what);
  }
}
