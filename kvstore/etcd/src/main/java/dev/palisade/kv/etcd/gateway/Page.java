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

/** A response that is sent as a whole. */
public record Page(HttpResponseStatus status, HttpHeaders headers, byte[] body) {
  private static final String TEXT = "text/plain; charset=utf-8";

  static Page of(HttpResponseStatus status, String type, String text) {
    return of(status, type, text.getBytes(StandardCharsets.UTF_8));
  }

  public static Page of(HttpResponseStatus status, String type, byte[] body) {
    return new Page(
        status, headersOf(type).setInt(HttpHeaderNames.CONTENT_LENGTH, body.length), body);
  }

  public static Page text(HttpResponseStatus status, String text) {
    return of(status, TEXT, text);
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

  static Page version() {
    return of(
        HttpResponseStatus.OK,
        JsonAnswers.TYPE,
        "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\"}"
            .formatted(EtcdVersion.OF_NODE, EtcdVersion.OF_CLUSTER));
  }

  /** The response to HEAD has no body. */
  Page forMethodOf(RequestHead request) {
    return request.method().equals("HEAD") ? new Page(status, headers, new byte[0]) : this;
  }

  ChannelFuture sendTo(Reply reply) {
    reply.begin(status, headers);
    return reply.end(Unpooled.wrappedBuffer(body));
  }
}
