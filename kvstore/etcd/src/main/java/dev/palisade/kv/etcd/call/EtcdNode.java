package dev.palisade.kv.etcd.call;

import dev.palisade.kv.edge.ClientCall;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.proto.etcd.ResponseHeader;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.Membership;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The node on which the services run.
 *
 * @param memberId under which clients see it
 * @param members as of the last applied entry
 * @param state the current state machine, which a snapshot may replace
 * @param clients the thread that serves clients; all calls and their answers run on it
 * @param isStrict see the setting {@code etcd-strict}
 */
public record EtcdNode(
    long clusterId,
    LongSupplier memberId,
    Supplier<Membership> members,
    Edge edge,
    Supplier<KvStateMachine> state,
    Leadership leadership,
    Scheduler clients,
    boolean isStrict) {
  /** The header of an answer at this revision. */
  public ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(clusterId)
        .setMemberId(memberId.getAsLong())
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
   * the first whose changes the store has kept; 0 before the first compaction. A state that was
   * copied from etcd keeps the number that it had there.
   */
  public long compactedRevision() {
    long compacted = state.get().compactedRevision();
    return compacted == state.get().importedRevision() ? compacted : compacted + 1;
  }

  /**
   * Whether this node has known no leader for longer than an election takes. Only then may it
   * refuse a stream with "no leader": the clients of a leader that has stopped arrive during the
   * election, and give up their watches and leases at that text.
   */
  public boolean lacksQuorum() {
    return leadership.lacksQuorum(clients.nowNanos());
  }

  /**
   * Runs an operation that belongs to no call, such as the clean-up after a caller has gone. It
   * waits for room and for a leader like any other.
   */
  public void runDetached(EtcdCaller caller, Operation.Builder operation, Consumer<Result> then) {
    AtomicReference<Runnable> release = new AtomicReference<>();
    ClientCall call =
        edge.call(
            caller.connection(),
            caller.proof(),
            result -> {
              Objects.requireNonNull(release.get()).run();
              then.accept(result);
            });
    release.set(call::over);
    call.runWaiting(operation.build(), caller.quorumNanos());
  }
}
