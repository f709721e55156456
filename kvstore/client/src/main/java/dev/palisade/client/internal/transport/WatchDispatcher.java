package dev.palisade.client.internal.transport;

import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.client.internal.engine.WatchEngine;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The watches of a client. They have connections of their own, so that their changes delay no other
 * call. Safe for many threads.
 */
public final class WatchDispatcher implements AutoCloseable {
  private final Loop loop;
  private final Channels channels;
  private final WatchEngine engine;

  /**
   * Connects when the first watch starts.
   *
   * @param loop of the client
   * @param httpProxy host:port of a proxy for all connections; null for none
   * @param identity of this client
   */
  public WatchDispatcher(
      Loop loop, EngineSettings settings, @Nullable String httpProxy, Identity identity) {
    this.loop = loop;
    channels = new Channels(loop, settings.connectMillis(), httpProxy, identity);
    SilentNodes silent = new SilentNodes(loop);
    engine =
        new WatchEngine(
            settings,
            loop,
            () -> ThreadLocalRandom.current().nextLong(),
            new GrpcStreams(loop, channels),
            endpoint -> new GrpcChangeStream(channels, endpoint, loop, silent));
  }

  /**
   * Runs this with the engine, on the engine's thread: at once if the caller is on it. Returns
   * false after the loop has ended.
   */
  public boolean run(Consumer<WatchEngine> work) {
    if (loop.isCurrent()) {
      work.accept(engine);
      return true;
    }
    try {
      loop.execute(() -> work.accept(engine));
      return true;
    } catch (RejectedExecutionException ended) {
      return false;
    }
  }

  /** The engine, which only its own thread may call. */
  public WatchEngine engine() {
    return engine;
  }

  /** Whether the caller runs on the engine's thread. */
  public boolean isCurrent() {
    return loop.isCurrent();
  }

  /** Ends every watch. Call it before the loop ends. */
  @Override
  public void close() {
    loop.run(engine::close);
    channels.closeAll();
  }
}
