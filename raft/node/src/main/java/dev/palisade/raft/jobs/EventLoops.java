package dev.palisade.raft.jobs;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and ends network threads. */
public final class EventLoops {
  private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);

  /** The limit for the time that queued tasks may take. */
  private static final long QUEUED_SECONDS = 1;

  private static final long PATIENCE_SECONDS = 10;

  private EventLoops() {}

  /** One thread, of Netty's own kind: only such a thread reuses its buffers without a lookup. */
  public static EventLoopGroup single(String name) {
    ThreadFactory threads =
        work -> {
          Thread thread = new FastThreadLocalThread(work, name);
          thread.setDaemon(true);
          return thread;
        };
    return new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory());
  }

  /**
   * Ends the loops and waits until they have ended. Then the ports of closed servers are free:
   * until its loop selects once more, the operating system still treats a closed socket as
   * listening, and nobody else can listen on its port. Waits at most ten seconds, and logs if that
   * was not enough. Do not call this on one of the loops.
   */
  public static void end(EventLoopGroup loops) {
    boolean ended =
        loops
            .shutdownGracefully(0, QUEUED_SECONDS, TimeUnit.SECONDS)
            .awaitUninterruptibly(PATIENCE_SECONDS, TimeUnit.SECONDS);
    if (!ended) {
      LOG.warn("network threads have not ended within {} s", PATIENCE_SECONDS);
    }
  }
}
