package dev.palisade.raft.runtime;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.core.Effect;
import dev.palisade.raft.detect.Verdict;
import dev.palisade.raft.log.LogDamage;
import dev.palisade.raft.replica.spi.ReplicaListener;
import dev.palisade.raft.replica.spi.StateComparison;
import dev.palisade.raft.replica.spi.TracedEntry;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes on the events of a replica, and updates the links when the membership changes. Actors call
 * it, so it catches and logs the exceptions of listeners and links: they must not end an actor. It
 * does not catch errors, because after an error the state of the process is unknown.
 */
final class GuardedListener implements ReplicaListener {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedListener.class);

  private final ReplicaListener to;
  private final Consumer<Membership> links;

  GuardedListener(ReplicaListener to, Consumer<Membership> links) {
    this.to = to;
    this.links = links;
  }

  @Override
  public void membershipChanged(Membership membership) {
    guarded("links", () -> links.accept(membership));
    guarded("membershipChanged", () -> to.membershipChanged(membership));
  }

  @Override
  public void roleChanged(Effect.RoleChanged change) {
    guarded("roleChanged", () -> to.roleChanged(change));
  }

  @Override
  public void removed() {
    guarded("removed", () -> to.removed());
  }

  @Override
  public void lossDetected(EntryId lostUpTo, @Nullable LogDamage damage) {
    guarded("lossDetected", () -> to.lossDetected(lostUpTo, damage));
  }

  @Override
  public void lossRepaired() {
    guarded("lossRepaired", () -> to.lossRepaired());
  }

  @Override
  public void flagChanged(LogFlag flag, boolean isRaised) {
    guarded("flagChanged", () -> to.flagChanged(flag, isRaised));
  }

  @Override
  public void contradicted(NodeId from, EntryId entry) {
    guarded("contradicted", () -> to.contradicted(from, entry));
  }

  @Override
  public void messageRefused(NodeId from, String why) {
    guarded("messageRefused", () -> to.messageRefused(from, why));
  }

  @Override
  public void statesCompared(StateComparison comparison) {
    guarded("statesCompared", () -> to.statesCompared(comparison));
  }

  @Override
  public void snapshotInstalled(Snapshot snapshot) {
    guarded("snapshotInstalled", () -> to.snapshotInstalled(snapshot));
  }

  @Override
  public void snapshotTaken(Snapshot snapshot) {
    guarded("snapshotTaken", () -> to.snapshotTaken(snapshot));
  }

  @Override
  public void clockRefused(NodeId from, long aheadMillis) {
    guarded("clockRefused", () -> to.clockRefused(from, aheadMillis));
  }

  @Override
  public void timestampsAhead(long aheadMillis) {
    guarded("timestampsAhead", () -> to.timestampsAhead(aheadMillis));
  }

  @Override
  public void tracedEntryDurable(TracedEntry entry, long tookNanos) {
    guarded("tracedEntryDurable", () -> to.tracedEntryDurable(entry, tookNanos));
  }

  @Override
  public void failureFound(Verdict verdict) {
    guarded("failureFound", () -> to.failureFound(verdict));
  }

  @Override
  public void failureEnded(Verdict verdict) {
    guarded("failureEnded", () -> to.failureEnded(verdict));
  }

  @Override
  public void evacuating(NodeId next, Verdict why) {
    guarded("evacuating", () -> to.evacuating(next, why));
  }

  @Override
  public void turnEnded() {
    guarded("turnEnded", () -> to.turnEnded());
  }

  private static void guarded(String what, Runnable told) {
    try {
      told.run();
    } catch (RuntimeException e) {
      LOG.error("{} failed; continuing without it", what, e);
    }
  }
}
