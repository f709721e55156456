package dev.palisade.raft.replica.health;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.raft.detect.Detectors;
import dev.palisade.raft.detect.Detectors.Tick;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.detect.Moment;
import dev.palisade.raft.detect.Report.Standing;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.health.WaitingBeats.Arrival;
import dev.palisade.raft.replica.spi.ReplicaListener;
import dev.palisade.raft.replica.spi.Transport;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the failure detectors of a replica ten times a second, beside its other actors. It reads the
 * replica's status and figures, tells its hybrid clock the time of the majority, advises its
 * timeouts, and can ask for a leadership transfer as an operator can; there is no other way from
 * the detectors to the algorithm. A passive actor: only its own thread calls {@link #runOnce}; any
 * thread may call the other methods.
 */
public final class HealthMonitor {
  /** Admission keeps the applier closer than this; if it stands still, its own detector says so. */
  private static final long ENTRIES_OF_A_REPLAY = 10_000;

  private final Replica<?> replica;
  private final Transport transport;
  private final TimeSource time;
  private final ReplicaListener listener;
  private final Detectors detectors;
  private final SlowWrites slowWrites = new SlowWrites();
  private final WaitingBeats arrivals = new WaitingBeats();
  private final AtomicInteger failedCanaries = new AtomicInteger();
  private volatile Health health;
  private volatile long nextNanos;
  private volatile boolean isReady;
  private volatile boolean isLeaving;

  // The time of the applier's long steps, at the last turn and at the last canary.
  private long longStepsAtTurn;
  private volatile long longStepsAtCanary;

  /**
   * @param transport sends the beats
   * @param run identifies this process; another number after each start
   */
  public HealthMonitor(
      Replica<?> replica,
      Transport transport,
      TimeSource time,
      ReplicaListener listener,
      DetectorSettings settings,
      long run) {
    this.replica = replica;
    this.transport = transport;
    this.time = time;
    this.listener = listener;
    detectors = new Detectors(replica.self(), settings, run);
    health = detectors.health();
    nextNanos = time.monotonicNanos();
  }

  /** What this node knows about the health of the cluster. */
  public Health health() {
    return health;
  }

  /**
   * A beat of a peer arrived. Its time counts, not when the next turn handles it. Beats of nodes
   * that are not members are ignored.
   */
  public void received(NodeId from, Beat beat) {
    if (replica.membership().isMember(from)) {
      arrivals.add(new Arrival(from, beat, now()));
    }
  }

  /** Sets whether this node passes its checks of readiness. The peers learn it. */
  public void ready(boolean now) {
    isReady = now;
  }

  /** What {@link #ready} has set last. */
  public boolean isReady() {
    return isReady;
  }

  /** Tells the peers that this node was asked to stop; see {@link Departure}. */
  public void leaving() {
    isLeaving = true;
  }

  /** A check of this node through the path of its clients got an answer, whatever it was. */
  public void canaryAnswered() {
    failedCanaries.set(0);
    longStepsAtCanary = longStepNanos();
  }

  /**
   * Such a check got no answer in time. It does not count while the node replays its log, applies a
   * large entry, or {@link #writesSlowly}.
   */
  public void canaryTimedOut() {
    Status status = replica.status();
    if (status.commitIndex() - status.appliedIndex() < ENTRIES_OF_A_REPLAY
        && longStepNanos() == longStepsAtCanary
        && !writesSlowly()) {
      failedCanaries.incrementAndGet();
    }
    longStepsAtCanary = longStepNanos();
  }

  /**
   * Whether this node leads, and its last writes were so slow that a canary would delay clients.
   */
  public boolean writesSlowly() {
    return slowWrites.areRecent(time.monotonicNanos());
  }

  private long longStepNanos() {
    return replica.applier().longSteps().totalNanos();
  }

  /** The beats that wait for a turn, counted by the links in their reports. */
  public QueueUse queue() {
    return arrivals.use();
  }

  /** When the next turn is due, in monotonic nanoseconds. */
  public long nextDeadlineNanos() {
    return nextNanos;
  }

  /**
   * Runs a turn if one is due.
   *
   * @return whether one was due
   */
  public boolean runOnce() {
    Moment now = now();
    if (now.nanos() - nextNanos < 0) {
      return false;
    }
    detectors.wakeUp(now.nanos());
    for (Arrival next = arrivals.next(); next != null; next = arrivals.next()) {
      detectors.received(next.from(), next.beat(), next.at());
    }
    Membership membership = replica.membership();
    List<NodeId> members = membership.members().stream().sorted().toList();
    detectors.canariesFailed(failedCanaries.get());
    detectors.stands(isLeaving ? Standing.LEAVING : isReady ? Standing.READY : Standing.NOT_READY);
    if (longStepNanos() != longStepsAtTurn) {
      longStepsAtTurn = longStepNanos();
      replica.work().appliedPiece(now.nanos());
    }
    Tick tick =
        detectors.tick(
            now,
            replica.work().sample(now.nanos(), members, transport::errors),
            members,
            membership.voters());
    detectors.agreedOriginMillis(now).ifPresent(replica.clock()::agree);
    tick.beats().forEach(each -> transport.beat(each.to(), each.beat()));
    health =
        detectors.health().withElectionNanos(replica.waitLonger(detectors.extraTimeoutNanos()));
    slowWrites.observe(health.own(), now.nanos());
    nextNanos = detectors.dueNanos();
    tell(tick);
    return true;
  }

  private void tell(Tick tick) {
    for (Detectors.Change change : tick.changes()) {
      if (change.holds()) {
        listener.failureFound(change.verdict());
      } else {
        listener.failureEnded(change.verdict());
      }
    }
    NodeId to = tick.handOverTo();
    if (to != null && tick.why() != null) {
      listener.evacuating(to, tick.why());
      replica.transfer(to, (_, _) -> {}); // If it fails, the next advice comes seconds later.
    }
  }

  private Moment now() {
    return new Moment(time.monotonicNanos(), time.wallMillis());
  }
}
