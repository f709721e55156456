package dev.palisade.kv.etcd.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.palisade.fuzz.Decoder;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.proto.etcd.AuthGrpc;
import dev.palisade.proto.etcd.ClusterGrpc;
import dev.palisade.proto.etcd.ElectionGrpc;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.WatchGrpc;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends bytes to a connection of the gateway, in pieces, and closes it. Behind it, each service
 * answers every request. Each call that began must end once, and no bytes may stay counted.
 */
public final class HttpDecoder implements Decoder {
  static final List<ServiceDescriptor> SERVICES =
      List.of(
          KVGrpc.getServiceDescriptor(),
          WatchGrpc.getServiceDescriptor(),
          LeaseGrpc.getServiceDescriptor(),
          ClusterGrpc.getServiceDescriptor(),
          MaintenanceGrpc.getServiceDescriptor(),
          AuthGrpc.getServiceDescriptor(),
          LockGrpc.getServiceDescriptor(),
          ElectionGrpc.getServiceDescriptor());

  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
  private static final int PIECE_BYTES = 61;

  private final Gateway gateway =
      new Gateway(
          SERVICES.stream().map(this::answering).toList(),
          ServerInterceptors::useInputStreamMessages,
          new Probes(
              () -> CompletableFuture.completedFuture(true), () -> false, List::of, List::of, null),
          ClientLimits.STANDARD.requests());
  private int openCalls;
  private int requests;

  @Override
  public boolean accepts(byte[] input) {
    openCalls = 0;
    requests = 0;
    AtomicLong held = new AtomicLong();
    Visitor visitor = new Visitor(Attributes.EMPTY, held::addAndGet, held::addAndGet);
    boolean isHttp2 = new String(input, ISO_8859_1).startsWith(PREFACE);
    EmbeddedChannel connection =
        isHttp2 ? new EmbeddedChannel(http2(visitor)) : new EmbeddedChannel(gateway.http1(visitor));
    for (int at = 0; at < input.length && connection.isOpen(); at += PIECE_BYTES) {
      connection.writeInbound(
          Unpooled.copiedBuffer(input, at, Math.min(PIECE_BYTES, input.length - at)));
    }
    connection.unsafe().close(connection.voidPromise());
    connection.runPendingTasks();
    connection.finishAndReleaseAll();
    Decoder.check(openCalls == 0, "each call ends once, but %d are open".formatted(openCalls));
    Decoder.check(held.get() == 0, "nothing is held, but %s bytes are".formatted(held));
    return requests > 0;
  }

  private ChannelHandler http2(Visitor visitor) {
    Http2ConnectionHandler handler =
        new Http2ConnectionHandlerBuilder()
            .server(true)
            .frameListener(new Http2FrameAdapter())
            .build();
    gateway.joinHttp2(handler, visitor);
    return handler;
  }

  private ServerServiceDefinition answering(ServiceDescriptor service) {
    ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(service);
    service.getMethods().forEach(method -> add(method, definition));
    return definition.build();
  }

  private <Q, R> void add(MethodDescriptor<Q, R> method, ServerServiceDefinition.Builder to) {
    to.addMethod(method, (call, _) -> new Answers<>(call, method));
  }

  private final class Answers<Q, R> extends ServerCall.Listener<Q> {
    private final ServerCall<Q, R> call;
    private final MethodDescriptor<Q, R> method;

    Answers(ServerCall<Q, R> call, MethodDescriptor<Q, R> method) {
      this.call = call;
      this.method = method;
      openCalls++;
      call.request(1);
    }

    @Override
    public void onMessage(Q request) {
      requests++;
      call.sendMessage(method.parseResponse(InputStream.nullInputStream()));
      call.request(1);
    }

    @Override
    public void onHalfClose() {
      call.close(Status.OK, new Metadata());
    }

    @Override
    public void onCancel() {
      openCalls--;
    }

    @Override
    public void onComplete() {
      openCalls--;
    }
  }

  @Override
  public List<byte[]> examples() {
    // In HPACK: POST, http, and a path that is spelled out.
    String head = "\u0083\u0086\u0004\t/v3/watch";
    return List.of(
            "POST /v3/kv/put HTTP/1.1\r\nExpect: 100-continue\r\nGrpc-Timeout: 9H\r\n"
                + "Grpc-Metadata-A: b\r\nContent-Length: 14\r\n\r\n{\"key\":\"YQ==\"}"
                + "GET /health?serializable=true HTTP/1.1\r\n\r\nHEAD /version HTTP/1.0\r\n\r\n",
            "POST /v3beta/lease/keepalive HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"
                + "b\r\n{\"ID\":1}\n{\"\r\n6\r\nID\":2}\r\n0\r\n\r\n",
            PREFACE
                + frame(4, 0, 0, "")
                + frame(1, 4, 1, head)
                + frame(0, 0, 1, "{}")
                + frame(1, 4, 3, head)
                + frame(0, 1, 3, "{}{}")
                + frame(3, 0, 1, "\0\0\0\b"))
        .stream()
        .map(text -> text.getBytes(ISO_8859_1))
        .toList();
  }

  private static String frame(int type, int flags, int stream, String payload) {
    byte[] header = {
      0, 0, (byte) payload.length(), (byte) type, (byte) flags, 0, 0, 0, (byte) stream
    };
    return new String(header, ISO_8859_1) + payload;
  }
}
