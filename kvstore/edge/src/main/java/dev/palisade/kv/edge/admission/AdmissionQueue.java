package dev.palisade.kv.edge.admission;

import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.PendingProposal;
import dev.palisade.raft.replica.Replica;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Where operations wait for room in the {@link Pipeline}, before they reach the log. So an
 * operation that is refused here is certainly not applied, and costs the disk and the followers
 * nothing. While there is room and nothing waits, operations pass without a queue.
 *
 * <p>Classes have reserved shares ({@link WorkClass}); within a class, parties take {@link Turns},
 * and each connection has a queue of its own ({@link ConnectionQueue}), as packets do in FQ-CoDel
 * (RFC 8290). So a client that sends too much delays only itself. Operations that found no room and
 * whose callers wait stand in the same queues.
 *
 * <p>Only turns that serve clients may call the methods, except {@link #left}, {@link #defer},
 * {@link #freed}, {@link #tick} and those for observers.
 */
public final class AdmissionQueue {
  private final Replica<Outcome> replica;
  private final ClientTurns turns;
  private final Consumer<Runnable> soon;
  private final TimeSource time;
  private final Pipeline pipeline;
  private final RetryPause pause = new RetryPause();

  /** By class: the flows that are not empty, in the order of their turns. */
  private final List<Turns> flows = new ArrayList<>();

  /** The flows with deferred operations; the one that has had no room for longest comes first. */
  private final LinkedHashSet<ConnectionQueue> withDeferred = new LinkedHashSet<>();

  /** The classes in which room became free since the last {@link #resume}. */
  private final EnumSet<WorkClass> withRoom = EnumSet.noneOf(WorkClass.class);

  private final AtomicBoolean isSweepDue = new AtomicBoolean();
  private final AtomicBoolean isDue = new AtomicBoolean();
  private final AtomicLong refused = new AtomicLong();

  // For other threads.
  private volatile int waiting;
  private volatile int deferred;

  /**
   * @param soon runs work in a turn that serves clients, but never within the current task
   */
  public AdmissionQueue(
      Replica<Outcome> replica, ClientTurns turns, Consumer<Runnable> soon, TimeSource time) {
    this.soon = soon;
    this.replica = replica;
    this.turns = turns;
    this.time = time;
    pipeline = new Pipeline(replica::figures, time.monotonicNanos());
    for (WorkClass _ : WorkClass.values()) {
      flows.add(new Turns());
    }
  }

  /**
   * Begins the operation if it may begin now; otherwise it waits for {@link #advance}.
   *
   * @param proposals collects what the caller must propose
   */
  public void submit(QueuedOperation operation, List<PendingProposal<Outcome>> proposals) {
    WorkClass kind = operation.workClass();
    if (waiting == 0 && pipeline.hasRoom(kind, operation.cost())) {
      begin(operation, proposals);
      return;
    }
    ConnectionQueue flow = operation.connection().flow(kind);
    if (flow.isEmpty()) {
      flows.get(kind.ordinal()).add(flow, operation.party());
    }
    flow.add(operation);
    waiting++;
  }

  /** Whether operations of this class wait on several connections of this party. */
  public boolean isCrowdedBy(String party, WorkClass kind) {
    return flows.get(kind.ordinal()).connectionsOf(party) > 1;
  }

  /** Begins what may begin now, and proposes it together with these. */
  public void advance(List<PendingProposal<Outcome>> proposals, long nowNanos) {
    while (waiting > 0) {
      WorkClass next = nextClass();
      if (next == null) {
        pipeline.full();
        break;
      }
      serve(flows.get(next.ordinal()), proposals, nowNanos);
    }
    if (!proposals.isEmpty()) {
      replica.propose(proposals);
    }
  }

  /** The class that uses least of its share, among those that wait and have room. */
  private @Nullable WorkClass nextClass() {
    WorkClass best = null;
    for (WorkClass each : WorkClass.values()) {
      if (!flows.get(each.ordinal()).isEmpty()
          && hasRoom(each)
          && (best == null || pipeline.load(each) < pipeline.load(best))) {
        best = each;
      }
    }
    return best;
  }

  /** Renewals overtake a long entry, so the few that must wait for it do not keep them out. */
  private boolean hasRoom(WorkClass kind) {
    return pipeline.hasRoom(kind, 1)
        || (kind == WorkClass.RENEW && replica.applier().longSteps().isRunning());
  }

  /** The first connection of this class has its turn. */
  private void serve(Turns ring, List<PendingProposal<Outcome>> proposals, long nowNanos) {
    ConnectionQueue flow = ring.first();
    refuseStale(flow, nowNanos);
    QueuedOperation operation = flow.take();
    ring.pass();
    if (operation == null) {
      return;
    }
    waiting--;
    if (operation.deadlineNanos() - nowNanos < 0) {
      operation.expired();
    } else {
      begin(operation, proposals);
    }
  }

  private void refuseStale(ConnectionQueue flow, long nowNanos) {
    for (QueuedOperation old = flow.takeStale(nowNanos, pipeline.commitNanos());
        old != null;
        old = flow.takeStale(nowNanos, pipeline.commitNanos())) {
      waiting--;
      refused();
      old.refused(Refusal.OVERLOADED);
    }
  }

  private void begin(QueuedOperation operation, List<PendingProposal<Outcome>> proposals) {
    pipeline.began(operation.workClass(), operation.cost());
    operation.begin(proposals);
  }

  /** An operation left the pipeline. Any thread. */
  public void left(QueuedOperation operation, long tookNanos) {
    pipeline.left(operation.workClass(), operation.cost(), tookNanos);
    if (waiting > 0) {
      requestTurn();
    }
  }

  /** Adapts the limits, and refuses what has waited for too long. One thread at a time. */
  public void tick(long nowNanos) {
    if (pipeline.adapt(nowNanos)) {
      pause.adapt(refused.get(), pipeline.begun());
    }
    if (deferred > 0 && isSweepDue.compareAndSet(false, true)) {
      turns.add(this::sweep);
    }
    if (waiting > 0) {
      requestTurn();
    }
  }

  private void requestTurn() {
    if (isDue.compareAndSet(false, true)) {
      turns.add(() -> turn(time.monotonicNanos()));
    }
  }

  private void turn(long nowNanos) {
    isDue.set(false);
    for (Turns ring : flows) {
      ring.thin(flow -> refuseStale(flow, nowNanos));
    }
    advance(new ArrayList<>(), nowNanos);
  }

  /** Refuses everything that waits. No other thread may run. */
  public void refuseAll() {
    for (Turns ring : flows) {
      ring.thin(
          flow -> {
            for (QueuedOperation each = flow.take(); each != null; each = flow.take()) {
              each.refused(Refusal.NOT_LEADER);
            }
          });
    }
    waiting = 0;
    deferred = 0;
  }

  /** An operation was refused because there is too much to do. */
  public void refused() {
    refused.incrementAndGet();
  }

  /** How long a client that is refused now should wait. */
  public long retryMillis() {
    return pause.millis();
  }

  // Deferred operations.

  /** Whether operations of this connection and of the same class are deferred. */
  public boolean hasDeferred(Connection connection, Operation operation) {
    return deferred > 0 && connection.flow(WorkClass.of(operation)).deferred() > 0;
  }

  /** Adds an operation behind those that {@link #hasDeferred} has found. */
  public void deferLast(QueuedOperation operation) {
    countDeferred(operation).deferLast(operation);
  }

  /** Adds an operation that was refused with this pause. Any thread. */
  public void defer(QueuedOperation operation, long retryMillis) {
    turns.add(() -> countDeferred(operation).defer(operation, retryMillis, time.monotonicNanos()));
  }

  private ConnectionQueue countDeferred(QueuedOperation operation) {
    ConnectionQueue own = operation.connection().flow(operation.workClass());
    withDeferred.add(own);
    deferred++;
    return own;
  }

  /** An operation has freed all its room, also that of its answer. Any thread. */
  public void freed(Connection connection, WorkClass kind) {
    if (deferred > 0) {
      soon.accept(() -> credit(connection.flow(kind), kind));
    }
  }

  private void credit(ConnectionQueue flow, WorkClass kind) {
    if (withDeferred.contains(flow)) {
      flow.freed();
      withDeferred.addLast(flow);
    }
    if (withRoom.add(kind)) {
      soon.accept(this::resume);
    }
  }

  private void sweep() {
    isSweepDue.set(false);
    withDeferred.forEach(ConnectionQueue::dropEnded);
    resume();
  }

  private void resume() {
    long now = time.monotonicNanos();
    List<PendingProposal<Outcome>> proposals = new ArrayList<>();
    for (ConnectionQueue flow : withDeferred) {
      flow.resume(withRoom, now, proposals);
    }
    withRoom.clear();
    withDeferred.removeIf(flow -> flow.deferred() == 0);
    deferred = withDeferred.stream().mapToInt(ConnectionQueue::deferred).sum();
    advance(proposals, now);
  }

  // For observers.

  /** How many operations wait to be admitted again. */
  public long deferred() {
    return deferred;
  }

  /** How many operations wait to begin. */
  public long waiting() {
    return waiting + deferred();
  }

  public EdgeFigures.Share pipelineShare() {
    return new EdgeFigures.Share(pipeline.used(), pipeline.limit());
  }
}
