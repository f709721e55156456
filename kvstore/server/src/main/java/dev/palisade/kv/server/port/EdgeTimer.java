package dev.palisade.kv.server.port;

import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.edge.node.Leadership;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread that runs periodic work of the edge. */
public final class EdgeTimer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");
  private static final long CONNECTIONS_ROUND_MILLIS = 5_000;
  private static final long JOIN_SECONDS = 10;

  /** Rare work is moved forward to multiples of this, so that the thread wakes once for all. */
  private static final long GRID_NANOS = TimeUnit.MILLISECONDS.toNanos(Ticks.REST_MILLIS);

  private final Consumer<RuntimeException> broken;
  private final ScheduledExecutorService thread;
  private long silentSessions;

  /**
   * @param name of the thread
   * @param broken gets the name and a failure, after which this node must stop
   */
  public EdgeTimer(String name, BiConsumer<String, Throwable> broken) {
    this.broken = e -> broken.accept(name, e);
    thread =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name(name).factory());
  }

  /** Runs delayed tasks of others. */
  public ScheduledExecutorService thread() {
    return thread;
  }

  public void start(Edge edge, Connections connections, Leadership leadership, ClientPort port) {
    Runnable tick =
        () -> {
          edge.tick();
          port.serves(leadership.isKnown());
          port.endRevoked();
          tellOfSilentSessions(edge.silentSessions());
        };
    long restNanos = TimeUnit.MILLISECONDS.toNanos(Ticks.REST_MILLIS);
    Ticks ticks = new Ticks(tick, () -> edge.mayRest(restNanos), this::after);
    edge.whenCallBegins(ticks::wake);
    ticks.start();
    every(CONNECTIONS_ROUND_MILLIS, connections::closeStalled);
  }

  private void after(Runnable work, long millis) {
    long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
    if (nanos >= GRID_NANOS) {
      nanos -= Math.floorMod(System.nanoTime() + nanos, GRID_NANOS);
    }
    try {
      var _ = thread.schedule(() -> guarded(work), nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      LOG.debug("the timer has ended");
    }
  }

  private void tellOfSilentSessions(long now) {
    if (now > silentSessions) {
      LOG.atInfo()
          .addKeyValue("sessions", now - silentSessions)
          .log("ending {} silent sessions", now - silentSessions);
      silentSessions = now;
    }
  }

  /** Runs this work again and again; a failure stops the node. */
  public void every(long millis, Runnable work) {
    after(
        () -> {
          guarded(work);
          every(millis, work);
        },
        millis);
  }

  /** An executor would hide a failure and never run the work again. */
  private void guarded(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      broken.accept(e);
    }
  }

  /** Ends the thread after its current work. */
  @Override
  public void close() {
    thread.shutdownNow();
    try {
      if (!thread.awaitTermination(JOIN_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("the timer did not end within {} s", JOIN_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
