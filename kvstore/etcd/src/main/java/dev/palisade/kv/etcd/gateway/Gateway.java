package dev.palisade.kv.etcd.gateway;

import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.cluster.EtcdVersion;
import dev.palisade.kv.http.Exchange;
import dev.palisade.kv.http.Http1Connection;
import dev.palisade.kv.http.Page;
import dev.palisade.kv.http.Reply;
import dev.palisade.kv.http.Request;
import dev.palisade.kv.http.Routes;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/** Answers requests of HTTP: calls of etcd's services in JSON, and the pages about the node. */
public final class Gateway {
  private static final int MOST_HEADER_BYTES = 8 << 10;
  private static final Status MALFORMED =
      Status.INVALID_ARGUMENT.withDescription(
          "palisade: this is neither gRPC nor valid HTTP with at most 8 KiB of headers");
  private static final Status NOT_FOUND =
      Status.NOT_FOUND.withDescription(
          "palisade: no such path; this port serves /v3/, /version, /health, /livez and"
              + " /readyz, and with etcd-pages=all also /metrics");
  private static final Status NO_V2 =
      Status.NOT_FOUND.withDescription(
          "palisade: there is no v2 API, not even with enable-v2; switch this client to the v3 API");
  private static final String VERSION =
      "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\"}"
          .formatted(EtcdVersion.OF_NODE, EtcdVersion.OF_CLUSTER);

  /** By the full name of the method. */
  private final Map<String, Route> routes = new HashMap<>();

  private final Routes pages =
      new Routes(
          request ->
              JsonAnswers.errorPage((request.path() + "/").startsWith("/v2/") ? NO_V2 : NOT_FOUND));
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
    pages.at("/version", _ -> Page.json(200, VERSION));
    probes.addTo(pages);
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
      new Http1Connection(new Http1Port(this, visitor))
    };
  }

  /** Takes over those streams of a connection of gRPC that are not calls of gRPC. */
  public void joinHttp2(Http2ConnectionHandler grpc, Visitor visitor) {
    grpc.decoder().frameListener(new Http2Streams(this, visitor, grpc));
  }

  /** Begins to answer a request. */
  Exchange open(Request request, Reply reply, Visitor visitor) {
    String method = MethodPaths.methodOf(request.path());
    Route route = method == null ? null : routes.get(method);
    if (route == null) {
      return !request.isRead() && pages.has(request)
          ? refuse(JsonAnswers.wrongMethod("GET, HEAD"), request, reply)
          : PageExchange.of(pages.answer(request), request, reply, visitor);
    }
    if (!request.method().equals("POST")) {
      return refuse(JsonAnswers.wrongMethod("POST"), request, reply);
    }
    OptionalLong timeoutNanos;
    try {
      refuseBrowsers(request);
      timeoutNanos = CallHeaders.timeoutNanos(request);
    } catch (StatusRuntimeException refusal) {
      return refuse(JsonAnswers.errorPage(refusal.getStatus()), request, reply);
    }
    JsonCall call =
        new JsonCall(route, visitor, reply, request.connection().eventLoop(), mostBodyBytes);
    call.start(CallHeaders.metadata(request), timeoutNanos);
    return call;
  }

  /**
   * Any web page can make a browser post text to this port, even with the user's certificate. A
   * browser names the origin of every POST, and no page has this port as its own origin, unless its
   * name was made to resolve to this node.
   */
  private static void refuseBrowsers(Request request) {
    if (request.header("origin") != null) {
      throw EtcdErrors.own(
          Status.PERMISSION_DENIED,
          "web pages may not call this port; send the request without the header Origin");
    }
  }

  private static Exchange refuse(Page page, Request request, Reply reply) {
    var unused = JsonAnswers.send(page, !request.method().equals("HEAD"), reply);
    return Exchange.ANSWERED;
  }

  private record Http1Port(Gateway gateway, Visitor visitor) implements Http1Connection.Port {
    @Override
    public Exchange open(Request request, Reply reply) {
      return gateway.open(request, reply, visitor);
    }

    @Override
    public void refuseMalformed(Reply reply) {
      var unused = JsonAnswers.send(JsonAnswers.errorPage(MALFORMED), true, reply);
    }

    @Override
    public boolean keepsAlive() {
      return true;
    }

    @Override
    public void holdEarly(long bytes) {
      visitor.arriving().accept(bytes);
    }
  }
}
