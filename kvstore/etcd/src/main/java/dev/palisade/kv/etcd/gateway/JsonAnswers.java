package dev.palisade.kv.etcd.gateway;

import com.google.gson.JsonObject;
import dev.palisade.kv.http.Page;
import dev.palisade.kv.http.Reply;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Objects;

/** Answers and errors as etcd's gateway writes them. Stateless. */
final class JsonAnswers {

  private JsonAnswers() {}

  /** Writes the only answer of this route, or one line of its stream. */
  static JsonTranscoder transcoder(Route route, int length) {
    return route.givesOneAnswer()
        ? new JsonTranscoder(route.answerType(), length, "", "")
        : new JsonTranscoder(route.answerType(), length, "{\"result\":", "}\n");
  }

  /** The headers of every answer. */
  static HttpHeaders headersOf(String type) {
    return new DefaultHttpHeaders()
        .set(HttpHeaderNames.CONTENT_TYPE, type)
        .set("x-content-type-options", "nosniff");
  }

  /**
   * @param hasBody false for the answer to HEAD
   */
  static ChannelFuture send(Page page, boolean hasBody, Reply reply) {
    HttpHeaders headers =
        headersOf(page.type()).setInt(HttpHeaderNames.CONTENT_LENGTH, page.body().length);
    page.headers().forEach(headers::set);
    reply.begin(HttpResponseStatus.valueOf(page.status()), headers);
    return reply.end(hasBody ? Unpooled.wrappedBuffer(page.body()) : Unpooled.EMPTY_BUFFER);
  }

  static Page errorPage(Status error) {
    return Page.json(statusOf(error).code(), error(error));
  }

  static Page wrongMethod(String allowed) {
    Status error = Status.UNIMPLEMENTED.withDescription("palisade: this path takes " + allowed);
    return Page.json(405, error(error)).with("allow", allowed);
  }

  /** Older clients read the text from {@code error}, and newer ones from {@code message}. */
  private static String error(Status status) {
    JsonObject error = new JsonObject();
    error.addProperty("error", textOf(status));
    error.addProperty("message", textOf(status));
    error.addProperty("code", status.getCode().value());
    return error.toString();
  }

  /** The last line of a stream that has failed. */
  static String errorOfStream(Status status) {
    JsonObject error = new JsonObject();
    error.addProperty("grpc_code", status.getCode().value());
    error.addProperty("http_code", statusOf(status).code());
    error.addProperty("message", textOf(status));
    error.addProperty("http_status", statusOf(status).reasonPhrase());
    error.addProperty("code", status.getCode().value());
    return "{\"error\":" + error + "}\n";
  }

  static HttpResponseStatus statusOf(Status status) {
    return switch (status.getCode()) {
      case OK -> HttpResponseStatus.OK;
      case INVALID_ARGUMENT, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
      case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
      case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
      case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
      case CANCELLED -> HttpResponseStatus.REQUEST_TIMEOUT;
      case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
      case FAILED_PRECONDITION -> HttpResponseStatus.PRECONDITION_FAILED;
      case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
      case UNKNOWN, INTERNAL, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
      case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
      case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
      case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
    };
  }

  private static String textOf(Status status) {
    return Objects.requireNonNullElse(status.getDescription(), status.getCode().name());
  }
}
