package dev.palisade.sim.world;

import dev.palisade.raft.core.Message;
import dev.palisade.raft.log.Wal;
import dev.palisade.sim.oracle.AppliedLog;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import org.jspecify.annotations.Nullable;

/**
 * The folder of one node goes back in time. No algorithm is safe from that until it shows. So the
 * node hears nothing before the heartbeat of a leader that relies on what it forgot. If none comes,
 * or the node ends before it could write anything down, it gets its real folder back. Not
 * thread-safe.
 */
public final class OldCopy {
  private enum Phase {
    OVER,
    HIDDEN,
    /** The heartbeat waits for the replica's turn. */
    ARRIVED,
    /** The replica has seen it, and its writes are pending. */
    SHOWN,
    KNOWN
  }

  private static final long HIDDEN_NANOS = 3_000_000_000L;

  private final SimNode node;
  private Phase phase = Phase.OVER;

  /** The real folder, while the rollback may still be undone. */
  private @Nullable FolderCopy present;

  /** The heartbeat's commit index. */
  private long missingIndex;

  private boolean hasHappened;
  private boolean notesCommits;
  private boolean hasOtherHistory;

  OldCopy(SimNode node) {
    this.node = node;
  }

  /** Its processes record the commit index, as those of a real node always do. */
  public void noteCommits() {
    notesCommits = true;
  }

  /** Stops a sound node, and starts it on the copy. */
  public void begin(FolderCopy older) {
    node.losePower();
    FolderCopy real = new FolderCopy(node);
    node.putBack(older);
    node.start();
    present = real;
    phase = Phase.HIDDEN;
    hasHappened = true;
    node.world().scheduler().after(HIDDEN_NANOS, () -> giveUp(real));
  }

  @SuppressWarnings("ReferenceEquality")
  private void giveUp(FolderCopy real) {
    if (present == real && phase == Phase.HIDDEN) {
      node.losePower();
      beforeStart();
      node.start();
    }
  }

  void beforeStart() {
    if (present instanceof FolderCopy real) {
      present = null;
      phase = Phase.OVER;
      node.putBack(real);
    }
  }

  public boolean isOver() {
    return phase == Phase.OVER;
  }

  boolean hasHappened() {
    return hasHappened;
  }

  /** The folders of all other nodes have gone back in time. */
  void expectOtherHistory() {
    hasOtherHistory = true;
  }

  boolean hasOtherHistory() {
    return hasOtherHistory;
  }

  boolean admits(SimProcess process, Message message) {
    if (phase != Phase.HIDDEN) {
      return true;
    }
    Wal wal = process.wal();
    if (message instanceof Message.Heartbeat heartbeat
        && heartbeat.term() >= wal.hardState().term()
        && shows(heartbeat, wal)) {
      phase = Phase.ARRIVED;
      missingIndex = heartbeat.commitIndex();
      node.world().trace().note(node.id() + " is shown that it lacks entry " + missingIndex);
    }
    return phase == Phase.ARRIVED;
  }

  /** A leader whose log starts after the entry cannot name its term. */
  private boolean shows(Message.Heartbeat heartbeat, Wal wal) {
    long index = heartbeat.commitIndex();
    return index > wal.entryIds().lastIndex()
        || (heartbeat.acknowledged().term() > 0 && lacks(wal, index));
  }

  private boolean lacks(Wal wal, long index) {
    AppliedLog truth = node.world().oracles().applied();
    return index > wal.entryIds().lastIndex()
        || (index > wal.base().index()
            && index <= truth.lastIndex()
            && !wal.holds(truth.idAt(index)));
  }

  /** The replica has had a turn. */
  void turnEnded(SimProcess process) {
    if (phase == Phase.OVER || phase == Phase.HIDDEN) {
      return;
    }
    phase = phase == Phase.ARRIVED ? Phase.SHOWN : phase;
    if (process.replica().isRepairing()) {
      return;
    }
    if (lacks(process.wal(), missingIndex)) {
      throw new Violation(
          Oracle.OLD_COPY,
          "%s serves, although a leader has shown that it lacks entry %d"
              .formatted(node.id(), missingIndex));
    }
    phase = Phase.OVER;
    present = null;
    node.world().counts().lossRepaired();
  }

  /** The log's writer has had a turn. */
  void wrote(SimProcess process) {
    if (phase == Phase.SHOWN && process.wal().stagedBytes() == 0) {
      phase = Phase.KNOWN;
      present = null;
    }
    if (notesCommits) {
      process.replica().logWriter().noteCommitted();
    }
  }
}
