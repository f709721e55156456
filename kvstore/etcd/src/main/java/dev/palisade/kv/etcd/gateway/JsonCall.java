package dev.palisade.kv.etcd.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.PieceSink;
import dev.palisade.kv.http.Exchange;
import dev.palisade.kv.http.Page;
import dev.palisade.kv.http.Reply;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.concurrent.EventExecutor;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request as a call of a gRPC service. It keeps gRPC's promises to the service: a request
 * only after {@link #request}, no event from within the service's own calls, and in the end either
 * {@code onComplete}, once the answer is written, or {@code onCancel}. Only for the thread of its
 * connection.
 */
final class JsonCall extends ServerCall<InputStream, InputStream> implements Exchange, PieceSink {
  /** A service should wait while this many bytes are not written, as with gRPC. */
  private static final int READY_BELOW_BYTES = 32 << 10;

  private enum Stage {
    OPEN,
    /** The response has ended, and is being written. */
    CLOSING,
    COMPLETE,
    CANCELLED
  }

  private enum Input {
    ARRIVING,
    ARRIVED,
    DELIVERED
  }

  private final Route route;
  private final Visitor visitor;
  private final Reply reply;
  private final EventExecutor thread;
  private final RequestBody body;
  private Context.CancellableContext context = Context.ROOT.withCancellation();
  private Listener<InputStream> service = new Listener<>() {};
  private volatile Stage stage = Stage.OPEN;
  private Input input = Input.ARRIVING;
  private long wanted;
  private boolean isDelivering;
  private boolean hasBegunStream;
  private @Nullable Message answer;
  private @Nullable JsonTranscoder longMessage;
  private long unwrittenBytes;
  private int readyBelowBytes = READY_BELOW_BYTES;

  JsonCall(Route route, Visitor visitor, Reply reply, EventExecutor thread, int mostBodyBytes) {
    this.route = route;
    this.visitor = visitor;
    this.reply = reply;
    this.thread = thread;
    body = new RequestBody(mostBodyBytes, visitor.arriving());
  }

  /** Lets the guards and the service see the call, before its body has arrived. */
  void start(Metadata metadata, OptionalLong timeoutNanos) {
    if (timeoutNanos.isPresent()) {
      context = context.withDeadlineAfter(timeoutNanos.getAsLong(), TimeUnit.NANOSECONDS, thread);
      context.addListener(
          _ -> fail(Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded")), thread);
    }
    context.run(() -> service = route.guarded().getServerCallHandler().startCall(this, metadata));
    tellIfReady();
  }

  @Override
  public void received(ByteBuf part) {
    if (stage != Stage.OPEN) {
      return;
    }
    if (body.add(part)) {
      deliver();
    } else {
      fail(EtcdErrors.requestTooLarge().getStatus());
    }
  }

  @Override
  public void requestEnded() {
    input = Input.ARRIVED;
    deliver();
  }

  @Override
  public void clientLeft() {
    if (stage == Stage.OPEN) {
      over(Stage.CANCELLED); // Otherwise the last write decides.
    }
  }

  @Override
  public void request(int count) {
    wanted += count;
    if (!isDelivering) {
      thread.execute(this::deliver);
    }
  }

  private void deliver() {
    isDelivering = true;
    try {
      while (stage == Stage.OPEN && input != Input.DELIVERED && wanted > 0 && deliverNext()) {
        wanted--;
      }
    } catch (StatusRuntimeException unreadable) {
      fail(unreadable.getStatus());
    } finally {
      isDelivering = false;
    }
  }

  /** Returns whether there may be another request. */
  private boolean deliverNext() {
    String object = route.takesOneRequest() ? null : body.takeObject();
    if (object != null) {
      pass(object);
      return true;
    }
    if (input == Input.ARRIVED) {
      input = Input.DELIVERED;
      String rest = body.takeAll();
      if (route.takesOneRequest() || !rest.isEmpty()) {
        pass(rest);
      }
      if (stage == Stage.OPEN) {
        service.onHalfClose();
      }
    }
    return false;
  }

  private void pass(String json) {
    service.onMessage(route.typed().streamRequest(JsonRequests.parse(json, route.requestType())));
  }

  @Override
  public void sendHeaders(Metadata headers) {
    // The status of HTTP must wait for the first answer or error.
  }

  @Override
  public void sendMessage(InputStream bytes) {
    if (stage != Stage.OPEN) {
      return;
    }
    Message message = route.typed().parseResponse(bytes);
    if (route.givesOneAnswer()) {
      answer = message;
      return;
    }
    beginStream(HttpResponseStatus.OK);
    ByteBuf line = jsonOf(message);
    count(line.readableBytes(), reply.send(line));
  }

  private ByteBuf jsonOf(Message message) {
    return JsonAnswers.transcoder(route, message.getSerializedSize()).next(message.toByteString());
  }

  @Override
  public void begin(int length) {
    longMessage = JsonAnswers.transcoder(route, length);
  }

  /** These bytes do not count for the connection, which would be closed if its client stalls. */
  @Override
  public void write(ByteString bytes, Runnable written) {
    if (stage != Stage.OPEN) {
      return;
    }
    ByteBuf json = Objects.requireNonNull(longMessage).next(bytes);
    if (json.isReadable()) {
      beginStream(HttpResponseStatus.OK);
      reply
          .send(json)
          .addListener(
              write -> {
                if (write.isSuccess()) {
                  written.run();
                }
              });
    } else {
      json.release();
      written.run();
    }
  }

  @Override
  public void reset() {
    reply.reset();
  }

  /** Whether the body has no place for an error anymore. */
  private boolean isWithinAnswer() {
    return hasBegunStream
        && longMessage != null
        && (route.givesOneAnswer() || !longMessage.isComplete());
  }

  private void breakOff() {
    over(Stage.CANCELLED);
    later(reply::reset);
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (stage == Stage.OPEN && !status.isOk() && isWithinAnswer()) {
      breakOff();
    } else if (stage == Stage.OPEN) {
      end(status)
          .addListener(
              write -> later(() -> over(write.isSuccess() ? Stage.COMPLETE : Stage.CANCELLED)));
    }
  }

  /** Ends the call against the will of its service. */
  private void fail(Status status) {
    if (stage == Stage.OPEN && isWithinAnswer()) {
      breakOff();
    } else if (stage == Stage.OPEN) {
      var unused = end(status);
      over(Stage.CANCELLED);
    }
  }

  private ChannelFuture end(Status status) {
    Message only = answer;
    answer = null;
    if (status.isOk() && only != null) {
      ByteBuf json = jsonOf(only);
      stage = Stage.CLOSING;
      reply.begin(
          HttpResponseStatus.OK,
          JsonAnswers.headersOf(Page.JSON)
              .setInt(HttpHeaderNames.CONTENT_LENGTH, json.readableBytes()));
      return count(json.readableBytes(), reply.end(json));
    }
    if (route.givesOneAnswer() && !hasBegunStream) {
      Page page = JsonAnswers.errorPage(status.isOk() ? Status.INTERNAL : status);
      stage = Stage.CLOSING;
      return count(page.body().length, JsonAnswers.send(page, true, reply));
    }
    stage = Stage.CLOSING;
    beginStream(JsonAnswers.statusOf(status));
    ByteBuf last = bytesOf(status.isOk() ? "" : JsonAnswers.errorOfStream(status));
    return count(last.readableBytes(), reply.end(last));
  }

  private void beginStream(HttpResponseStatus status) {
    if (!hasBegunStream) {
      hasBegunStream = true;
      reply.begin(status, JsonAnswers.headersOf(Page.JSON));
    }
  }

  /** A write that is done at once still counts until the next turn, so other calls get theirs. */
  private ChannelFuture count(int bytes, ChannelFuture write) {
    unwrittenBytes += bytes;
    visitor.leaving().accept(bytes);
    return write.addListener(_ -> later(() -> written(bytes)));
  }

  private void written(int bytes) {
    boolean wasReady = isReady();
    unwrittenBytes -= bytes;
    visitor.leaving().accept(-bytes);
    if (!wasReady) {
      tellIfReady();
    }
  }

  private void tellIfReady() {
    if (isReady()) {
      service.onReady();
    }
  }

  private void over(Stage last) {
    stage = last;
    body.clear();
    later(
        () -> {
          context.cancel(null);
          if (last == Stage.COMPLETE) {
            service.onComplete();
          } else {
            service.onCancel();
          }
        });
  }

  private void later(Runnable event) {
    if (!thread.isShutdown()) {
      thread.execute(event);
    }
  }

  private static ByteBuf bytesOf(String text) {
    return Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public boolean isReady() {
    return stage == Stage.OPEN && unwrittenBytes < readyBelowBytes;
  }

  @Override
  public void setOnReadyThreshold(int bytes) {
    readyBelowBytes = bytes;
  }

  @Override
  public boolean isCancelled() {
    return stage == Stage.CANCELLED;
  }

  @Override
  public Attributes getAttributes() {
    return visitor.attributes();
  }

  @Override
  public MethodDescriptor<InputStream, InputStream> getMethodDescriptor() {
    return route.guarded().getMethodDescriptor();
  }
}
