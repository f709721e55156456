package dev.palisade.kv.etcd.gateway;

import dev.palisade.kv.etcd.cluster.EtcdVersion;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A response that is sent as a whole. */
record Page(HttpResponseStatus status, HttpHeaders headers, byte[] body) {
  private static final String TEXT = "text/plain; charset=utf-8";

  static Page of(HttpResponseStatus status, String type, String text) {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    return new Page(
        status, headersOf(type).setInt(HttpHeaderNames.CONTENT_LENGTH, body.length), body);
  }

  static HttpHeaders headersOf(String type) {
    return new DefaultHttpHeaders()
        .set(HttpHeaderNames.CONTENT_TYPE, type)
        .set("x-content-type-options", "nosniff");
  }

  static Page error(Status error) {
    return of(JsonAnswers.statusOf(error), JsonAnswers.TYPE, JsonAnswers.error(error));
  }

  static Page wrongMethod(String allowed) {
    Status error = Status.UNIMPLEMENTED.withDescription("palisade: this path takes " + allowed);
    Page page =
        of(HttpResponseStatus.METHOD_NOT_ALLOWED, JsonAnswers.TYPE, JsonAnswers.error(error));
    page.headers.set(HttpHeaderNames.ALLOW, allowed);
    return page;
  }

  /** The page about the node that this request asks for; null if it asks for none. */
  static @Nullable Page aboutNode(RequestHead request, Probes node) {
    return switch (request.path()) {
      case "/version" ->
          of(
              HttpResponseStatus.OK,
              JsonAnswers.TYPE,
              "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\"}"
                  .formatted(EtcdVersion.OF_NODE, EtcdVersion.OF_CLUSTER));
      case "/health" -> health(request, node);
      case "/livez" -> checks(node.notAlive().get());
      case "/readyz" -> checks(node.notReady().get());
      default -> null;
    };
  }

  private static Page health(RequestHead request, Probes node) {
    String reason = "";
    if (node.isFull().getAsBoolean() && !request.asks("exclude=NOSPACE")) {
      reason = "ALARM NOSPACE";
    } else if (!node.hasLeader().getAsBoolean() && !request.asks("serializable=true")) {
      reason = "RAFT NO LEADER";
    }
    return of(
        reason.isEmpty() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
        JsonAnswers.TYPE,
        "{\"health\":\"%b\",\"reason\":\"%s\"}".formatted(reason.isEmpty(), reason));
  }

  private static Page checks(List<String> failed) {
    return failed.isEmpty()
        ? of(HttpResponseStatus.OK, TEXT, "ok\n")
        : of(HttpResponseStatus.SERVICE_UNAVAILABLE, TEXT, "failed: " + failed + "\n");
  }

  /** The response to HEAD. */
  Page withoutBody() {
    return new Page(status, headers, new byte[0]);
  }

  ChannelFuture sendTo(Reply reply) {
    reply.begin(status, headers);
    return reply.end(Unpooled.wrappedBuffer(body));
  }
}
