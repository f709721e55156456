package dev.palisade.kv.etcd;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.etcd.call.EtcdCaller;
import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.kv.etcd.call.LongMessageCall;
import dev.palisade.kv.etcd.call.PieceSink;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.stream.Stream;

/**
 * One call to a {@link OneEtcdNode}. It replaces gRPC's transport, and keeps its flow control: each
 * side gets only the messages that it has requested, and a service must wait for a client that does
 * not read.
 */
final class DirectCall<Q, R> extends ClientCall<Q, R> {
  /** A client takes so many bytes of answers that it has not requested. */
  private static final int WINDOW_BYTES = 64 << 10;

  private final OneEtcdNode node;
  private final Connection connection;
  private final MethodDescriptor<Q, R> method;
  private final CallOptions options;
  private final boolean isBlocking;
  private final Served<?, ?> served;
  private final Queue<ByteString> unread = new ArrayDeque<>();
  private Listener<R> client;
  private long unreadBytes;
  private long requestedAnswers;
  private Status end;
  private boolean isOver;

  DirectCall(
      OneEtcdNode node, Connection connection, MethodDescriptor<Q, R> method, CallOptions options) {
    isBlocking = options.getExecutor() != null; // Only a blocking stub brings an executor.
    if (isBlocking && method.getType() != MethodDescriptor.MethodType.UNARY) {
      throw new IllegalArgumentException("a blocking stream would stop the node; use EtcdAnswers");
    }
    this.node = node;
    this.connection = connection;
    this.method = method;
    this.options = options;
    served = new Served<>(node.method(method.getFullMethodName()));
  }

  @Override
  public void start(Listener<R> listener, Metadata headers) {
    client = listener;
    act(() -> served.start(headers));
  }

  @Override
  public void request(int answers) {
    act(() -> requestedAnswers += answers);
  }

  @Override
  public void sendMessage(Q request) {
    act(() -> served.requests.add(request));
  }

  @Override
  public void halfClose() {
    act(() -> served.isHalfClosed = true);
    if (isBlocking) {
      node.await(() -> isOver);
    }
  }

  @Override
  public void cancel(String message, Throwable cause) {
    act(
        () -> {
          if (!isOver) {
            served.isCancelled = true;
            finish(Status.CANCELLED.withDescription(message), served.service::onCancel);
          }
        });
  }

  private void act(Runnable change) {
    node.act(
        () -> {
          change.run();
          deliver();
        });
  }

  private void deliver() {
    while (!isOver && requestedAnswers > 0 && !unread.isEmpty()) {
      requestedAnswers--;
      unreadBytes -= unread.element().size();
      client.onMessage(method.parseResponse(unread.remove().newInput()));
    }
    if (end == null) {
      served.advance();
    } else if (!isOver && unread.isEmpty()) {
      finish(end, served.service::onComplete);
    }
  }

  private void finish(Status status, Runnable tellService) {
    end = status;
    isOver = true;
    tellService.run();
    client.onClose(status, new Metadata());
  }

  private EtcdCaller callerOf(Metadata headers) {
    String token = header(headers, "token");
    return new EtcdCaller(
        connection,
        token == null ? Proof.NOTHING : new Proof.Token(TestUsers.digestOf(token)),
        "true".equals(header(headers, "hasleader")),
        Stream.ofNullable(header(headers, FenceKeys.HEADER)).toList(),
        options.getDeadline());
  }

  private static String header(Metadata headers, String name) {
    return headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
  }

  /** The node's end of the call. */
  private final class Served<I, O> extends ServerCall<I, O> implements PieceSink {
    private final ServerMethodDefinition<I, O> definition;
    private final Queue<Q> requests = new ArrayDeque<>();
    private final Queue<Runnable> writes = new ArrayDeque<>();
    private ServerCall.Listener<I> service;
    private ByteString pieces = ByteString.EMPTY;
    private int longMessageBytes;
    private long requested;
    private boolean wasReady;
    private boolean isHalfClosed;
    private boolean isCancelled;

    Served(ServerMethodDefinition<I, O> definition) {
      this.definition = definition;
    }

    void start(Metadata headers) {
      Context.ROOT
          .withValue(EtcdCaller.KEY, callerOf(headers))
          .run(
              () ->
                  service =
                      LongMessageCall.start(
                          this, headers, definition.getServerCallHandler(), this, node));
    }

    void advance() {
      while (end == null && requested > 0 && !requests.isEmpty()) {
        requested--;
        service.onMessage(
            getMethodDescriptor().parseRequest(method.streamRequest(requests.remove())));
      }
      if (end == null && isHalfClosed && requests.isEmpty()) {
        isHalfClosed = false;
        service.onHalfClose();
      }
      while (isReady() && !writes.isEmpty()) {
        writes.remove().run();
      }
      if (isReady() && !wasReady) {
        wasReady = true;
        service.onReady();
      }
    }

    @Override
    public void request(int messages) {
      act(() -> requested += messages);
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(O answer) {
      try {
        unread.add(sent(ByteString.readFrom(getMethodDescriptor().streamResponse(answer))));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void begin(int length) {
      node.countLongMessage();
      longMessageBytes = length;
    }

    @Override
    public void write(ByteString bytes, Runnable written) {
      pieces = pieces.concat(sent(bytes));
      writes.add(written);
      if (pieces.size() == longMessageBytes) {
        unread.add(pieces);
        pieces = ByteString.EMPTY;
      }
    }

    private ByteString sent(ByteString bytes) {
      unreadBytes += bytes.size();
      wasReady &= unreadBytes < WINDOW_BYTES;
      connection.wrote(bytes.size());
      node.execute(DirectCall.this::deliver);
      return bytes;
    }

    @Override
    public void reset() {
      cancel("the node has reset the call", null);
    }

    @Override
    public boolean isReady() {
      return end == null
          && (unreadBytes < WINDOW_BYTES || (unread.isEmpty() && requestedAnswers > 0));
    }

    @Override
    public void close(Status status, Metadata trailers) {
      end = status;
      node.execute(DirectCall.this::deliver);
    }

    @Override
    public boolean isCancelled() {
      return isCancelled;
    }

    @Override
    public MethodDescriptor<I, O> getMethodDescriptor() {
      return definition.getMethodDescriptor();
    }
  }
}
