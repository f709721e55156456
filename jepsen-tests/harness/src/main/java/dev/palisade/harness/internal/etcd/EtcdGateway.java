package dev.palisade.harness.internal.etcd;

import dev.palisade.checker.history.MalformedHistoryException;
import dev.palisade.checker.internal.json.JsonText;
import dev.palisade.harness.cluster.ClientTls;
import dev.palisade.harness.net.Address;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls etcd's public v3 API through the JSON gateway of a node. Thread-safe. */
final class EtcdGateway implements AutoCloseable {
  private final HttpClient http;
  private final Supplier<Address> nodes;
  private final String scheme;
  private final Duration timeout;

  /**
   * Creates the gateway of one node; connects on the first call.
   *
   * @param timeout for each call
   */
  EtcdGateway(Address node, Duration timeout) {
    this(() -> node, ClientTls.NONE, timeout);
  }

  /** The same for a node that is chosen for each call, because the members may change. */
  EtcdGateway(Supplier<Address> nodes, ClientTls tls, Duration timeout) {
    this.nodes = nodes;
    this.scheme = tls.scheme();
    this.timeout = timeout;
    this.http =
        tls.http()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(timeout)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
  }

  /** A call failed. */
  static final class EtcdException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Whether the call certainly had no effect. */
    private final boolean certain;

    EtcdException(String message, boolean certain, @Nullable Throwable cause) {
      super(message, cause);
      this.certain = certain;
    }

    boolean isCertain() {
      return certain;
    }
  }

  /**
   * Calls a method.
   *
   * @param path such as {@code kv/range}
   * @param request its fields; bytes in base 64
   * @return the fields of the answer; etcd writes 64-bit numbers as strings and omits zeros
   * @throws EtcdException when the call was refused or its outcome is unknown
   */
  Map<?, ?> call(String path, Map<String, ?> request) throws EtcdException, InterruptedException {
    HttpResponse<String> answer =
        send(path, request, HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
    try {
      if (answer.statusCode() == 200
          && JsonText.parse(answer.body(), 1) instanceof Map<?, ?> fields) {
        return fields;
      }
    } catch (MalformedHistoryException e) {
      throw new EtcdException(path + ": " + e, false, e);
    }
    throw refused(path, answer.statusCode(), answer.body().strip());
  }

  /** Calls a method whose answer is a stream, with one message a line. The caller closes it. */
  Stream<String> stream(String path, Map<String, ?> request)
      throws EtcdException, InterruptedException {
    return send(path, request, HttpResponse.BodyHandlers.ofLines()).body();
  }

  private <T> HttpResponse<T> send(
      String path, Map<String, ?> request, HttpResponse.BodyHandler<T> body)
      throws EtcdException, InterruptedException {
    Address node = nodes.get();
    HttpRequest post =
        HttpRequest.newBuilder(URI.create(scheme + "://" + node + "/v3/" + path))
            .timeout(timeout)
            .POST(HttpRequest.BodyPublishers.ofString(JsonText.of(request)))
            .build();
    try {
      return http.send(post, body);
    } catch (ConnectException | HttpConnectTimeoutException e) {
      throw new EtcdException(path + ": " + node + " cannot be reached", true, e);
    } catch (HttpTimeoutException e) {
      throw new EtcdException(path + ": no answer within " + timeout.toMillis() + " ms", false, e);
    } catch (IOException e) {
      throw new EtcdException(path + ": " + e, false, e);
    }
  }

  /**
   * Only errors that etcd reports before it proposes are certain: an invalid request, an unknown
   * lease, a failed precondition, no leader, or too many requests.
   */
  private static EtcdException refused(String path, int status, String body) {
    boolean certain =
        status == 400
            || status == 404
            || status == 412
            || body.contains("etcdserver: no leader")
            || body.contains("too many requests")
            || body.contains("requested lease not found");
    return new EtcdException(path + ": status " + status + ": " + body, certain, null);
  }

  /** Text encoded as the gateway expects bytes. */
  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /** The text in a field of bytes; empty if absent. */
  static String text(Map<?, ?> fields, String name) {
    return fields.get(name) instanceof String encoded
        ? new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8)
        : "";
  }

  /** The revision in the header of an answer. */
  static long revision(Map<?, ?> answer) {
    return answer.get("header") instanceof Map<?, ?> header ? number(header, "revision") : 0;
  }

  /** A 64-bit number of an answer; 0 if absent, because etcd omits zeros. */
  static long number(Map<?, ?> fields, String name) {
    return fields.get(name) instanceof String text ? Long.parseUnsignedLong(text) : 0;
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
