package dev.palisade.kv.server.service;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.read.RangeReader;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.store.ScratchFullException;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs ranges and other reads that may take long on threads of their own, each on the state as it
 * was when the read became ready. Most take less than a millisecond, and must not wait for the long
 * ones: each read first runs for at most 2 ms on the first thread. If that is not enough, it
 * continues on the second, which has a low priority. The number of waiting reads is limited, in
 * total and for each connection, so that no client keeps the others from reading. A third thread
 * runs the steps of long answers and of watches that catch up, and four more the gets that wait for
 * the disk. Thread-safe.
 */
public final class LongReads implements RangeReader {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.clients");
  private static final int WAITING = 64;
  private static final int OF_ONE_CONNECTION = 8;
  private static final int FIRST_MILLIS = 2;

  /** The waiting reads share this for the parts of answers that they have read so far. */
  private static final long INTERRUPTED_BYTES = Limits.ANSWER_BYTES;

  private static final Job FIRST = reader("reader", WAITING + 1);
  private static final Job SECOND = reader("long-reader", WAITING + 1).atLowPriority();

  /** At a low priority, a busy machine would starve clients that hold views and have deadlines. */
  private static final Job STEPS = reader("piece-reader", Job.LIMITED_BY_CALLERS);

  /** An operator must not wait behind the reads that cause the trouble. */
  private static final Job INSPECTOR = reader("inspector", Job.LIMITED_BY_CALLERS);

  private static final Job GETS = reader("key-reader", WAITING);
  private static final int KEY_READERS = 4;

  private final Jobs jobs;

  /** Waiting and running reads on both threads. */
  private final AtomicInteger underWay = new AtomicInteger();

  private final Worker first;
  private final Worker second;
  private final Worker steps;
  private final Worker inspector;
  private final List<Worker> keyReaders;
  private final LongSupplier clockOfGets;

  // Only the applying thread touches them.
  private final DiskWaits diskWaits = new DiskWaits();
  private int nextKeyReader;

  public LongReads(Jobs jobs) {
    this(jobs, System::nanoTime);
  }

  LongReads(Jobs jobs, LongSupplier clockOfGets) {
    this.clockOfGets = clockOfGets;
    this.jobs = jobs;
    jobs.atStop(this::reportUnfinished);
    second = jobs.start(SECOND); // It stops last, because the first hands reads to it.
    inspector = jobs.start(INSPECTOR);
    steps = jobs.start(STEPS);
    keyReaders = Stream.generate(() -> jobs.start(GETS)).limit(KEY_READERS).toList();
    first = jobs.start(FIRST);
    jobs.measure(() -> List.of(new QueueUse("long_reads", underWay.get(), WAITING + 1)));
  }

  private void reportUnfinished() {
    if (!hasEnded()) {
      LOG.warn("a long read did not end within {} s", Stop.USUAL_MILLIS / 1_000);
    }
  }

  /** A read that waits holds a view of the state, so it must still run at a stop. */
  private static Job reader(String name, int mostWaiting) {
    return Job.queue(name, mostWaiting, REPORT).atStop(Stop.finish(Stop.USUAL_MILLIS));
  }

  @Override
  public void run(Connection connection, StateView view, LongRead read) {
    Waiting waiting = new Waiting(connection, view, read);
    run(waiting, first, waiting::runFirst);
  }

  @Override
  public void runStep(Connection connection, StateView view, LongRead step) {
    runOn(steps, view, step);
  }

  /** If the next reader has no room, the applier waits for the disk after all. */
  @Override
  public void runGet(Runnable here, Supplier<StateView> view, LongRead aside) {
    if (!tryGet(here)) {
      nextKeyReader = (nextKeyReader + 1) % KEY_READERS;
      if (!offer(keyReaders.get(nextKeyReader), view.get(), aside)) {
        here.run();
      }
    }
  }

  @Override
  public boolean tryGet(Runnable here) {
    long began = clockOfGets.getAsLong();
    if (diskWaits.areLong(began)) {
      return false;
    }
    here.run();
    diskWaits.observe(began, clockOfGets.getAsLong());
    return true;
  }

  /** Runs a search for an operator. The caller limits their number and their work. */
  public void inspect(StateView view, LongRead search) {
    runOn(inspector, view, search);
  }

  private void runOn(Worker thread, StateView view, LongRead step) {
    if (!offer(thread, view, step)) {
      step.failed("this node stops");
    }
  }

  /** Closes the view in either case. */
  private boolean offer(Worker thread, StateView view, LongRead step) {
    Runnable work =
        () -> {
          try (view) {
            runGuarded(view, step, () -> {});
          }
        };
    boolean isTaken = thread.offer(work);
    if (!isTaken) {
      view.close();
    }
    return isTaken;
  }

  /** Like {@link #run}, for a read that always takes long and never pauses. */
  void runLong(Connection connection, StateView view, LongRead read) {
    Waiting waiting = new Waiting(connection, view, read);
    run(waiting, second, waiting::runRest);
  }

  private void run(Waiting waiting, Worker thread, Runnable work) {
    int all = underWay.incrementAndGet();
    if (waiting.connection.addLongReads(1) > OF_ONE_CONNECTION) {
      waiting.end();
      waiting.read.failed("too many long reads of this connection wait");
    } else if (all > WAITING + 1 || !thread.offer(work)) {
      waiting.end();
      waiting.read.failed("too many long reads wait on this node");
    }
  }

  /** A failure ends only this read, unless the state is damaged. */
  private void runGuarded(StateView view, LongRead read, Runnable pause) {
    try {
      read.run(view, pause);
    } catch (TakesLong later) {
      throw later;
    } catch (StateDamagedException e) {
      jobs.halt("reader", e);
      read.failed("the state of this node is damaged");
    } catch (Invariant.Violation e) {
      jobs.halt("reader", e);
    } catch (ScratchFullException e) {
      read.failed(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      LOG.warn("a long read failed: {}", e.toString());
      read.failed("the state could not be read");
    }
  }

  /** A read that waits or runs. */
  private final class Waiting {
    private final Connection connection;
    private final StateView view;
    private final LongRead read;

    Waiting(Connection connection, StateView view, LongRead read) {
      this.connection = connection;
      this.view = view;
      this.read = read;
    }

    void runFirst() {
      long began = System.nanoTime();
      try {
        run(
            () -> {
              if (System.nanoTime() - began > TimeUnit.MILLISECONDS.toNanos(FIRST_MILLIS)) {
                throw new TakesLong();
              }
            });
      } catch (TakesLong later) {
        view.holdAtMost(INTERRUPTED_BYTES / underWay.get());
        if (!second.offer(this::runRest)) {
          end();
          read.failed("this node stops");
        }
      }
    }

    private void runRest() {
      run(new ReadSlices(System::nanoTime, Thread::yield));
    }

    /** Ends the read, unless the pause ends this attempt with {@link TakesLong}. */
    private void run(Runnable pause) {
      boolean goesOn = false;
      try {
        runGuarded(view, read, pause);
      } catch (TakesLong later) {
        goesOn = true;
        throw later;
      } finally {
        if (!goesOn) {
          end();
        }
      }
    }

    void end() {
      view.close();
      connection.addLongReads(-1);
      underWay.decrementAndGet();
    }
  }

  /** Interrupts a read that takes long. */
  private static final class TakesLong extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TakesLong() {
      super("this read takes long", null, false, false);
    }
  }

  /** Whether no read runs here or will run. */
  public boolean hasEnded() {
    return Stream.concat(Stream.of(first, second, steps, inspector), keyReaders.stream())
        .allMatch(each -> each.endsWithin(0));
  }
}
