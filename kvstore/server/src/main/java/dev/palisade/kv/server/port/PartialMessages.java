package dev.palisade.kv.server.port;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes of messages that have arrived only in part. To these belong the requests of
 * calls with a single one: gRPC holds such a request back until its client has ended its side of
 * the call. Beyond the limit, it closes the connection for which this node holds the most bytes.
 * Thread-safe.
 */
public final class PartialMessages extends ServerStreamTracer.Factory {
  /** In the context of a call: to be run when its handler gets a message. */
  static final Context.Key<Runnable> ARRIVED = Context.keyWithDefault("arrived", () -> {});

  private final ClientConnections connections;
  private final long mostBytes;
  private final AtomicLong heldBytes;

  PartialMessages(ClientConnections connections, long mostBytes) {
    this(connections, mostBytes, new AtomicLong());
  }

  private PartialMessages(ClientConnections connections, long mostBytes, AtomicLong heldBytes) {
    this.connections = connections;
    this.mostBytes = mostBytes;
    this.heldBytes = heldBytes;
  }

  /** Counts the messages of another port against the same limit. */
  public PartialMessages alsoOf(ClientConnections others) {
    return new PartialMessages(others, mostBytes, heldBytes);
  }

  /** Adds or subtracts bytes that this node holds for a connection. */
  public void hold(ClientConnection of, long bytes) {
    of.holdPartial(bytes);
    of.uploaded(Math.max(0, bytes));
    if (heldBytes.addAndGet(bytes) > mostBytes) {
      connections.open().closeGreediest(mostBytes);
    }
  }

  long heldBytes() {
    return heldBytes.get();
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new Stream();
  }

  /** For one call; used by its connection's thread. */
  private final class Stream extends ServerStreamTracer {
    private @Nullable ClientConnection connection;
    private boolean isHeldBack;
    private long held;

    @Override
    public Context filterContext(Context context) {
      return context.withValue(ARRIVED, this::arrived);
    }

    /** In a stream, the next message may have arrived in part by now. */
    private void arrived() {
      if (isHeldBack) {
        add(-held);
      }
    }

    @Override
    public void serverCallStarted(ServerCallInfo<?, ?> call) {
      isHeldBack = call.getMethodDescriptor().getType().clientSendsOneMessage();
      connection = connections.of(call.getAttributes());
    }

    @Override
    public void inboundWireSize(long bytes) {
      add(bytes);
    }

    @Override
    public void inboundMessageRead(int sequence, long wireBytes, long uncompressedBytes) {
      if (!isHeldBack) {
        add(-held);
      }
    }

    @Override
    public void streamClosed(Status status) {
      add(-held);
    }

    private void add(long bytes) {
      ClientConnection of = connection;
      if (of == null || bytes == 0) {
        return;
      }
      held += bytes;
      hold(of, bytes);
    }
  }
}
