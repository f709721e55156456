package dev.palisade.kv.server.port;

import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.LogLimiter;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes answers to the thread that serves clients. So no actor writes a frame, and errors of a
 * call never reach an actor. It collects tasks until {@link #run}, which wakes the thread once for
 * all of them. Thread-safe; never blocks, never throws.
 */
public final class ClientLoop implements ClientTurns {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.clients");

  private final EventExecutor thread;
  private final Consumer<Invariant.Violation> broken;
  private final ConcurrentLinkedQueue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private final LogLimiter failures = new LogLimiter();

  /** Only the thread touches it. */
  private boolean isDraining;

  /**
   * @param broken gets a broken invariant, after which this node must stop
   */
  public ClientLoop(EventExecutor thread, Consumer<Invariant.Violation> broken) {
    this.thread = thread;
    this.broken = broken;
  }

  @Override
  public void add(Runnable work) {
    waiting.add(work);
  }

  @Override
  public void run() {
    if (thread.inEventLoop()) {
      drain();
    } else if (!waiting.isEmpty() && isScheduled.compareAndSet(false, true)) {
      try {
        thread.execute(this::drain);
      } catch (RejectedExecutionException stopped) {
        waiting.clear(); // All connections are closed, so nobody waits for an answer.
      }
    }
  }

  /** Runs this and all collected tasks. */
  public void run(Runnable work) {
    add(work);
    run();
  }

  /** A task that requests a turn gets the one under way, so tasks never nest. */
  private void drain() {
    if (isDraining) {
      return;
    }
    isDraining = true;
    try {
      runWaiting();
    } finally {
      isDraining = false;
    }
  }

  private void runWaiting() {
    isScheduled.set(false); // This comes first, so that tasks added from now on are not lost.
    for (Runnable work = waiting.poll(); work != null; work = waiting.poll()) {
      try {
        work.run();
      } catch (Invariant.Violation e) {
        broken.accept(e);
      } catch (RuntimeException | OutOfMemoryError e) {
        // The failure belongs to one call, which is over, and must not reach the caller whose
        // thread this is. The memory is that of the network: without heap, the process ends.
        failures.note(
            times -> LOG.warn("could not send an answer ({} times): {}", times, e.toString(), e));
      }
    }
  }
}
