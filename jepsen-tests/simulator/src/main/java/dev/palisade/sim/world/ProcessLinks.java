package dev.palisade.sim.world;

import dev.palisade.raft.EntryIds;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.detect.LinkErrors;
import dev.palisade.raft.log.CorruptLogException;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import dev.palisade.raft.replica.spi.StateReport;
import dev.palisade.raft.replica.spi.Transport;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Oracles;
import dev.palisade.sim.oracle.Violation;
import java.io.IOException;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The links of a process to its peers, which read entries from the log. The oracles learn what the
 * process tells its peers with each message. Not thread-safe.
 */
final class ProcessLinks implements Transport {
  /**
   * How long a process may continue after a link found damage, because it takes a moment to end.
   */
  private static final long MAY_GO_ON_NANOS = 1_000_000_000;

  private final SimNode node;
  private final SimProcess process;
  private final Wal wal;
  private final World world;
  private final TreeMap<NodeId, LinkErrors> errors = new TreeMap<>();

  ProcessLinks(SimNode node, SimProcess process, Wal wal) {
    this.node = node;
    this.process = process;
    this.wal = wal;
    this.world = node.world();
  }

  @Override
  public void send(NodeId to, Message message) {
    if (node.hasLostItsLog()) {
      throw new Violation(
          Oracle.EMPTY_START,
          "%s sends %s to %s, although it has run on another disk"
              .formatted(node.id(), message, to));
    }
    EntryIds wanted = message instanceof Message.Append append ? append.entries() : null;
    if (wanted == null || wanted.isEmpty()) {
      promise(to, message);
      world.carry(node.id(), process.roster().folder(), to, message, EntryBatch.none(1));
    } else {
      sendEntries(to, (Message.Append) message, wanted);
    }
  }

  /**
   * Like a production link: reads entries in memory at once, and those on disk later, when they may
   * already be deleted.
   */
  private void sendEntries(NodeId to, Message.Append append, EntryIds wanted) {
    Delays delays = node.delays();
    Optional<EntryBatch> recent = delays.sendsAtOnce() ? wal.readRecent(wanted) : Optional.empty();
    if (recent.isPresent()) {
      carryEntries(to, append, recent.get());
    } else {
      node.run(process, delays.thinkNanos(), () -> sendEntries(to, append));
    }
  }

  private void sendEntries(NodeId to, Message.Append append) {
    try {
      wal.read(append.entries()).ifPresent(entries -> carryEntries(to, append, entries));
    } catch (CorruptLogException e) {
      // Like a production link: drops the message; the log has already reported the damage.
      world.counts().damageFoundByALink();
      node.run(process, MAY_GO_ON_NANOS, () -> goesOn(e));
    } catch (IOException e) {
      node.failed(process, e);
    }
  }

  private void carryEntries(NodeId to, Message.Append append, EntryBatch entries) {
    oracles().logs().sent(node.id(), append.base(), entries);
    world.carry(node.id(), process.roster().folder(), to, append, entries);
  }

  private void goesOn(CorruptLogException damage) {
    throw new Violation(
        Oracle.DAMAGE,
        "%s still runs %d ms after a link found its log damaged: %s"
            .formatted(node.id(), MAY_GO_ON_NANOS / 1_000_000, damage.getMessage()));
  }

  private void promise(NodeId to, Message message) {
    NodeId id = node.id();
    switch (message) {
      case Message.Vote(var term, _, _) -> oracles().logs().promised(id, term, id);
      case Message.VoteReply(var term, var granted) when granted ->
          oracles().logs().promised(id, term, to);
      case Message.AppendReply(var term, _, _) -> oracles().logs().promised(id, term, null);
      case Message.Heartbeat(var term, _, var round, _, _) ->
          oracles().rounds().asked(id, to, term, round);
      case Message.HeartbeatReply(var term, var round) ->
          oracles().rounds().answered(id, to, term, round);
      default -> {}
    }
  }

  @Override
  public void ask(NodeId to, SnapshotMessage.Question question) {
    world.carry(node.id(), to, question);
  }

  @Override
  public void answer(NodeId to, SnapshotMessage.Answer answer) {
    world.carry(node.id(), to, answer);
  }

  @Override
  public LinkErrors errors(NodeId to) {
    return errors.getOrDefault(to, LinkErrors.NONE);
  }

  @Override
  public void beat(NodeId to, Beat beat) {
    LinkErrors.Cause failing = world.network().failing(node.id(), to);
    if (failing != null) {
      errors.put(to, new LinkErrors(errors(to).count() + 1, failing));
    }
    world.carryAside(
        node.id(),
        to,
        receiver -> {
          SimProcess running = receiver.process();
          if (running != null) {
            running.hears(node.id(), beat);
          }
        });
  }

  @Override
  public void report(NodeId to, StateReport report) {
    world.carry(node.id(), to, report);
  }

  /** A process may outlive them, if the other folders go back in time. */
  private Oracles oracles() {
    return node.world().oracles();
  }
}
