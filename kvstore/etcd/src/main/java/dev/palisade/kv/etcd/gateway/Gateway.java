package dev.palisade.kv.etcd.gateway;

import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.etcd.call.EtcdErrors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.concurrent.EventExecutor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/** Answers requests of HTTP: calls of etcd's services in JSON, and the pages about the node. */
public final class Gateway {
  private static final int MOST_HEADER_BYTES = 8 << 10;

  /** By the full name of the method. */
  private final Map<String, Route> routes = new HashMap<>();

  private final Probes probes;
  private final int mostBodyBytes;

  /**
   * @param guards gives a service behind the guards of the port, with streams of bytes as messages
   */
  public Gateway(
      List<ServerServiceDefinition> services,
      UnaryOperator<ServerServiceDefinition> guards,
      Probes probes,
      ClientLimits.Requests limits) {
    mostBodyBytes = RequestBody.mostBytes(limits);
    this.probes = probes;
    for (ServerServiceDefinition service : services) {
      ServerServiceDefinition guarded = guards.apply(service);
      for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
        String name = method.getMethodDescriptor().getFullMethodName();
        routes.put(name, Route.of(method, Objects.requireNonNull(guarded.getMethod(name))));
      }
    }
  }

  /** The handlers, in their order, for a connection that speaks HTTP/1. */
  public ChannelHandler[] http1(Visitor visitor) {
    return new ChannelHandler[] {
      new HttpRequestDecoder(new HttpDecoderConfig().setMaxHeaderSize(MOST_HEADER_BYTES)),
      new HttpResponseEncoder(),
      new Http1Connection(this, visitor)
    };
  }

  /** Takes over those streams of a connection of gRPC that are not calls of gRPC. */
  public void joinHttp2(Http2ConnectionHandler grpc, Visitor visitor) {
    grpc.decoder().frameListener(new Http2Streams(this, visitor, grpc));
  }

  /** Begins to answer a request. */
  Exchange open(RequestHead request, Reply reply, Visitor visitor, EventExecutor thread) {
    var metrics = probes.metrics();
    if (metrics != null && request.path().equals("/metrics")) {
      return request.isRead()
          ? LatePage.of(
              metrics
                  .apply(Objects.requireNonNullElse(request.header("accept"), ""))
                  .thenApply(page -> page.forMethodOf(request)),
              reply,
              visitor,
              thread)
          : answer(Page.wrongMethod("GET, HEAD"), reply);
    }
    String method = Routes.methodOf(request.path());
    Route route = method == null ? null : routes.get(method);
    if (route == null || !request.method().equals("POST")) {
      Page page = route == null ? pageFor(request) : Page.wrongMethod("POST");
      return answer(page.forMethodOf(request), reply);
    }
    OptionalLong timeoutNanos;
    try {
      refuseBrowsers(request);
      timeoutNanos = request.timeoutNanos();
    } catch (StatusRuntimeException refusal) {
      return answer(Page.error(refusal.getStatus()), reply);
    }
    JsonCall call = new JsonCall(route, visitor, reply, thread, mostBodyBytes);
    call.start(request.metadata(), timeoutNanos);
    return call;
  }

  /**
   * Any web page can make a browser post text to this port, even with the user's certificate. A
   * browser names the origin of every POST, and no page has this port as its own origin, unless its
   * name was made to resolve to this node.
   */
  private static void refuseBrowsers(RequestHead request) {
    if (request.header("origin") != null) {
      throw EtcdErrors.own(
          Status.PERMISSION_DENIED,
          "web pages may not call this port; send the request without the header Origin");
    }
  }

  private Page pageFor(RequestHead request) {
    Page page = request.path().equals("/version") ? Page.version() : probes.page(request.target());
    if (page == null) {
      return Page.error(
          Status.NOT_FOUND.withDescription(
              "palisade: no such path; this port serves /v3/, /version, /health, /livez and"
                  + " /readyz, and with etcd-pages=all also /metrics"));
    }
    return request.isRead() ? page : Page.wrongMethod("GET, HEAD");
  }

  private static Exchange answer(Page page, Reply reply) {
    var unused = page.sendTo(reply);
    return Exchange.ANSWERED;
  }
}
