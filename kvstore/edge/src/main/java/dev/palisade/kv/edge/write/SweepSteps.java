package dev.palisade.kv.edge.write;

import dev.palisade.kv.edge.node.InternalCommand;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.replica.PendingProposal;
import dev.palisade.raft.replica.Replica;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finishes compactions. The entry of a compaction drops only the first versions, and so does each
 * repetition. Whichever node leads repeats it until the state is swept. Only a few steps are in the
 * log at a time, so other entries wait for no more than those. Thread-safe.
 */
public final class SweepSteps {
  private static final int LEAST_AT_ONCE = 4;
  private static final int MOST_AT_ONCE = 64;

  /** Longer than any entry takes. */
  private static final long DEADLINE_NANOS = 3_600_000_000_000L;

  private record Answer(long revision, long latestNanos, Runnable send) {}

  private final Replica<Outcome> replica;
  private final Supplier<KvStateMachine> state;
  private final Leadership leadership;
  private final ConcurrentLinkedQueue<Answer> answers = new ConcurrentLinkedQueue<>();

  /** The steps in flight, or 1 for the read that precedes them. */
  private final AtomicInteger inFlight = new AtomicInteger();

  /** The changes that the state had made at the last steps; null while nothing is to sweep. */
  private volatile @Nullable Long changesBefore;

  public SweepSteps(
      Replica<Outcome> replica, Supplier<KvStateMachine> state, Leadership leadership) {
    this.replica = replica;
    this.state = state;
    this.leadership = leadership;
  }

  /**
   * Answers a compaction once its versions are gone, or else after half of its remaining time: it
   * has succeeded, however long the rest takes.
   */
  void answer(long revision, long nowNanos, long deadlineNanos, Runnable send) {
    if (state.get().hasSwept(revision)) {
      send.run();
    } else {
      answers.add(new Answer(revision, nowNanos + (deadlineNanos - nowNanos) / 2, send));
    }
  }

  public boolean isIdle() {
    return !state.get().isSweeping();
  }

  /** One thread at a time. */
  public void tick(long nowNanos) {
    for (Iterator<Answer> each = answers.iterator(); each.hasNext(); ) {
      Answer next = each.next();
      if (state.get().hasSwept(next.revision()) || nowNanos - next.latestNanos() >= 0) {
        each.remove();
        next.send().run();
      }
    }
    if (!state.get().isSweeping() || !leadership.isHere()) {
      changesBefore = null;
    } else if (inFlight.compareAndSet(0, 1)) {
      long deadlineNanos = nowNanos + DEADLINE_NANOS;
      replica.readForObserver(
          new ObserverRead(deadlineNanos, () -> propose(deadlineNanos), this::ended));
    }
  }

  /** Beside heavy writes it takes more steps, so that the sweep keeps up with them. */
  private void propose(long deadlineNanos) {
    KvStateMachine machine = state.get();
    Long before = changesBefore;
    long written =
        before == null ? 0 : (machine.changesMade() - before) / Bounds.STANDARD_SWEPT_CHANGES;
    changesBefore = machine.changesMade();
    int count = Math.clamp(2 * written, LEAST_AT_ONCE, MOST_AT_ONCE);
    List<PendingProposal<Outcome>> steps = new ArrayList<>(count);
    while (steps.size() < count) {
      steps.add(
          new InternalCommand(
              new Command.Compact(machine.compactedRevision()), deadlineNanos, this::ended));
    }
    inFlight.set(count);
    replica.propose(steps);
  }

  private void ended() {
    inFlight.decrementAndGet();
  }
}
