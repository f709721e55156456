package dev.palisade.client.internal.transport;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.palisade.client.internal.engine.Call;
import dev.palisade.client.internal.engine.Circuits;
import dev.palisade.client.internal.engine.ClientEngine;
import dev.palisade.client.internal.engine.EngineCounts;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.client.internal.engine.EngineThread;
import dev.palisade.client.internal.engine.Timers;
import dev.palisade.internal.tls.Tls;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Passes calls from any thread to the engine, which runs on the loop's thread.
 *
 * <p>A thread adds its call to the inbox and wakes the loop, unless another thread already did. The
 * loop takes all waiting calls and sends them in one batch. More calls arrive while it works, and
 * these form the next batch. No call waits for a batch to fill.
 */
public final class Dispatcher implements EngineThread, AutoCloseable {
  private static final long CLOSE_MILLIS = 250;

  private final Loop loop = new Loop();
  private final @Nullable Tls tls;
  private final Channels channels;
  private final ClientEngine engine;
  private final Queue<Call> inbox = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean awake = new AtomicBoolean();
  private final Runnable drain = this::drain;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final AtomicBoolean usesSharedThreads = new AtomicBoolean(true);
  private volatile boolean closed;

  /**
   * @param httpProxy the proxy for all connections, as host:port; null for none
   * @param identity of this client, closed with this object
   */
  public Dispatcher(EngineSettings settings, @Nullable String httpProxy, Identity identity) {
    tls = identity.tls();
    channels = new Channels(loop, settings.connectMillis(), httpProxy, identity);
    engine =
        new ClientEngine(
            settings,
            loop,
            () -> ThreadLocalRandom.current().nextLong(),
            new GrpcStreams(loop, channels));
    SharedThreads.acquire();
  }

  @Override
  public void submit(Call call) {
    if (closed) {
      call.rejectAsClosed();
      return;
    }
    inbox.add(call);
    if (!awake.get() && awake.compareAndSet(false, true) && !offer(drain)) {
      rejectInbox();
    }
    if (closed) {
      rejectInbox();
    }
  }

  @Override
  public boolean offer(Runnable task) {
    try {
      loop.execute(task);
      return true;
    } catch (RejectedExecutionException closing) {
      return false;
    }
  }

  @Override
  public Timers timers() {
    return loop;
  }

  @Override
  public boolean isCurrent() {
    return loop.isCurrent();
  }

  @Override
  public @Nullable Throwable openFailure() {
    return channels.openFailure();
  }

  /** The state of the circuit breaker of each endpoint that was tried. */
  public Map<String, Circuits.State> circuits() {
    return engine.circuits();
  }

  /** What the engine has done so far. */
  public EngineCounts counts() {
    return engine.counts();
  }

  /** The thread on which calls end. */
  public Loop loop() {
    return loop;
  }

  /** Connections for calls to a chosen endpoint. */
  public Channels channels() {
    return channels;
  }

  private void drain() {
    awake.set(false);
    if (closed) {
      rejectInbox();
      return;
    }
    for (Call call = inbox.poll(); call != null; call = inbox.poll()) {
      engine.add(call);
    }
    engine.flush();
  }

  private void rejectInbox() {
    for (Call call = inbox.poll(); call != null; call = inbox.poll()) {
      call.rejectAsClosed();
    }
  }

  /**
   * Ends every call, closes the session if a link to the leader is open, and ends the thread. The
   * outcome of a mutation that was sent is unknown; every other call ends as closed.
   */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    loop.run(
        () -> {
          closed = true;
          rejectInbox();
          engine.close(ended::countDown);
        });
    if (!loop.isCurrent()) {
      boolean unused =
          Uninterruptibles.awaitUninterruptibly(ended, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    }
    channels.closeAll();
    if (tls != null) {
      tls.close();
    }
    loop.shutDown();
    if (usesSharedThreads.getAndSet(false)) {
      SharedThreads.release();
    }
  }
}
