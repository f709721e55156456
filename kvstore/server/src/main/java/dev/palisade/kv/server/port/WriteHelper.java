package dev.palisade.kv.server.port;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.kv.internals.Internals;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoop;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Lets a second thread write to sockets while the thread that serves clients has a long backlog.
 * When one put reaches thousands of connections, half of the time goes into these system calls.
 *
 * <p>The bytes stay in their channel's queue. The helper tries the oldest offers first. After its
 * backlog, the serving thread takes all offers back, the newest first, and writes what is left. So
 * no write depends on the helper, and Netty completes each on its own thread. Only for that thread.
 */
final class WriteHelper {
  /** With fewer waiting tasks, waking another thread is not worth it. */
  static final int LEAST_BACKLOG = 512;

  private static final int MOST_BUFFERS = 16;
  private static final int MOST_BYTES = 64 << 10;

  /** So many offers are taken back in one task; between tasks, the thread may read sockets. */
  private static final int TAKEN_AT_ONCE = 256;

  static final Job JOB = Job.queue("clients-writer", 16_384, REPORT).atStop(Stop.finish(0));

  private final Executor helper;
  private final ArrayDeque<AbstractNioChannel> offering = new ArrayDeque<>();

  WriteHelper(Executor helper) {
    this.helper = helper;
  }

  /**
   * Offers the first bytes of a channel's queue, and flushes the channel again later. The channel
   * must take the offer back before it writes or closes.
   *
   * @return null if the channel should write by itself now
   */
  @Nullable Offer offer(
      AbstractNioChannel channel, SocketChannel socket, ChannelOutboundBuffer queue) {
    EventLoop loop = channel.eventLoop();
    if (!hasBacklog(loop) || loop.isShuttingDown()) {
      return null;
    }
    ByteBuffer[] first = queue.nioBuffers(MOST_BUFFERS, MOST_BYTES);
    Offer offer = new Offer(socket, Arrays.copyOf(first, queue.nioBufferCount()));
    if (offering.isEmpty()) {
      loop.execute(() -> flushAgain(loop));
    }
    offering.add(channel);
    helper.execute(offer);
    return offer;
  }

  static boolean hasBacklog(EventLoop loop) {
    return loop instanceof SingleThreadEventExecutor thread
        && thread.pendingTasks() >= LEAST_BACKLOG;
  }

  /** Offers that come from now on get another round, so they cannot starve these. */
  private void flushAgain(Executor loop) {
    List<AbstractNioChannel> round = List.copyOf(offering.reversed());
    offering.clear();
    for (int from = 0; from < round.size(); from += TAKEN_AT_ONCE) {
      List<AbstractNioChannel> some =
          round.subList(from, Math.min(round.size(), from + TAKEN_AT_ONCE));
      loop.execute(() -> some.forEach(Internals::flushAgain));
    }
  }

  /** One attempt to write, which never blocks. Thread-safe. */
  static final class Offer implements Runnable {
    private final SocketChannel socket;
    private final ByteBuffer[] queued;
    private final ByteBuffer[] views;
    private long writtenBytes;
    private boolean isTakenBack;

    private Offer(SocketChannel socket, ByteBuffer[] queued) {
      this.socket = socket;
      this.queued = queued;
      views = new ByteBuffer[queued.length];
      Arrays.setAll(views, i -> queued[i].duplicate());
    }

    @Override
    public synchronized void run() {
      try {
        if (!isTakenBack) {
          writtenBytes = socket.write(views);
        }
      } catch (IOException broken) {
        // The channel's own write fails too, and closes it.
      }
    }

    /** Returns how many bytes were written. From now on, the helper does not touch the buffers. */
    synchronized long takeBack() {
      isTakenBack = true;
      for (int i = 0; i < queued.length; i++) {
        queued[i].position(views[i].position()); // Netty continues a partial write from there.
      }
      return writtenBytes;
    }
  }
}
