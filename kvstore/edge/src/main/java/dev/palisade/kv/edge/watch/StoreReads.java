package dev.palisade.kv.edge.watch;

import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.edge.read.RangeReader;
import dev.palisade.kv.state.ChangeReader;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.replica.Replica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Runs the reads of the store that watches need. They take turns, a step at a time, so none keeps
 * the others waiting. Each step has a new view, or one of the {@link HeldHistory}. Used in turns
 * that serve clients only.
 */
final class StoreReads {
  /** A watch has no deadline, so it waits for the applying thread however slow that is: a year. */
  static final long DEADLINE_NANOS = 31_536_000_000_000_000L;

  /** A read; one thread at a time uses it. */
  interface Read {
    /** The first revision that it reads. */
    long fromRevision();

    /** Called by the applying thread before each step; false if the state is too old for it. */
    boolean prepare(KvStateMachine machine);

    /**
     * Returns whether the read is complete. Called by a thread for long reads.
     *
     * @param pause may throw; another step follows
     */
    boolean step(ChangeReader changes, Runnable pause);
  }

  private final Replica<Outcome> replica;
  private final Supplier<KvStateMachine> state;
  private final HeldHistory held;
  private final RangeReader reader;
  private final ClientTurns turns;
  private final TimeSource time;

  /** The connection to which the reads count. */
  private final Connection own;

  private final ArrayDeque<Job> waiting = new ArrayDeque<>();
  private final List<Job> failed = new ArrayList<>();
  private boolean isRunning;

  StoreReads(
      Replica<Outcome> replica,
      Supplier<KvStateMachine> state,
      HeldHistory held,
      RangeReader reader,
      ClientTurns turns,
      TimeSource time) {
    this.replica = replica;
    this.state = state;
    this.held = held;
    this.reader = reader;
    this.turns = turns;
    this.time = time;
    own =
        new Connection(time.monotonicNanos()) {
          @Override
          public void close(String why) {
            // It is not a client's: nothing waits for it.
          }
        };
  }

  /** Runs a read, and {@code then} in a later turn. */
  void add(Read read, Runnable then) {
    waiting.add(new Job(read, then));
    proceed();
  }

  /** Repeats the steps that failed. */
  void retry() {
    waiting.addAll(failed);
    failed.clear();
    proceed();
  }

  boolean isIdle() {
    return !isRunning && failed.isEmpty();
  }

  private void proceed() {
    if (!isRunning && !waiting.isEmpty()) {
      isRunning = true;
      Job job = waiting.remove();
      replica.readLocal(
          new ObserverRead(time.monotonicNanos() + DEADLINE_NANOS, job::begin, job::tryLater));
    }
  }

  private final class Job implements RangeReader.LongRead {
    private final Read read;
    private final Runnable then;

    Job(Read read, Runnable then) {
      this.read = read;
      this.then = then;
    }

    void begin() {
      if (read.prepare(state.get())) {
        reader.runStep(own, held.viewFrom(read.fromRevision()), this);
      } else {
        tryLater();
      }
    }

    @Override
    public void run(StateView view, Runnable pause) {
      boolean isComplete;
      try {
        isComplete = read.step(view.changes(), pause);
      } finally {
        view.idle();
      }
      endStep(isComplete ? then : () -> waiting.add(this));
    }

    @Override
    public void failed(String why) {
      tryLater();
    }

    void tryLater() {
      endStep(() -> failed.add(this));
    }

    private void endStep(Runnable next) {
      turns.add(
          () -> {
            isRunning = false;
            next.run();
            proceed();
          });
      turns.run();
    }
  }
}
