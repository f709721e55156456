package dev.palisade.raft.replica;

import dev.palisade.raft.EntryKind;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.compare.ComparisonRounds;
import dev.palisade.raft.replica.compare.StateVerdict;
import dev.palisade.raft.replica.spi.ReplicaListener;
import dev.palisade.raft.replica.spi.StateComparison;
import dev.palisade.raft.replica.spi.StateReport;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares the replicas' states while this replica leads. Now and then it appends a mark, compares
 * the hash of every state after it, and writes the verdict into the log, where {@code StateJudge}
 * reads it on each replica. Only the replica's turn calls it; any thread may call {@link #last}.
 */
final class StateComparer {
  private final ComparisonRounds rounds;
  private final BiConsumer<EntryKind, ByteBuffer> propose;
  private final ReplicaListener listener;
  private volatile @Nullable StateComparison last;

  /**
   * @param everyNanos between two marks; {@link Long#MAX_VALUE} for never
   * @param propose appends the marks and verdicts to the log
   */
  StateComparer(
      NodeId self,
      long everyNanos,
      BiConsumer<EntryKind, ByteBuffer> propose,
      ReplicaListener listener) {
    rounds = new ComparisonRounds(self, everyNanos);
    this.propose = propose;
    this.listener = listener;
  }

  /** The result of the last comparison; null if there was none. */
  @Nullable StateComparison last() {
    return last;
  }

  void leads(boolean isLeader, long nowNanos) {
    rounds.leads(isLeader, nowNanos);
  }

  /** When there may be something to do, in monotonic nanoseconds. */
  long deadlineNanos() {
    return rounds.deadlineNanos();
  }

  /** A member reports the hash of its state. */
  void reported(NodeId by, StateReport report, long nowNanos) {
    rounds.reported(by, report, nowNanos);
  }

  /**
   * Judges the reports that have arrived, and begins the next comparison when it is due.
   *
   * @param lastIndex of the log
   * @return whether there was anything to do
   */
  boolean run(Membership membership, long lastIndex, long nowNanos) {
    boolean isDue = rounds.isDue(nowNanos);
    StateComparison judged = rounds.judge(membership, nowNanos);
    if (judged != null) {
      last = judged;
      listener.statesCompared(judged);
      proposeVerdict(judged, membership);
    }
    if (isDue && rounds.begin(nowNanos, lastIndex)) {
      propose.accept(EntryKind.STATE_MARK, EntryMaker.NOTHING);
    }
    return isDue || judged != null;
  }

  private void proposeVerdict(StateComparison judged, Membership membership) {
    String hash = judged.right();
    if (hash != null && rounds.mayAccuse(judged, membership)) {
      StateReport right = new StateReport(judged.at(), hash);
      StateVerdict verdict = new StateVerdict(right, judged.different());
      propose.accept(EntryKind.STATE_VERDICT, verdict.encode());
    }
  }
}
