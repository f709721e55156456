package dev.palisade.cli.sweep;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.palisade.cli.sweep.EtcdApiStore.Answers;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** etcd's API as JSON over HTTP/1.1. */
final class JsonCalls implements EtcdApiStore.Calls {
  private static final Map<String, String> PATHS =
      Map.ofEntries(
          Map.entry("Put", "kv/put"),
          Map.entry("Range", "kv/range"),
          Map.entry("Txn", "kv/txn"),
          Map.entry("DeleteRange", "kv/deleterange"),
          Map.entry("Watch", "watch"),
          Map.entry("LeaseGrant", "lease/grant"),
          Map.entry("LeaseKeepAlive", "lease/keepalive"),
          Map.entry("LeaseRevoke", "lease/revoke"),
          Map.entry("Lock", "lock/lock"),
          Map.entry("Campaign", "election/campaign"),
          Map.entry("Snapshot", "maintenance/snapshot"));

  /** Each line of a stream begins so, unless it is an error. */
  private static final String RESULT = "{\"result\":";

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();
  private final List<String> endpoints;
  private final AtomicInteger turn = new AtomicInteger();

  JsonCalls(List<String> endpoints) {
    this.endpoints = List.copyOf(endpoints);
  }

  @Override
  public <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request)
      throws IOException, InterruptedException {
    HttpResponse<String> answer =
        http.send(post(method, request), HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() != HttpURLConnection.HTTP_OK) {
      throw new IOException(answer.body());
    }
    return parse(method, answer.body());
  }

  @Override
  public <Q extends Message, R extends Message> Answers<R> open(
      MethodDescriptor<Q, R> method, Q request) throws IOException, InterruptedException {
    Stream<String> body =
        http.send(post(method, request), HttpResponse.BodyHandlers.ofLines()).body();
    Iterator<String> lines = body.iterator();
    return new Answers<>() {
      @Override
      public Optional<R> next() throws IOException {
        if (!lines.hasNext()) {
          return Optional.empty();
        }
        String line = lines.next();
        if (!line.startsWith(RESULT)) {
          throw new IOException(line);
        }
        return Optional.of(parse(method, line.substring(RESULT.length(), line.length() - 1)));
      }

      @Override
      public void close() {
        body.close();
      }
    };
  }

  private HttpRequest post(MethodDescriptor<?, ?> method, Message request) throws IOException {
    String node = endpoints.get(Math.floorMod(turn.getAndIncrement(), endpoints.size()));
    String json =
        JsonFormat.printer()
            .preservingProtoFieldNames()
            .omittingInsignificantWhitespace()
            .print(request);
    return HttpRequest.newBuilder(
            URI.create("http://" + node + "/v3/" + PATHS.get(method.getBareMethodName())))
        .POST(HttpRequest.BodyPublishers.ofString(json))
        .build();
  }

  @SuppressWarnings("unchecked") // The builder comes from a message of that type.
  private static <R extends Message> R parse(MethodDescriptor<?, R> method, String json)
      throws IOException {
    Message.Builder answer = method.parseResponse(InputStream.nullInputStream()).toBuilder();
    JsonFormat.parser().ignoringUnknownFields().merge(json, answer);
    return (R) answer.build();
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
