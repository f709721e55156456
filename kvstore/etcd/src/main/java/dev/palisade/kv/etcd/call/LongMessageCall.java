package dev.palisade.kv.etcd.call;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A call that can also send a {@link LongMessage}. While one is on its way the call is not ready,
 * and other messages and a successful end wait behind it; an error cuts it off. If its source fails
 * or its client stops reading, the call ends, and the service sees it cancelled. Only for the
 * thread that serves clients.
 */
public final class LongMessageCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
  /** The most that a call writes at once, and that waits in the buffers of its connection. */
  public static final int WRITE_BYTES = 64 << 10;

  /**
   * After so many, the thread reads all sockets. With fewer, busy neighbours would starve a list.
   */
  private static final int WRITES_IN_A_ROW = 16;

  /** A client that reads nothing for this long is considered gone. */
  public static final long STALL_SECONDS = 30;

  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(STALL_SECONDS);
  private static final Context.Key<LongMessageCall<?, ?>> KEY = Context.key("long-messages");

  /** What waits behind a long message. Exactly one of the two runs. */
  private record Queued(Runnable send, Runnable drop) {}

  private final PieceSink sink;
  private final Scheduler thread;
  private final ArrayDeque<Queued> queue = new ArrayDeque<>(0);
  private Listener<Q> service = new Listener<>() {};
  private @Nullable Transfer transfer;
  private boolean hasSentHeaders;
  private boolean hasEnded;

  private LongMessageCall(ServerCall<Q, R> call, PieceSink sink, Scheduler thread) {
    super(call);
    this.sink = sink;
    this.thread = thread;
  }

  /** Starts a call, whose handler finds it with {@link #current}. */
  public static <Q, R> Listener<Q> start(
      ServerCall<Q, R> call,
      Metadata headers,
      ServerCallHandler<Q, R> next,
      PieceSink sink,
      Scheduler thread) {
    LongMessageCall<Q, R> started = new LongMessageCall<>(call, sink, thread);
    started.service =
        Contexts.interceptCall(Context.current().withValue(KEY, started), started, headers, next);
    return started.new Events();
  }

  /** The call that is being handled. */
  public static LongMessageCall<?, ?> current() {
    return Objects.requireNonNull(KEY.get(), "the port has not started this call");
  }

  /**
   * Sends a message and closes it; at once if the call has ended.
   *
   * @param whenSent runs in a later turn, unless the call ends before the last byte is written
   */
  public void send(LongMessage message, Runnable whenSent) {
    if (hasEnded) {
      message.close();
    } else if (transfer != null) {
      queue.add(new Queued(() -> send(message, whenSent), message::close));
    } else {
      Transfer next = new Transfer(message, whenSent);
      transfer = next;
      next.later(next::pull);
    }
  }

  @Override
  public void sendHeaders(Metadata headers) {
    if (!hasSentHeaders && !hasEnded) {
      hasSentHeaders = true;
      super.sendHeaders(headers);
    }
  }

  @Override
  public void sendMessage(R message) {
    if (transfer != null) {
      queue.add(new Queued(() -> sendMessage(message), () -> {}));
    } else if (!hasEnded) {
      super.sendMessage(message);
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (transfer != null && status.isOk()) {
      queue.add(new Queued(() -> close(status, trailers), () -> {}));
    } else if (!hasEnded) {
      if (transfer != null && transfer.isWriting) {
        // The status waits behind the last write, for a client that may never read it.
        thread.schedule(sink::reset, STALL_SECONDS, TimeUnit.SECONDS);
      }
      end();
      super.close(status, trailers);
    }
  }

  @Override
  public boolean isReady() {
    return transfer == null && !hasEnded && super.isReady();
  }

  private void end() {
    hasEnded = true;
    if (transfer != null) {
      transfer.stop();
      transfer = null;
    }
    while (!queue.isEmpty()) {
      queue.remove().drop.run();
    }
  }

  /** Ends the call against the will of its service. */
  private void abort(StatusRuntimeException error) {
    if (!hasEnded) {
      Listener<Q> told = service;
      service = new Listener<>() {};
      close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
      told.onCancel();
    }
  }

  /** One message on its way. Each step has a turn of its own, so no source is entered twice. */
  private final class Transfer implements LongMessage.Receiver {
    private final LongMessage message;
    private final Runnable whenSent;
    private final int length;
    private ByteString unwritten = ByteString.EMPTY;
    private long pulledBytes;
    private int writes;
    private Scheduler.@Nullable Timer stallCheck;
    private long writingSinceNanos;
    private boolean hasBegun;
    private boolean isWriting;
    private boolean isStopped;

    Transfer(LongMessage message, Runnable whenSent) {
      this.message = message;
      this.whenSent = whenSent;
      length = message.length();
    }

    void pull() {
      if (length == 0) {
        take(ByteString.EMPTY);
      } else {
        message.pull(this);
      }
    }

    @Override
    public void piece(ByteString bytes) {
      later(() -> take(bytes));
    }

    @Override
    public void fail(StatusRuntimeException error) {
      later(() -> abort(error));
    }

    private void take(ByteString piece) {
      pulledBytes += piece.size();
      if (pulledBytes > length) {
        throw new IllegalStateException(
            "a message of %,d bytes has produced %,d".formatted(length, pulledBytes));
      }
      unwritten = piece;
      writes = 0;
      if (piece.isEmpty() && length > 0) {
        afterOthers(this::pull);
      } else if (hasBegun) {
        write();
      } else {
        hasBegun = true;
        sendHeaders(new Metadata());
        sink.begin(length);
        checkForStall();
        later(this::write);
      }
    }

    private void write() {
      ByteString next = unwritten.substring(0, Math.min(unwritten.size(), WRITE_BYTES));
      unwritten = unwritten.substring(next.size());
      isWriting = true;
      writingSinceNanos = thread.nowNanos();
      boolean endsTurn = unwritten.isEmpty() || ++writes % WRITES_IN_A_ROW == 0;
      sink.write(next, endsTurn ? () -> afterOthers(this::written) : () -> later(this::written));
    }

    private void written() {
      isWriting = false;
      if (!unwritten.isEmpty()) {
        write();
      } else if (pulledBytes < length) {
        pull();
      } else {
        finish();
      }
    }

    private void finish() {
      stop(); // What its source sends from here still goes behind the queue.
      transfer = null;
      while (transfer == null && !queue.isEmpty()) {
        queue.remove().send.run();
      }
      whenSent.run();
      if (isReady()) {
        service.onReady();
      }
    }

    private void checkForStall() {
      long waitedNanos = isWriting ? thread.nowNanos() - writingSinceNanos : 0;
      if (waitedNanos < STALL_NANOS) {
        stallCheck =
            thread.schedule(
                () -> later(this::checkForStall), STALL_NANOS - waitedNanos, TimeUnit.NANOSECONDS);
      } else {
        abort(
            EtcdErrors.own(
                Status.UNAVAILABLE,
                "the client read nothing of a message of %,d bytes for %d s; call again, and keep reading"
                    .formatted(length, STALL_SECONDS)));
      }
    }

    void stop() {
      if (!isStopped) {
        isStopped = true;
        unwritten = ByteString.EMPTY;
        if (stallCheck != null) {
          stallCheck.cancel();
        }
        message.close();
      }
    }

    void later(Runnable step) {
      thread.execute(() -> step(step));
    }

    /**
     * The thread reads no socket while tasks follow each other; before a timer it reads them all.
     */
    private void afterOthers(Runnable step) {
      thread.schedule(() -> later(step), 0, TimeUnit.NANOSECONDS);
    }

    /** Ends the call if a step throws; the thread then logs the exception. */
    private void step(Runnable step) {
      if (isStopped) {
        return;
      }
      boolean isDone = false;
      try {
        step.run();
        isDone = true;
      } finally {
        if (!isDone) {
          abort(EtcdErrors.own(Status.INTERNAL, "the call failed on this node; its log says why"));
        }
      }
    }
  }

  private final class Events extends ForwardingServerCallListener<Q> {
    @Override
    protected Listener<Q> delegate() {
      return service;
    }

    @Override
    public void onReady() {
      if (transfer == null) {
        super.onReady();
      }
    }

    @Override
    public void onCancel() {
      if (transfer != null && transfer.isWriting) {
        thread.execute(sink::reset);
      }
      end();
      super.onCancel();
    }

    @Override
    public void onComplete() {
      end();
      super.onComplete();
    }
  }
}
