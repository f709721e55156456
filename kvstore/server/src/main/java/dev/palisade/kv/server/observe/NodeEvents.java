package dev.palisade.kv.server.observe;

import dev.palisade.kv.admin.CountedEvent;
import dev.palisade.kv.admin.EventCounts;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.kv.trace.Tracing;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.LogLimiter;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.core.Effect.RoleChanged;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.detect.Verdict;
import dev.palisade.raft.log.LogDamage;
import dev.palisade.raft.replica.spi.ReplicaListener;
import dev.palisade.raft.replica.spi.StateComparison;
import dev.palisade.raft.replica.spi.TracedEntry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gets the events of the replica, passes them on, and logs them. */
public final class NodeEvents implements ReplicaListener {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  private final Leadership leadership;
  private final ClientLoop clients;
  private final Runnable removed;
  private final EventCounts counts;
  private final RecentEvents recent;
  private final Tracing tracing;
  private RoleName lastRole = RoleName.FOLLOWER;
  private final LogLimiter clockRefusals = new LogLimiter();
  private final LogLimiter contradictions = new LogLimiter();
  private final LogLimiter refusedMessages = new LogLimiter();

  /**
   * @param removed runs when this node is no longer a member; must not block
   */
  public NodeEvents(
      Leadership leadership,
      ClientLoop clients,
      EventCounts counts,
      RecentEvents recent,
      Tracing tracing,
      Runnable removed) {
    this.counts = counts;
    this.recent = recent;
    this.tracing = tracing;
    this.leadership = leadership;
    this.clients = clients;
    this.removed = removed;
  }

  @Override
  public void roleChanged(RoleChanged change) {
    leadership.changed(change, System.nanoTime());
    counts.roleChanged(change);
    recent.add(change);
    boolean led = lastRole == RoleName.LEADER;
    boolean leads = change.role() == RoleName.LEADER;
    lastRole = change.role();
    NodeId leader = change.leader();
    if (leads) {
      LOG.atInfo().addKeyValue("term", change.term()).log("leads term {}", change.term());
    } else if (led) {
      LOG.atInfo()
          .addKeyValue("term", change.term())
          .log("stepped down, since {}", change.whySteppedDown());
    } else if (leader != null) {
      LOG.atInfo()
          .addKeyValue("term", change.term())
          .addKeyValue("leader", leader.value())
          .log("follows {} in term {}", leader, change.term());
    } else {
      LOG.atDebug()
          .addKeyValue("term", change.term())
          .log("is {} in term {}", change.role(), change.term());
    }
  }

  @Override
  public void membershipChanged(Membership membership) {
    leadership.moved(membership.addresses());
    LOG.atInfo().log("the members are {}", membership);
  }

  @Override
  public void removed() {
    LOG.atWarn().log("this node was removed from the cluster and stops");
    removed.run();
  }

  @Override
  public void lossDetected(EntryId lostUpTo, @Nullable LogDamage damage) {
    counts.add(CountedEvent.LOSS_DETECTED);
    if (damage == null) {
      LOG.atWarn()
          .addKeyValue("lostUpTo", lostUpTo.toString())
          .log("lost entries up to {}; fetching them from the other nodes", lostUpTo);
    } else {
      LOG.atWarn()
          .addKeyValue("file", damage.file())
          .addKeyValue("offset", damage.byteOffset())
          .addKeyValue("lostUpTo", lostUpTo.toString())
          .log(
              "the log is damaged in {} at byte {} ({}); keeping entries up to {}, fetching those"
                  + " up to {} from the other nodes",
              damage.file(),
              damage.byteOffset(),
              damage.found(),
              damage.kept(),
              lostUpTo);
    }
  }

  @Override
  public void lossRepaired() {
    LOG.atInfo().log("recovered everything that it had lost");
  }

  @Override
  public void flagChanged(LogFlag flag, boolean isRaised) {
    switch (flag) {
      case OUTDATED -> {
        if (isRaised) {
          counts.add(CountedEvent.LOSS_DETECTED);
          LOG.atWarn()
              .log(
                  "the data folder is an older copy: it lacks entries that this node had acknowledged;"
                      + " fetching them from the other nodes");
        } else {
          lossRepaired();
        }
      }
      case DIVERGED -> {
        if (isRaised) {
          LOG.atError()
              .log(
                  "this node has committed writes that the leader lacks: some nodes went on from older"
                      + " copies of their folders; it keeps its"
                      + " data and serves nothing. Stop all nodes, and run palisade recover"
                      + " --force-new-cluster on this folder to keep these writes, or on the leader's"
                      + " to keep the other history");
        } else {
          LOG.atInfo().log("a leader has all committed entries of this node; serving again");
        }
      }
    }
  }

  @Override
  public void contradicted(NodeId from, EntryId entry) {
    contradictions.note(
        times ->
            LOG.atError()
                .addKeyValue("peer", from.value())
                .addKeyValue("entry", entry.toString())
                .log(
                    "{} sent entry {}, which contradicts the log of this node: one of the two logs is"
                        + " wrong, and this node takes no more entries from it ({} times); compare the"
                        + " logs of all nodes with palisade inspect log, and replace the node that"
                        + " differs from the others, unless a node logs P2081",
                    from,
                    entry,
                    times));
  }

  @Override
  public void messageRefused(NodeId from, String why) {
    counts.add(CountedEvent.MESSAGE_REFUSED);
    refusedMessages.note(
        times ->
            LOG.atWarn()
                .addKeyValue("peer", from.value())
                .log("a message of {} was refused: {} ({} refused so far)", from, why, times));
  }

  @Override
  public void statesCompared(StateComparison comparison) {
    if (comparison.different().isEmpty()) {
      LOG.atDebug()
          .addKeyValue("at", comparison.at().toString())
          .log(
              "states compared at {}: equal {}, unknown {}",
              comparison.at(),
              comparison.equal(),
              comparison.unknown());
    } else {
      counts.add(CountedEvent.STATES_DIFFERED);
      LOG.atError()
          .addKeyValue("at", comparison.at().toString())
          .log(
              "states differ at {}: {} differ from the majority {}; unknown {}",
              comparison.at(),
              comparison.different(),
              comparison.equal(),
              comparison.unknown());
    }
  }

  @Override
  public void snapshotTaken(Snapshot snapshot) {
    LOG.atInfo()
        .addKeyValue("index", snapshot.index())
        .log("took a snapshot at {}", snapshot.lastIncluded());
  }

  @Override
  public void snapshotInstalled(Snapshot snapshot) {
    counts.add(CountedEvent.SNAPSHOT_INSTALLED);
    LOG.atInfo()
        .addKeyValue("index", snapshot.index())
        .log("continues from a snapshot at {}", snapshot.lastIncluded());
  }

  @Override
  public void timestampsAhead(long aheadMillis) {
    LOG.atWarn()
        .addKeyValue("aheadMillis", aheadMillis)
        .log("the timestamps of the log are {} ms ahead of this clock", aheadMillis);
  }

  @Override
  public void clockRefused(NodeId from, long aheadMillis) {
    counts.add(CountedEvent.CLOCK_REFUSED);
    clockRefusals.note(
        times ->
            LOG.atWarn()
                .addKeyValue("peer", from.value())
                .addKeyValue("aheadMillis", aheadMillis)
                .log(
                    "timestamps of {} are {} ms ahead of this clock and are not merged ({} times)",
                    from,
                    aheadMillis,
                    times));
  }

  @Override
  public void tracedEntryDurable(TracedEntry entry, long tookNanos) {
    tracing.followed(entry, tookNanos);
  }

  @Override
  public void failureFound(Verdict verdict) {
    recent.add(verdict, false);
    LOG.atWarn()
        .addKeyValue("node", verdict.node().value())
        .addKeyValue("kind", verdict.kind().toString())
        .log(
            "the nodes observe a failure: {} (observed by {})",
            verdict.advice(),
            verdict.observers());
  }

  @Override
  public void failureEnded(Verdict verdict) {
    recent.add(verdict, true);
    LOG.atInfo()
        .addKeyValue("node", verdict.node().value())
        .addKeyValue("kind", verdict.kind().toString())
        .log("a failure has ended: {}", verdict.sentence());
  }

  @Override
  public void evacuating(NodeId to, Verdict why) {
    counts.add(CountedEvent.EVACUATION);
    LOG.atWarn()
        .addKeyValue("to", to.value())
        .log("asking {} to lead instead of this node, since {}", to, why.sentence());
  }

  @Override
  public void turnEnded() {
    clients.run();
  }
}
