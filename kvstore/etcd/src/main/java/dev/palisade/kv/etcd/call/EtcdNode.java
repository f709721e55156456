package dev.palisade.kv.etcd.call;

import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.proto.etcd.ResponseHeader;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/**
 * The node on which the services run.
 *
 * @param state the current state machine, which a snapshot may replace
 * @param clients the thread that serves clients; all calls and their answers run on it
 */
public record EtcdNode(
    long clusterId,
    int self,
    Edge edge,
    Supplier<KvStateMachine> state,
    Leadership leadership,
    ScheduledExecutorService clients) {
  /** The header of an answer at this revision. */
  public ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(clusterId)
        .setMemberId(self)
        .setRevision(revision)
        .setRaftTerm(leadership.term())
        .build();
  }

  /** The header of an answer that has no revision of its own. */
  public ResponseHeader header() {
    return header(state.get().revision());
  }

  /**
   * The compacted revision as etcd counts it. Its clients may watch from that revision, so it is
   * the first whose changes the store has kept; 0 before the first compaction.
   */
  public long compactedRevision() {
    long compacted = state.get().compactedRevision();
    return compacted == 0 ? 0 : compacted + 1;
  }
}
