package dev.palisade.kv.server.port;

import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.internals.Internals;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.LogLimiter;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.Shares;
import dev.palisade.raft.transport.FieldLimit;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles every call first: it limits the number of open calls and gives each its connection. If a
 * request is unreadable or its handling fails, it ends only this call. Requests pass through this
 * class as bytes and are parsed in the calls that it makes, so it can catch the errors.
 * Thread-safe.
 */
public final class CallGuard implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.clients");

  private static final Context.Key<String> AGENT_OF_STREAM =
      Context.keyWithDefault("user-agent", "");
  private static final Metadata.Key<String> USER_AGENT =
      Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

  /** Any caller of the methods for operators may exceed the limit by this many calls. */
  public static final int RESERVE = 64;

  /**
   * No budget counts what a stream has not sent while it calls itself ready, by default 32 KiB. One
   * put can fill that for all streams, so beyond this many calls they get less.
   */
  private static final int FEW_CALLS = 256;

  private static final int UNSENT_BYTES_OF_MANY = 1 << 10;

  /** A call keeps its headers. It counts once more for each time that they take this much heap. */
  private static final int HEADER_BYTES_OF_CALL = 1 << 10;

  /** What the array of a header's name or value takes beside its bytes. */
  private static final int ARRAY_BYTES = 24;

  /** gRPC keeps the only request of a call until the call ends; shorter ones do not count. */
  private static final int LEAST_COUNTED_BYTES = 1 << 10;

  private final ClientConnections connections;
  private final int mostOpen;
  private final Api api;
  private final ClientLimits.Requests limits;
  private final Consumer<Invariant.Violation> broken;
  private final AtomicLong openOnNode;
  private final AtomicLong open = new AtomicLong();

  /** By connection. Only for etcd's API, whose calls may wait outside the budgets of the edge. */
  private final Shares<Integer> requestBytes;

  private final LogLimiter unreadable = new LogLimiter();
  private final LogLimiter failed = new LogLimiter();

  /**
   * @param broken gets a broken invariant, after which this node must stop
   */
  public CallGuard(
      ClientConnections connections,
      Api api,
      ClientLimits.Requests limits,
      Consumer<Invariant.Violation> broken) {
    this.api = api;
    this.limits = limits;
    requestBytes = new Shares<>(limits.openBytes());
    this.connections = connections;
    mostOpen = connections.capacity().mostCalls();
    openOnNode = connections.capacity().openCalls;
    this.broken = broken;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    ClientConnection connection = connections.of(call.getAttributes());
    connection.learnLibrary(() -> Objects.requireNonNullElse(headers.get(USER_AGENT), ""));
    String method = call.getMethodDescriptor().getFullMethodName();
    int weight = weightOf(headers);
    if (!opened(connection, weight, limitOf(method))) {
      refuse(call, connection);
      return new ServerCall.Listener<>() {};
    }
    if (openOnNode.get() > FEW_CALLS && MethodRule.isLasting(method)) {
      call.setOnReadyThreshold(UNSENT_BYTES_OF_MANY);
    }
    Context context = Context.current().withValue(ClientConnection.KEY, connection);
    if (method.equals(KvGrpc.getExecuteMethod().getFullMethodName())) {
      context = context.withValue(AGENT_OF_STREAM, headers.get(USER_AGENT));
    }
    ServerCall.Listener<Q> handling;
    try {
      handling = Contexts.interceptCall(context, call, headers, next);
    } catch (RuntimeException e) {
      closed(connection, weight);
      end(call, e);
      return new ServerCall.Listener<>() {};
    }
    return new Guarded<>(call, handling, connection, weight);
  }

  /**
   * Whether the Java client has opened the current stream of operations. The connection does not
   * tell, because a proxy may share it among clients.
   */
  public static boolean isStreamOfJavaClient() {
    return AGENT_OF_STREAM.get().startsWith("palisade-java ");
  }

  /** Calls that last leave an eighth to the others, so that watchers can still read and write. */
  private int limitOf(String method) {
    if (MethodRule.isLasting(method)) {
      return mostOpen - mostOpen / 8;
    }
    return mostOpen + (MethodRule.isForOperators(method) ? RESERVE : 0);
  }

  private static int weightOf(Metadata headers) {
    int bytes = 0;
    for (byte[] part : Internals.partsOf(headers)) {
      bytes += ARRAY_BYTES + part.length;
    }
    return 1 + bytes / HEADER_BYTES_OF_CALL;
  }

  /**
   * Counts one more call, unless the connection would then have more calls than are free for all
   * others. So one client cannot use up the calls of the others.
   */
  private boolean opened(ClientConnection connection, int weight, int most) {
    open.addAndGet(weight);
    long left = most - openOnNode.addAndGet(weight);
    long others = connection.addOpenCalls(weight) - weight;
    if (left >= 0 && others <= left) {
      return true;
    }
    closed(connection, weight);
    return false;
  }

  /**
   * The open calls of this port, and the limit of the node, which those of operators may exceed.
   */
  public QueueUse queue() {
    return new QueueUse("open_calls", open.get(), mostOpen);
  }

  public QueueUse requests() {
    return new QueueUse("etcd_requests", requestBytes.taken(), limits.openBytes());
  }

  private void refuse(ServerCall<?, ?> call, ClientConnection connection) {
    String why =
        "this node has %,d open calls (the limit is %,d), %,d of them from this connection"
            .formatted(openOnNode.get(), mostOpen, connection.addOpenCalls(0));
    refuse(call, api.overloaded(why));
  }

  static void refuse(ServerCall<?, ?> call, StatusRuntimeException refusal) {
    call.close(
        refusal.getStatus(), Objects.requireNonNullElseGet(refusal.getTrailers(), Metadata::new));
  }

  private void closed(ClientConnection connection, int weight) {
    open.addAndGet(-weight);
    openOnNode.addAndGet(-weight);
    connection.addOpenCalls(-weight);
  }

  private void end(ServerCall<?, ?> call, Throwable cause) {
    if (cause instanceof Invariant.Violation violation) {
      broken.accept(violation);
    }
    String method = call.getMethodDescriptor().getFullMethodName();
    Status status;
    if (isUnreadable(cause)) {
      status = api.unreadable(method);
      unreadable.note(
          times -> LOG.warn("a request of {} could not be read ({} times)", method, times));
    } else if (isTooLarge(cause)) {
      status = api.tooLarge(String.valueOf(Status.fromThrowable(cause).getDescription()));
      unreadable.note(times -> LOG.warn("a request of {} is too large ({} times)", method, times));
    } else if (cause instanceof OutOfMemoryError) {
      status =
          Status.RESOURCE_EXHAUSTED.withDescription(
              "this node's memory for the network is used up; try again later");
      failed.note(
          times ->
              LOG.warn("a call of {} failed for lack of direct memory ({} times)", method, times));
    } else {
      status = Status.INTERNAL.withDescription("the call failed on this node; its log says why");
      failed.note(times -> LOG.error("a call of {} failed ({} times)", method, times, cause));
    }
    try {
      call.close(status, new Metadata());
    } catch (IllegalStateException closed) {
      LOG.debug("the call was closed before", closed);
    }
  }

  private static boolean isUnreadable(Throwable cause) {
    return cause instanceof StatusRuntimeException status
        && status.getStatus().getCode() == Status.Code.INTERNAL
        && status.getCause() instanceof IOException;
  }

  /** A few compressed bytes can expand to any size, and so can empty fields. */
  private static boolean isTooLarge(Throwable cause) {
    return cause instanceof StatusRuntimeException status
        && status.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED;
  }

  private final class Guarded<Q> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;
    private final ClientConnection connection;
    private final int weight;
    private final Runnable arrived = PartialMessages.ARRIVED.get();
    private final AtomicBoolean isOver = new AtomicBoolean();
    private boolean hasFailed;
    private long heldBytes;

    Guarded(
        ServerCall<Q, ?> call,
        ServerCall.Listener<Q> handling,
        ClientConnection connection,
        int weight) {
      super(handling);
      this.weight = weight;
      this.call = call;
      this.connection = connection;
    }

    @Override
    public void onMessage(Q message) {
      arrived.run();
      guarded(() -> pass(checked(message)));
    }

    private void pass(Q message) {
      if (api == Api.NATIVE || hold(FieldLimit.length(message))) {
        super.onMessage(message);
      } else {
        hasFailed = true;
        refuse(call, connection);
        giveUp();
      }
    }

    private boolean hold(int bytes) {
      if (bytes < LEAST_COUNTED_BYTES
          || !call.getMethodDescriptor().getType().clientSendsOneMessage()) {
        return true;
      }
      boolean hasRoom =
          requestBytes.taken() + bytes <= limits.openBytesAt(connections.capacity().use())
              && requestBytes.take(connection.hashCode(), bytes);
      heldBytes += hasRoom ? bytes : 0;
      return hasRoom;
    }

    private Q checked(Q message) {
      MethodDescriptor<Q, ?> method = call.getMethodDescriptor();
      Q checked = FieldLimit.check(message, method);
      int bytes = FieldLimit.length(checked);
      int most = api.mostBytes(method.getFullMethodName(), limits.maxBytes());
      if (bytes > most) {
        throw Status.RESOURCE_EXHAUSTED
            .withDescription(
                "%,d bytes, and %s takes at most %,d"
                    .formatted(bytes, method.getFullMethodName(), most))
            .asRuntimeException();
      }
      return checked;
    }

    @Override
    public void onHalfClose() {
      guarded(super::onHalfClose);
    }

    @Override
    public void onReady() {
      guarded(super::onReady);
    }

    @Override
    public void onCancel() {
      over();
      guarded(super::onCancel);
    }

    @Override
    public void onComplete() {
      over();
      guarded(super::onComplete);
    }

    /** Lets the handler release what it holds for this call. */
    private void giveUp() {
      try {
        super.onCancel();
      } catch (RuntimeException e) {
        LOG.debug("could not end a failed call", e);
      }
    }

    private void over() {
      if (isOver.compareAndSet(false, true)) {
        closed(connection, weight);
        if (heldBytes > 0) {
          requestBytes.giveBack(connection.hashCode(), heldBytes);
        }
      }
    }

    private void guarded(Runnable handling) {
      if (hasFailed) {
        return;
      }
      try {
        handling.run();
      } catch (RuntimeException | OutOfMemoryError e) { // Direct memory: without heap the JVM ends.
        hasFailed = true;
        end(call, e);
        giveUp();
      }
    }
  }
}
