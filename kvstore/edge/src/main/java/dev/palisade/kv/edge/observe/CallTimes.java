package dev.palisade.kv.edge.observe;

import dev.palisade.kv.edge.load.AnsweredRows;
import dev.palisade.kv.edge.load.CallSubject;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Operation.RequestCase;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.Stage;
import dev.palisade.proto.kv.StageTime;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.ProposalStages;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What observers can learn of one operation: what it is, and when it reached each stage. It records
 * the times of every operation, and builds the list of stages only if somebody wants it. Only the
 * thread that currently handles the operation writes to it; if the deadline passes meanwhile, a
 * stage may be missing.
 */
public final class CallTimes {
  private static final long NEVER = ProposalStages.NEVER;

  final RequestCase kind;
  final CallSubject subject;
  final String clientSpan;
  public final String span;
  final boolean isExplained;
  public final long arrivedNanos;
  private long admittedNanos = NEVER;
  private @Nullable ProposalStages proposal;
  private long confirmedNanos = NEVER;
  private long appliedNanos = NEVER;
  private long keysRead;

  /**
   * @param span the traceparent of this node's span for it; empty if it is not traced
   */
  public CallTimes(Operation operation, String span, long arrivedNanos) {
    kind = operation.getRequestCase();
    subject = CallSubject.of(operation);
    clientSpan = operation.getTraceParent();
    this.span = span;
    isExplained = operation.getExplain();
    this.arrivedNanos = arrivedNanos;
  }

  /** There is room for it, and the replica gets it. */
  public void begun(long nowNanos) {
    admittedNanos = nowNanos;
  }

  /** When the replica got it. */
  public long begunNanos() {
    return admittedNanos;
  }

  public void proposed(ProposalStages stages) {
    proposal = stages;
  }

  @Nullable ProposalStages proposal() {
    return proposal;
  }

  public void confirmed(long nowNanos) {
    confirmedNanos = nowNanos;
  }

  public void applied(long nowNanos) {
    appliedNanos = nowNanos;
  }

  /** Its reader has passed this many keys so far. */
  public void read(long keys) {
    keysRead = keys;
  }

  /** How many rows it has read for this result. */
  public long rowsOf(Result result) {
    return keysRead > 0 ? keysRead : AnsweredRows.of(result);
  }

  /** Counts how long the stages took that end with its answer. */
  void answered(OperationCounts counts, long nowNanos) {
    if (appliedNanos != NEVER) {
      counts.untilAnswered().record(nowNanos - appliedNanos);
      if (confirmedNanos != NEVER) {
        counts.untilRead().record(appliedNanos - confirmedNanos);
      }
    }
  }

  /** The stages that it reached on this node, in order of time. */
  List<StageTime> stages(NodeId self, long answeredNanos) {
    List<StageTime> stages = new ArrayList<>(8);
    add(stages, Stage.ARRIVED, self, arrivedNanos);
    add(stages, Stage.ADMITTED, self, admittedNanos);
    ProposalStages proposed = proposal;
    if (proposed != null) {
      add(stages, Stage.PROPOSED, self, proposed.proposedNanos());
      if (proposed.durableNanos() != NEVER) {
        add(stages, Stage.APPENDED, self, proposed.appendedNanos());
        add(stages, Stage.DURABLE_HERE, self, proposed.durableNanos());
      }
      long committed = proposed.committedNanos();
      NodeId last = proposed.decidedBy();
      add(stages, Stage.DURABLE_AT_MAJORITY, last == null ? self : last, committed);
    }
    add(stages, Stage.LEADERSHIP_CONFIRMED, self, confirmedNanos);
    add(stages, Stage.APPLIED, self, appliedNanos);
    add(stages, Stage.ANSWERED, self, answeredNanos);
    // The leader's own disk may be the last one.
    stages.sort(Comparator.comparingLong(StageTime::getAfterNanos));
    return stages;
  }

  private void add(List<StageTime> stages, Stage stage, NodeId node, long atNanos) {
    if (atNanos != NEVER) {
      stages.add(
          StageTime.newBuilder()
              .setStage(stage)
              .setNode(node.value())
              .setAfterNanos(Math.max(0, atNanos - arrivedNanos))
              .build());
    }
  }
}
