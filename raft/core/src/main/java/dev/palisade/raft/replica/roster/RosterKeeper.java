package dev.palisade.raft.replica.roster;

import dev.palisade.raft.HardState;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.log.LogFailedException;
import dev.palisade.raft.log.RosterFile;
import dev.palisade.raft.replica.spi.ReplicaListener;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node with an empty folder out of its cluster if its id has run. Every node keeps a {@link
 * Roster} of the members that have run, and tells it to the others. A node with an empty folder
 * asks for their rosters first, and stops if it is on one:
 *
 * <pre>
 *   n2: empty folder 7f…            -> Question to n1 and n3
 *   n1: Question                    -> Known {n1=a4… n2=c9… n3=05…}
 *   n2: Known with a record of n2   -> IdHasRunException
 * </pre>
 *
 * <ul>
 *   <li>K1: a node neither sends nor takes a message of the algorithm before its own record is
 *       durable; {@link FirstStart} decides when it may write it. It sends no beat either.
 *   <li>K2: a node takes a member's messages only when its record of that member is durable. So a
 *       node that has counted a vote or an acknowledgement knows that its sender has run.
 *   <li>K3: a node takes no message from another folder than the one on record.
 *   <li>K4: a folder that was refused stays refused.
 * </ul>
 *
 * <p>A node whose settings name no other member has nobody to ask, and begins. It stops when a node
 * that knows its id reaches it.
 *
 * <p>A passive actor that waits for the disk: one thread calls {@link #runOnce} and {@link
 * #nextDeadlineNanos}; any thread may call the other methods.
 */
public final class RosterKeeper {
  private static final long ASK_EVERY_NANOS = 100_000_000;
  private static final long TELL_EVERY_NANOS = 1_000_000_000;

  /** Further input is dropped; peers repeat all of it. */
  private static final int MOST_WAITING = 256;

  /**
   * The surroundings of a keeper.
   *
   * @param membership the configuration in force; any thread calls it
   * @param foundingLevel gets the feature level at which this node's cluster begins to serve
   * @param send sends to a peer, or drops the message
   * @param signal is called when a turn is due; must not block
   */
  public record Ports(
      Supplier<Membership> membership,
      IntConsumer foundingLevel,
      BiConsumer<NodeId, RosterMessage> send,
      TimeSource time,
      Runnable signal,
      ReplicaListener listener) {}

  private final NodeId self;
  private final int supportedLevel;
  private final long folder;
  private final RosterFile file;
  private final Ports ports;
  private final ArrayBlockingQueue<Runnable> waiting = new ArrayBlockingQueue<>(MOST_WAITING);

  /** Whether the folder was empty when this process started. */
  private final boolean startedEmpty;

  /** The members whose rosters have agreed with this folder since this process started. */
  private final TreeSet<NodeId> agreeing = new TreeSet<>();

  /** Null once this node has begun. */
  private @Nullable FirstStart firstStart;

  /** With the records that this turn will write. */
  private Roster roster;

  /** See {@link RosterFile.Content#foundingLevel}. */
  private int foundingLevel;

  /** The folders with which the cluster was founded, if this process took part in that. */
  private Roster cofounders = Roster.EMPTY;

  private volatile @Nullable String obstacle;
  private volatile Roster durable;
  private volatile boolean takesPart;
  private long nextSendNanos;

  /**
   * @param supportedLevel the highest feature level that this program supports
   * @param hardState of the log; that of an empty folder has no term
   * @param random becomes the id of the folder if that is empty; another number after each start
   * @throws IdHasRunException if this folder was refused before
   * @throws IOException if the disk fails
   */
  public RosterKeeper(
      NodeId self,
      int supportedLevel,
      HardState hardState,
      RosterFile file,
      long random,
      Ports ports)
      throws IOException {
    this.self = self;
    this.supportedLevel = supportedLevel;
    this.file = file;
    this.ports = ports;
    roster = file.content().roster();
    foundingLevel = file.content().foundingLevel();
    durable = roster;
    startedEmpty = !roster.has(self) && hardState.term() == 0;
    NodeId refusedBy = file.content().refusedBy();
    if (refusedBy != null && (startedEmpty || roster.has(self))) {
      throw new IdHasRunException(self, refusedBy); // Keeps K4.
    }
    long drawn = Roster.folderId(random);
    folder = roster.folders().getOrDefault(self, startedEmpty ? drawn : Roster.OLDER_FOLDER);
    nextSendNanos = ports.time().monotonicNanos();
    if (startedEmpty) {
      firstStart = new FirstStart(self, ports.membership().get(), supportedLevel, foundingLevel);
    } else if (!roster.has(self)) {
      recordWhatTheLogProves(hardState);
    }
    try {
      settle(nextSendNanos);
    } catch (LogFailedException e) {
      throw new IOException(e.getMessage(), e); // Like any other failure before the first turn.
    }
  }

  /**
   * The log is older than the roster. Once a cluster has raised its level, it may have served, so
   * all voters count as having run. That also refuses a founder that has never started, which errs
   * on the safe side: the operator replaces it.
   */
  private void recordWhatTheLogProves(HardState hardState) {
    record(self, folder);
    Membership membership = ports.membership().get();
    if (membership.hasRaisedLevel()) {
      membership.members().stream()
          .filter(membership::isVoter)
          .forEach(voter -> record(voter, Roster.UNKNOWN_FOLDER));
    }
    NodeId vote = hardState.vote();
    if (vote != null) {
      record(vote, Roster.UNKNOWN_FOLDER);
    }
  }

  /** The id of this node's folder, which its links name to the peers. */
  public long folder() {
    return folder;
  }

  /** The records that are durable. */
  public Roster roster() {
    return durable;
  }

  /** Whether this node may send messages and beats, and serve reads of its own state. */
  public boolean takesPart() {
    return takesPart;
  }

  /** Why this node does not take part yet, and what to do; null if nothing needs doing. */
  public @Nullable String obstacle() {
    return obstacle;
  }

  /**
   * Whether the replica may take this message. If not, drop it: its sender repeats it.
   *
   * @param senderFolder the folder that the sender's link names
   */
  public boolean admits(NodeId from, long senderFolder, Message message) {
    if (!takesPart) {
      later(() -> overheard(from, message));
      return false; // Keeps K1.
    }
    Roster known = durable;
    if (known.has(from) || !ports.membership().get().isMember(from)) {
      return !known.contradicts(from, senderFolder); // Keeps K3.
    }
    later(() -> record(from, senderFolder));
    return false; // Keeps K2.
  }

  /** A message of a peer's keeper arrived. */
  public void received(NodeId from, long senderFolder, RosterMessage message) {
    later(
        () -> {
          switch (message) {
            case RosterMessage.Question() -> asked(from, senderFolder);
            case RosterMessage.Known known -> told(from, senderFolder, known);
          }
        });
  }

  /** When a turn is due even without input, in monotonic nanoseconds. */
  public long nextDeadlineNanos() {
    return nextSendNanos;
  }

  /**
   * Runs a turn.
   *
   * @return whether there was anything to do
   * @throws IdHasRunException if this node must stop, and never start on this folder again
   * @throws LogFailedException if the disk failed: the process must stop
   */
  public boolean runOnce() {
    long now = ports.time().monotonicNanos();
    int inputs = waiting.size();
    if (inputs == 0 && now - nextSendNanos < 0) {
      return false;
    }
    for (int i = 0; i < inputs; i++) {
      waiting.remove().run();
    }
    settle(now);
    if (now - nextSendNanos >= 0) {
      send(now);
    }
    return true;
  }

  private void later(Runnable input) {
    if (waiting.offer(input)) {
      ports.signal().run();
    }
  }

  private void overheard(NodeId from, Message message) {
    FirstStart asking = firstStart;
    if (asking == null) {
      return;
    }
    if (message instanceof Message.Heartbeat heartbeat && heartbeat.commitIndex() > 0) {
      throw refusedBy(from); // A leader announces only what the receiver has acknowledged.
    }
    asking.expect(from);
  }

  private void asked(NodeId from, long senderFolder) {
    boolean isCofounder =
        cofounders.folders().get(from) instanceof Long founded && founded == senderFolder;
    ports.send().accept(from, known(senderFolder, isCofounder ? cofounders : Roster.EMPTY));
  }

  private void told(NodeId from, long senderFolder, RosterMessage.Known known) {
    Membership membership = ports.membership().get();
    FirstStart asking = firstStart;
    if (asking != null ? known.roster().has(self) : isExposedBy(from, known.roster())) {
      throw refusedBy(from);
    }
    if (roster.contradicts(from, senderFolder)) {
      if (known.roster().has(from)) {
        String why = "it runs on another data folder than before; stop it, and replace it";
        ports.listener().messageRefused(from, why);
      }
      return;
    }
    if (membership.isMember(from)) {
      agreeing.add(from);
    }
    if (asking != null && known.askedBy() == folder) {
      asking.answered(from, senderFolder, known, ports.time().monotonicNanos());
    } else if (asking != null) {
      asking.expect(from);
    }
    // A node that still asks does not know the members yet.
    known
        .roster()
        .folders()
        .forEach(
            (node, itsFolder) -> {
              if (asking != null || membership.isMember(node)) {
                record(node, itsFolder);
              }
            });
  }

  /**
   * Whether this node began without a peer that knows its earlier folder. Only the first word of a
   * member counts, and only in the process that began, so that a faulty peer cannot stop an
   * established node. A node that is alone in its configuration had nobody to ask, and believes
   * anybody.
   */
  private boolean isExposedBy(NodeId peer, Roster itsRoster) {
    Membership membership = ports.membership().get();
    return startedEmpty
        && itsRoster.contradicts(self, folder)
        && !agreeing.contains(peer)
        && (membership.isMember(peer) || membership.members().size() == 1);
  }

  private IdHasRunException refusedBy(NodeId witness) {
    takesPart = false;
    file.write(new RosterFile.Content(durable, witness, foundingLevel));
    return new IdHasRunException(self, witness);
  }

  private void record(NodeId node, long itsFolder) {
    roster = roster.with(node, itsFolder, ports.membership().get());
  }

  /** Begins if it may, and writes the new records; the peers hear of them at once. */
  private void settle(long nowNanos) {
    if (firstStart != null && firstStart.mayBegin(nowNanos)) {
      foundingLevel = firstStart.foundingLevel();
      cofounders = firstStart.cofounders();
      firstStart = null;
      record(self, folder);
    }
    if (!roster.equals(durable)) {
      file.write(new RosterFile.Content(roster, null, foundingLevel));
      durable = roster;
      nextSendNanos = nowNanos;
    }
    FirstStart asking = firstStart;
    // A founder that still asks must serve nothing, whatever the others will turn out to support.
    ports
        .foundingLevel()
        .accept(asking != null && asking.isFounder() ? supportedLevel : foundingLevel);
    obstacle = asking == null ? null : asking.obstacle();
    takesPart = asking == null;
  }

  private void send(long nowNanos) {
    FirstStart asking = firstStart;
    if (asking != null) {
      asking.peers().forEach(peer -> ports.send().accept(peer, new RosterMessage.Question()));
      nextSendNanos = nowNanos + ASK_EVERY_NANOS;
      return;
    }
    RosterMessage known = known(Roster.UNKNOWN_FOLDER, Roster.EMPTY);
    for (NodeId member : ports.membership().get().members()) {
      if (!member.equals(self)) {
        ports.send().accept(member, known);
      }
    }
    nextSendNanos = nowNanos + TELL_EVERY_NANOS;
  }

  private RosterMessage.Known known(long askedBy, Roster founded) {
    List<NodeId> voters = ports.membership().get().voters();
    return new RosterMessage.Known(askedBy, voters, roster, supportedLevel, foundingLevel, founded);
  }
}
