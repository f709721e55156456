package dev.palisade.kv.server.observe;

import dev.palisade.kv.admin.ClientTraffic;
import dev.palisade.kv.admin.EventCounts;
import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.admin.NodeReadings;
import dev.palisade.kv.admin.StateReadings;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.RestorableStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.keys.Quota;
import dev.palisade.proto.kv.BackupState;
import dev.palisade.proto.kv.Headroom;
import dev.palisade.proto.kv.LimitUse;
import dev.palisade.proto.kv.OpenWatch;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.LoopProbe;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.runtime.RaftNode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the figures of all parts of a server, for observers. Thread-safe. */
public final class ServerFigures {
  /** A scrape waits this long for the thread that changes the state. */
  private static final long LOOK_MILLIS = 200;

  private final RaftNode<Outcome> node;
  private final RestorableStateMachine state;
  private final KeyTotal keys;
  private final Edge edge;
  private final EventCounts events;
  private final List<LoopProbe> loops;
  private final Jobs jobs;
  private final Supplier<ClientTraffic> traffic;
  private volatile String adminEndpoint = "";
  private volatile Optional<Supplier<BackupState>> backup = Optional.empty();
  private volatile Headroom headroom = Headroom.getDefaultInstance();
  private volatile Optional<HealthCheck> certificate = Optional.empty();
  private volatile List<HealthCheck> members = List.of();
  private volatile List<LimitUse> limits = List.of();

  public ServerFigures(
      RaftNode<Outcome> node,
      RestorableStateMachine state,
      KeyTotal keys,
      Edge edge,
      EventCounts events,
      List<LoopProbe> loops,
      Jobs jobs,
      Supplier<ClientTraffic> traffic) {
    this.node = node;
    this.state = state;
    this.keys = keys;
    this.edge = edge;
    this.events = events;
    this.loops = loops;
    this.jobs = jobs;
    this.traffic = traffic;
  }

  public void backedUp(Supplier<BackupState> how) {
    backup = Optional.of(how);
  }

  /** Empty without a continuous backup. */
  public Optional<BackupState> backup() {
    return backup.map(Supplier::get);
  }

  public void administeredAt(String endpoint) {
    adminEndpoint = endpoint;
  }

  /** Where metrics and health are shown, host:port; empty if nowhere. */
  public String adminEndpoint() {
    return adminEndpoint;
  }

  void measured(Headroom now) {
    headroom = now;
  }

  public void certificateChecked(HealthCheck now) {
    certificate = Optional.of(now);
  }

  public void membersChecked(List<HealthCheck> now) {
    members = now;
  }

  public Headroom headroom() {
    return headroom.toBuilder().addAllLimits(limits).build();
  }

  /** Updates the limits in {@link #headroom}, once the applying thread has looked. */
  void askForLimits(NodeReadings now) {
    look(
        HeadroomWatch.JOB.periodMillis(),
        machine -> limits = LimitUses.all(machine.usage(), node.replica().membership(), now, edge),
        () -> {});
  }

  /** Passes on how full the fullest quota is, from 0 to 1, once the applying thread has looked. */
  void askForQuotas(DoubleConsumer answer) {
    look(
        LOOK_MILLIS,
        machine ->
            answer.accept(machine.quotas().stream().mapToDouble(Quota::usedShare).max().orElse(0)),
        () -> {});
  }

  /** Some of the open watches. Call it in a turn that serves clients. */
  public List<OpenWatch> openWatches(int most) {
    return edge.openWatches(most);
  }

  public NodeReadings readings() {
    Replica<Outcome> replica = node.replica();
    return new NodeReadings(
        replica.status(),
        replica.applier().appliedIndex(),
        replica.isRepairing(),
        node.figures(),
        replica.figures(),
        edge.figures(),
        edge.counts(),
        events,
        loops.stream().map(LoopProbe::figures).toList(),
        jobs.figures(),
        traffic.get(),
        certificate,
        Stream.concat(founding().stream(), members.stream()).toList());
  }

  /** Empty once this node takes part, and its state has the level at which it serves. */
  private Optional<HealthCheck> founding() {
    String obstacle = node.obstacle();
    if (obstacle == null && edge.isFounding()) {
      obstacle = "this node has not applied the entry with which its cluster begins to serve";
    }
    return Optional.ofNullable(obstacle).map(why -> new HealthCheck("founding", false, why));
  }

  /** What the state contains; null if it was busy for too long. */
  public StateReadings.@Nullable Counts counts() {
    CompletableFuture<StateReadings.@Nullable Counts> counted = new CompletableFuture<>();
    look(LOOK_MILLIS, machine -> counted.complete(countsOf(machine)), () -> counted.complete(null));
    try {
      return counted.get(LOOK_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException busy) {
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e); // Nothing completes it with a failure.
    }
  }

  private void look(long millis, Consumer<KvStateMachine> looked, Runnable missed) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    node.replica()
        .readForObserver(new ObserverRead(deadline, () -> looked.accept(state.machine()), missed));
  }

  private StateReadings.Counts countsOf(KvStateMachine machine) {
    return new StateReadings.Counts(
        machine.revision(),
        machine.compactedRevision(),
        machine.sessions().size(),
        machine.ownership().fenceCount(),
        machine.ownership().leaseCount(),
        machine.ownership().heldLocks(),
        machine.ownership().waitingForLocks(),
        machine.keyChanges().puts(),
        machine.keyChanges().deletions(),
        keys.of(machine));
  }
}
