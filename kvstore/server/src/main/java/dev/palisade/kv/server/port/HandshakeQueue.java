package dev.palisade.kv.server.port;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.internal.tls.Handshakes;
import dev.palisade.internal.tls.Probation;
import dev.palisade.kv.internals.Internals;
import dev.palisade.raft.jobs.Job;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Computes the TLS handshakes of clients on another thread, so that newcomers and connected clients
 * do not wait for each other. Only for the thread that serves clients.
 *
 * <p>Handshakes that have begun go first, and then the oldest hello. But in a long queue, that is
 * the hello of a client which is about to give up, so the newest goes first.
 */
public final class HandshakeQueue {
  /** A task empties the queue, so one more is enough. */
  public static final Job JOB = Job.queue("handshakes", 1, REPORT);

  /** A cold node answers so many hellos within a few seconds. */
  static final int SHORT_QUEUE = 100;

  /** Ranks from here on are those of hellos. */
  private static final long HELLOS = Long.MAX_VALUE / 2;

  /** A hello and a chain of certificates. */
  static final int USUAL_BYTES = 8 << 10;

  /** So many connections may have sent more before the end of their handshakes. */
  static final int MOST_LARGE = 256;

  /** Of all unfinished handshakes. What TLS has parsed can take thirty times as much heap. */
  static final int MOST_PARSED_BYTES = 4 << 20;

  private final Executor thread;

  /**
   * The next step of each connection that waits: begun handshakes, then hellos from the newest on.
   */
  private final ConcurrentSkipListMap<Long, Runnable> steps = new ConcurrentSkipListMap<>();

  /** Unfinished handshakes with a computed step, the largest first. */
  private final TreeSet<Handshake> parsed =
      new TreeSet<>(
          Comparator.<Handshake>comparingLong(each -> -each.parsedBytes)
              .thenComparingLong(each -> each.number));

  private long allParsedBytes;
  private long arrivals;
  private int large;

  public HandshakeQueue(Executor thread) {
    this.thread = thread;
  }

  /**
   * Adds TLS to a connection that is on {@link Probation}.
   *
   * @param gate may hold a step back before it enters the queue
   */
  void begin(Channel channel, SslContext context, Executor gate) {
    Handshake handshake = new Handshake(channel, gate);
    SslHandler tls = context.newHandler(channel.alloc(), handshake);
    tls.setHandshakeTimeoutMillis(0); // It would count the wait in this queue.
    Handshakes.addFirst(channel.pipeline(), tls);
    channel.pipeline().addFirst(handshake);
    tls.handshakeFuture().addListener(_ -> handshake.end());
  }

  private void drain() {
    for (var next = takeNext(); next != null; next = takeNext()) {
      next.getValue().run();
    }
  }

  private Map.@Nullable Entry<Long, Runnable> takeNext() {
    boolean isInOrder = steps.lowerKey(HELLOS) == null && steps.size() <= SHORT_QUEUE;
    return isInOrder ? steps.pollLastEntry() : steps.pollFirstEntry();
  }

  /** While it waits it goes on reading a little, to notice a client that gives up. */
  private final class Handshake extends ChannelDuplexHandler implements Executor {
    private final long number = ++arrivals;
    private final Channel channel;
    private final Probation probation;
    private final Executor gate;
    private long rank;
    private long receivedBytes;
    private long parsedBytes;
    private boolean isOver;

    Handshake(Channel channel, Executor gate) {
      this.channel = channel;
      this.gate = gate;
      probation = Objects.requireNonNull(Probation.of(channel), "the connection has ended");
    }

    @Override
    public void execute(Runnable step) {
      if (isOver) {
        step.run();
      } else {
        addTasks(1);
        gate.execute(() -> enqueue(step));
      }
    }

    private void enqueue(Runnable step) {
      rank = rank == 0 ? Long.MAX_VALUE - number : number;
      steps.put(
          rank,
          () -> {
            step.run();
            channel.eventLoop().execute(this::computed);
          });
      thread.execute(HandshakeQueue.this::drain);
    }

    private void computed() {
      addTasks(-1);
      countParsed(isOver ? 0 : receivedBytes);
      while (allParsedBytes > MOST_PARSED_BYTES) {
        Handshake largest = parsed.first();
        largest.countParsed(0);
        Internals.abort(largest.channel);
      }
    }

    private void countParsed(long bytes) {
      parsed.remove(this);
      allParsedBytes += bytes - parsedBytes;
      parsedBytes = bytes;
      if (bytes > 0) {
        parsed.add(this);
      }
    }

    private void addTasks(int change) {
      probation.addTasks(change, System.nanoTime());
      limitReading();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      boolean wasLarge = isLarge();
      receivedBytes += bytes.readableBytes();
      if (!wasLarge && isLarge() && ++large > MOST_LARGE) {
        bytes.release();
        Internals.abort(channel);
      } else {
        limitReading();
        context.fireChannelRead(bytes);
      }
    }

    private boolean isLarge() {
      return receivedBytes > USUAL_BYTES;
    }

    private void limitReading() {
      if (!isOver) {
        channel.config().setAutoRead(!isLarge() || !probation.waitsForNode());
      }
    }

    /** During a handshake, TLS asks for more bytes even if reading is paused. */
    @Override
    public void read(ChannelHandlerContext context) {
      if (channel.config().isAutoRead()) {
        context.read();
      }
    }

    /** It has succeeded or failed, or its connection is closed. */
    void end() {
      isOver = true;
      steps.remove(rank);
      countParsed(0);
      large -= isLarge() ? 1 : 0;
      if (channel.isOpen()) {
        channel.pipeline().remove(this);
        channel.config().setAutoRead(true);
      }
    }
  }
}
