package dev.palisade.kv.edge.write;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.AnswerMemory;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.call.Reply;
import dev.palisade.kv.edge.lease.Leases;
import dev.palisade.kv.edge.lock.LockWaiters;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.keys.PairSource;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.Origin;
import dev.palisade.raft.replica.AwaitedEntry;
import dev.palisade.raft.replica.Replica;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the mutations of clients need of this node, also to propose by themselves: the steps of a
 * compaction, and a command whose answer was not short. Thread-safe.
 */
public final class Mutations {
  private final Replica<Outcome> replica;
  private final Supplier<KvStateMachine> state;
  private final AnswerMemory memory;
  private final Leases leases;
  private final LockWaiters lockWaiters;
  private final SweepSteps sweep;

  public Mutations(
      Replica<Outcome> replica,
      Supplier<KvStateMachine> state,
      AnswerMemory memory,
      Leases leases,
      LockWaiters lockWaiters,
      SweepSteps sweep) {
    this.sweep = sweep;
    this.replica = replica;
    this.state = state;
    this.memory = memory;
    this.leases = leases;
    this.lockWaiters = lockWaiters;
  }

  /** A mark by which this node recognizes a command in the log. */
  Origin newOrigin() {
    return replica.awaited().newOrigin();
  }

  /** Looks for the command with this mark, which only the leader of this term appends. */
  void await(Origin origin, long term, AwaitedEntry<Outcome> entry) {
    replica.awaited().await(origin, term, entry);
  }

  long compactedRevision() {
    return state.get().compactedRevision();
  }

  /** Lets the applying thread read the state, unless the deadline passes first. */
  void read(long deadlineNanos, Consumer<KvStateMachine> reader, Runnable failed) {
    replica.readForObserver(
        new ObserverRead(deadlineNanos, () -> reader.accept(state.get()), failed));
  }

  SweepSteps sweep() {
    return sweep;
  }

  void propose(Mutation mutation) {
    replica.propose(List.of(mutation));
  }

  /** Takes room for a long answer; returns false if there is not enough. */
  boolean reserve(Connection connection, Reply.@Nullable InPieces caller, long bytes) {
    return (caller == null || caller.hasRoom(true)) && memory.reserve(connection, bytes);
  }

  /**
   * Gives the caller a view with the pairs that an outcome has left out. Only for the applying
   * thread, unless it is that of a compaction.
   */
  void attachPairs(Outcome outcome, Reply.@Nullable InPieces caller) {
    List<PairSource> sources =
        outcome instanceof Outcome.Compacted ? null : state.get().leftOutOf(outcome);
    if (sources != null && caller != null) {
      caller.attach(state.get().view(), sources);
    }
  }

  /** Adds the values that come with a lock to the answer. Only for the applying thread. */
  void addReads(AcquireRequest acquire, Proof proof, Result.Builder result) {
    if (result.hasAcquire()) {
      long ticket = result.getAcquire().getTicket();
      result
          .getAcquireBuilder()
          .addAllReads(
              lockWaiters
                  .reads()
                  .read(acquire.getLock(), ticket, acquire.getReadKeysList(), proof));
    }
  }

  void unreserve(Connection connection, long bytes) {
    memory.unreserve(connection, bytes);
  }

  /** Whether this error is a denial that kept the caller from the answer to an earlier attempt. */
  boolean hidesAnswer(Error error, Request.@Nullable Once once) {
    return Recheck.hidesAnswer(error, once, state.get());
  }

  /** A mutation took this long from its begin to its outcome. Only for the applying thread. */
  void took(long nanos, long nowNanos) {
    leases.writeTook(nanos, nowNanos);
  }

  /** A mutation granted a lease, whose time begins now. Only for the applying thread. */
  void leaseGranted(long nowNanos) {
    leases.granted(nowNanos);
  }

  /**
   * A mutation may have passed a lock on: its next holder is told. Only for the applying thread.
   */
  void answerLockWaiters() {
    lockWaiters.answerChangedLocks();
  }
}
