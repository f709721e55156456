package dev.palisade.sim.world;

import dev.palisade.checker.internal.causal.Stamp;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.CoreConfig;
import dev.palisade.raft.core.Effect;
import dev.palisade.raft.core.Event;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import dev.palisade.raft.replica.spi.StateReport;
import dev.palisade.sim.oracle.Oracles;
import dev.palisade.sim.oracle.RestoredRevisions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A cluster and its surroundings, created from one seed. Not thread-safe; worlds share nothing. */
public final class World {
  private final long seed;
  private final Settings settings;
  private final ServerSettings server;
  private @Nullable SimArchive archive;
  private final Scheduler scheduler = new Scheduler();
  private final Trace trace;
  private final RestoredRevisions revisions = new RestoredRevisions();
  private Oracles oracles = newOracles();
  private int forgottenLeaders;
  private final Network network;
  private Membership membership;
  private final Configurations configurations;
  private final List<SimNode> nodes = new ArrayList<>();
  private final List<Consumer<SimNode>> atNextLeader = new ArrayList<>();
  private final Rng rng;
  private final Counts counts = new Counts();
  private final Hints hints;
  private final @Nullable CausalClocks causality;
  private CostModel costs = CostModel.NONE;
  private Reactions reactions = Reactions.NONE;
  private Bounds bounds = Bounds.STANDARD;
  private long clusterId = 7;
  private boolean pinsClients;
  private boolean trustsClocks;
  private boolean isFoundedByMajority;

  /**
   * @param listener gets the trace as text; null for none
   */
  public World(
      long seed, Settings settings, ServerSettings server, @Nullable Consumer<String> listener) {
    this.seed = seed;
    this.settings = settings;
    this.server = server;
    this.trace = new Trace(scheduler, listener);
    trace.remark(() -> "settings: " + server);
    trace.remark(settings::toString);
    this.network = new Network(scheduler, seed);
    this.rng = Rng.of(seed, "world");
    this.hints = new Hints(this);
    List<NodeId> ids = new ArrayList<>();
    for (int i = 1; i <= settings.nodes(); i++) {
      ids.add(new NodeId(i));
    }
    membership = Membership.ofVoters(ids);
    configurations = new Configurations(membership);
    for (int i = 1; i <= settings.spares(); i++) {
      ids.add(new NodeId(settings.nodes() + i));
    }
    causality = listener == null ? null : new CausalClocks(ids.size());
    ids.forEach(id -> nodes.add(new SimNode(this, id)));
  }

  private Oracles newOracles() {
    return new Oracles(
        2 * CoreConfig.Timeouts.DEFAULT.electionNanos() + 1_000_000_000, scheduler::nowNanos);
  }

  RestoredRevisions revisions() {
    return revisions;
  }

  /** The id of the cluster that runs on the machines now. */
  public long clusterId() {
    return clusterId;
  }

  /**
   * Another cluster takes over the machines. It shares the log up to this entry with the old one,
   * has oracles of its own, and gets none of the old one's messages.
   */
  void replaceCluster(EntryId shared) {
    Oracles old = oracles;
    oracles = newOracles();
    oracles.applied().continueFrom(old.applied(), shared.index());
    clusterId++;
  }

  /** The oracles forget what happened after this entry. No running node has seen that. */
  public void goBack(long sharedIndex) {
    Oracles old = oracles;
    oracles = newOracles();
    oracles.applied().goBackTo(old.applied(), sharedIndex);
    oracles.logs().appliedIn(0, sharedIndex);
    oracles.reports().continueFrom(old.reports());
    forgottenLeaders += old.elections().count();
  }

  /** The terms that had a leader, also before the cluster went back. */
  public int leaders() {
    return forgottenLeaders + oracles.elections().count();
  }

  /** The founders begin as those of 0.5.0 did: with a majority, and at the oldest level. */
  public void foundByMajority() {
    isFoundedByMajority = true;
  }

  boolean isFoundedByMajority() {
    return isFoundedByMajority;
  }

  /** Nodes that start from now on take their own time for the majority's until they know better. */
  public void trustClocks() {
    trustsClocks = true;
  }

  boolean trustsClocks() {
    return trustsClocks;
  }

  /** Most clients that start from now on stay on one node, and ask for no redirects. */
  public void pinClients() {
    pinsClients = true;
  }

  /** Clients that start from now on go to the leader. */
  public void stopPinning() {
    pinsClients = false;
  }

  public boolean pinsClients() {
    return pinsClients;
  }

  /** The limits of the state machines. */
  public Bounds bounds() {
    return bounds;
  }

  /** Sets the limits of the state machines; call it before the nodes start. */
  public void bounds(Bounds now) {
    bounds = now;
  }

  public long seed() {
    return seed;
  }

  public Settings settings() {
    return settings;
  }

  ServerSettings server() {
    return server;
  }

  /** The costs of work; {@link CostModel#NONE} unless {@link #costs(CostModel)} was called. */
  CostModel costs() {
    return costs;
  }

  /** From now on, work takes time. */
  public void costs(CostModel now) {
    costs = now;
  }

  Reactions reactions() {
    return reactions;
  }

  /** Sets what the nodes do about verdicts; call it before they start. */
  public void reactions(Reactions now) {
    reactions = now;
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  public Trace trace() {
    return trace;
  }

  public Oracles oracles() {
    return oracles;
  }

  public Counts counts() {
    return counts;
  }

  public Network network() {
    return network;
  }

  /** The hints that nodes get when another node's process ends. */
  public Hints hints() {
    return hints;
  }

  /** The voters at the start. */
  public Membership membership() {
    return membership;
  }

  /** Gives the first voters addresses; call it before the nodes start. */
  public void addresses(Map<NodeId, MemberAddress> first) {
    membership = membership.withAddresses(first);
  }

  /** The configurations that may be in force now. */
  public Configurations configurations() {
    return configurations;
  }

  /** All nodes by id, including those that are not members yet. */
  public List<SimNode> nodes() {
    return nodes;
  }

  public SimNode node(NodeId id) {
    return nodes.get(id.value() - 1);
  }

  /** The members that the leader knows and that run or may run again. */
  public List<SimNode> survivors() {
    SimNode leader = leader();
    Replica<?> replica = leader == null ? null : leader.replica();
    Membership now = replica == null ? membership : replica.membership();
    return nodes.stream()
        .filter(node -> now.isMember(node.id()) && node.processState() != ProcessState.LOST)
        .toList();
  }

  /** The nodes that were started at least once. */
  public List<SimNode> begun() {
    return nodes.stream().filter(SimNode::isBegun).toList();
  }

  /**
   * The nodes that clients try while they know no leader. The process of a removed node has ended,
   * so its machine refuses connections and clients try the next node at once.
   */
  public List<SimNode> tried() {
    return nodes.stream()
        .filter(SimNode::isBegun)
        .filter(node -> node.processState() != ProcessState.REMOVED)
        .toList();
  }

  /** Whether this entry may be durable on a majority of the voters. */
  boolean isAtMajority(Membership voters, EntryId id) {
    return Configurations.isMajority(
        voters, voter -> node(voter).mayHold(id, oracles.logs().lastDurable(voter)));
  }

  /**
   * Whether the cluster would still have a majority of undamaged voters without this one. A founder
   * that is still empty cannot replace one that has run, because it may be a wiped member itself.
   */
  public boolean canLose(NodeId node) {
    boolean hasRun = node(node).hasRun();
    return configurations.isMajority(
        id -> !id.equals(node) && node(id).isSound() && (!hasRun || node(id).hasRun()));
  }

  /** The leader of the newest term that has one; null if there is none. */
  public @Nullable SimNode leader() {
    SimNode newest = null;
    long newestTerm = 0;
    for (SimNode node : nodes) {
      Replica<?> replica = node.replica();
      if (replica != null && node.leads() && replica.status().term() > newestTerm) {
        newest = node;
        newestTerm = replica.status().term();
      }
    }
    return newest;
  }

  /** Requests a change of the membership from a leader, and tells the oracles. */
  public void change(SimNode leader, Replica<?> replica, Event.MembershipRequested request) {
    change(leader, replica, request, _ -> {});
  }

  /** The same for a caller that waits for the outcome. */
  void change(
      SimNode leader,
      Replica<?> replica,
      Event.MembershipRequested request,
      Consumer<Effect.Outcome> ended) {
    Membership target = request.target();
    boolean isForced = request.caution() == Event.Caution.FORCE;
    configurations.asked(target);
    leader.deliver(
        () -> {
          oracles.contacts().asked(leader.id(), target.voters(), isForced);
          replica.change(
              request,
              (outcome, detail) -> {
                trace.note("change to " + target + ": " + outcome + ", " + detail);
                oracles.contacts().answered(leader.id(), target.voters(), isForced);
                switch (outcome) {
                  case DONE -> {
                    configurations.done(target);
                    counts.membershipChanged();
                  }
                  case REFUSED, LEARNER_BEHIND, NO_MAJORITY -> configurations.refused(target);
                  case UNKNOWN -> {}
                }
                ended.accept(outcome);
              });
        });
  }

  /** Runs an action on the next leader. */
  public void atNextLeader(Consumer<SimNode> action) {
    atNextLeader.add(action);
  }

  void leads(SimNode node) {
    List<Consumer<SimNode>> actions = List.copyOf(atNextLeader);
    atNextLeader.clear();
    actions.forEach(action -> action.accept(node));
  }

  /** A process that ended is restarted after some time, as a service manager would. */
  void restartLater(SimNode node) {
    scheduler.after(rng.between(50_000_000, 3_000_000_000L), node::start);
  }

  void carry(NodeId from, NodeId to, SnapshotMessage message) {
    trace.note(5, message.reference().hashCode(), () -> from + " → " + to + " " + show(message));
    long sentIn = clusterId;
    network.carry(
        from,
        to,
        () -> {
          SimNode receiver = node(to);
          Replica<?> replica = receiver.replica();
          if (replica != null && sentIn == clusterId) {
            receiver.deliver(
                () -> {
                  switch (message) {
                    case SnapshotMessage.Question question ->
                        replica.snapshotter().asked(from, question);
                    case SnapshotMessage.Answer answer ->
                        replica.snapshotter().answered(from, answer);
                  }
                });
          }
        });
  }

  private static String show(SnapshotMessage message) {
    return message instanceof SnapshotMessage.Bytes bytes
        ? "Bytes[reference=%s, part=%s, offset=%d, %d bytes]"
            .formatted(bytes.reference(), bytes.part(), bytes.offset(), bytes.bytes().remaining())
        : message.toString();
  }

  void carry(NodeId from, NodeId to, StateReport report) {
    trace.note(6, report.at().index(), () -> from + " → " + to + " " + report);
    long sentIn = clusterId;
    network.carry(
        from,
        to,
        () -> {
          SimNode receiver = node(to);
          Replica<?> replica = receiver.replica();
          if (replica != null && sentIn == clusterId) {
            receiver.deliver(() -> replica.receive(from, report));
          }
        });
  }

  void carry(NodeId from, NodeId to, ForwardFrame frame) {
    if (node(from).stalls().isHollow() || node(to).stalls().isHollow()) {
      return;
    }
    trace.note(
        7, frame.getSerializedSize(), () -> from + " → " + to + " " + ProcessPeers.show(frame));
    long sentIn = clusterId;
    network.carry(
        from,
        to,
        () -> {
          ProcessEdge receiver = node(to).edge();
          if (receiver != null && sentIn == clusterId) {
            node(to).deliver(() -> receiver.received(from, frame));
          }
        });
  }

  /** Carries a message between detectors, which changes nothing else in the run. */
  public void carryAside(NodeId from, NodeId to, Consumer<SimNode> arrival) {
    network.carryAside(from, to, () -> node(to).deliver(() -> arrival.accept(node(to))));
  }

  void carry(NodeId from, long folder, NodeId to, Message message, EntryBatch entries) {
    boolean isHeartbeat =
        message instanceof Message.Heartbeat || message instanceof Message.HeartbeatReply;
    if (!isHeartbeat && (node(from).stalls().isHollow() || node(to).stalls().isHollow())) {
      return;
    }
    int level = node(from).featureLevel();
    long run = node(from).process() instanceof SimProcess sender ? sender.run() : 0;
    long sentIn = clusterId;
    Stamp stamp = causality == null ? null : causality.sent(from);
    trace.note(
        1,
        (from.value() * 8L + to.value()) * 1_000_003 + message.term(),
        () -> from + " → " + to + " " + message + "  " + stamp);
    network.carry(
        from,
        to,
        message instanceof Message.Append ? node(to).stalls().entriesDelayNanos() : 0,
        () -> {
          SimProcess receiver = node(to).process();
          if (receiver != null && sentIn == clusterId) {
            receiver.hears(from, level, run);
            node(to)
                .deliver(
                    () -> {
                      if (!receiver.roster().admits(from, folder, message)) {
                        return;
                      }
                      if (!node(to).oldCopy().admits(receiver, message)) {
                        return;
                      }
                      receiver.replica().receive(from, message, entries);
                      receiver.received(from);
                      if (causality != null && stamp != null) {
                        causality.received(to, stamp);
                      }
                    });
          }
        });
  }

  /** Gives the cluster a continuous backup; before its nodes start. */
  public void archive(SimArchive target) {
    archive = target;
  }

  public Optional<SimArchive> archive() {
    return Optional.ofNullable(archive);
  }
}
