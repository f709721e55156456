package dev.palisade.client.internal.transport;

import dev.palisade.client.internal.engine.Timers;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The client's only thread, a daemon. It reads and writes the sockets, so work that runs here needs
 * no thread switch. Thread-safe.
 */
public final class Loop implements Executor, Timers {
  private static final long SHUTDOWN_MILLIS = 1_000;

  private final EventLoopGroup group;
  private final EventLoop thread;

  public Loop() {
    group =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("palisade-client", true), NioIoHandler.newFactory());
    thread = (EventLoop) group.next();
  }

  /** Whether the caller is the loop's thread. */
  public boolean isCurrent() {
    return thread.inEventLoop();
  }

  /**
   * Runs a task later, in the order of the calls.
   *
   * @throws RejectedExecutionException after the loop has ended
   */
  @Override
  public void execute(Runnable task) {
    thread.execute(task);
  }

  /**
   * Runs a task: at once if the caller is the loop's thread, otherwise later. Does nothing after
   * the loop has ended.
   */
  void run(Runnable task) {
    if (isCurrent()) {
      task.run();
      return;
    }
    try {
      thread.execute(task);
    } catch (RejectedExecutionException ended) {
      // A late event of a connection that was closed with the loop; nobody waits for it.
    }
  }

  /** Runs a task after a delay. Does nothing after the loop has ended. */
  @Override
  public void schedule(Runnable task, long delayNanos) {
    try {
      var unused = thread.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException ended) {
      // As above.
    }
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  EventLoopGroup group() {
    return group;
  }

  /** Ends the thread, and waits for its end unless the caller is that thread. */
  void shutDown() {
    var ended = group.shutdownGracefully(0, SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS);
    if (!isCurrent()) {
      ended.awaitUninterruptibly(SHUTDOWN_MILLIS);
    }
  }
}
