package dev.palisade.system.differential;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A node, called through its JSON gateway. Requests take turns in the spellings that clients use. A
 * response must be spelled as etcd spells it: with the names of the contract, with 64-bit numbers
 * as strings, and without default values.
 */
final class JsonEndpoint implements Endpoint {
  private static final JsonFormat.Printer CAMEL_CASE =
      JsonFormat.printer().omittingInsignificantWhitespace();
  private static final JsonFormat.Printer AS_ETCD = CAMEL_CASE.preservingProtoFieldNames();
  private static final List<JsonFormat.Printer> SPELLINGS =
      List.of(
          AS_ETCD,
          CAMEL_CASE,
          AS_ETCD.printingEnumsAsInts(),
          AS_ETCD.alwaysPrintFieldsWithNoPresence());

  private final String address;
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();

  JsonEndpoint(String address) {
    this.address = address;
  }

  /** The errors of etcd have trailers, which only the JDK's older client can read. */
  @Override
  public Answer call(Message request) {
    Rpc rpc = Rpc.of(request);
    try {
      var post = (HttpURLConnection) uri(rpc.path()).toURL().openConnection(Proxy.NO_PROXY);
      post.setReadTimeout((int) PATIENCE.toMillis());
      post.setRequestProperty("Content-Type", "application/json");
      post.setDoOutput(true);
      post.getOutputStream().write(json(request).getBytes(StandardCharsets.UTF_8));
      int status = post.getResponseCode();
      JsonNode body;
      try (InputStream in = status == 200 ? post.getInputStream() : post.getErrorStream()) {
        body = JsonMapper.shared().readTree(in.readAllBytes());
      }
      if (status != 200) {
        return new Answer.Failure(
            "HTTP %d, code %s, error %s, message %s"
                .formatted(
                    KnownDifferences.httpStatusOf(status, body),
                    body.get("code"),
                    KnownDifferences.errorOf(body),
                    body.get("message")));
      }
      return rpc.isStream() ? item(body, rpc.emptyResponse()) : parse(body, rpc.emptyResponse());
    } catch (IOException e) {
      return new Answer.Failure(address + " gave no answer: " + e);
    }
  }

  private URI uri(String path) {
    return URI.create("http://" + address + "/v3/" + path);
  }

  private static String json(Message request) throws IOException {
    int variant = request.getSerializedSize();
    String json = SPELLINGS.get(variant % SPELLINGS.size()).print(request);
    if (variant % 3 == 1) {
      json = json.replaceAll("(ID|TTL|lease|limit|evision)\":\"(-?[0-9]+)\"", "$1\":$2");
    } else if (variant % 3 == 2) {
      json = "{\"unknown\":null," + json.substring(1);
    }
    return json;
  }

  private static Answer item(JsonNode line, Message empty) {
    return line.has("result")
        ? parse(line.get("result"), empty)
        : new Answer.Failure(line.toString());
  }

  private static Answer parse(JsonNode json, Message empty) {
    try {
      Message.Builder parsed = empty.newBuilderForType();
      JsonFormat.parser().merge(json.toString(), parsed);
      return JsonMapper.shared().readTree(AS_ETCD.print(parsed)).equals(json)
          ? new Answer.Response(parsed.build())
          : new Answer.Failure("not spelled as by etcd: " + json);
    } catch (InvalidProtocolBufferException e) {
      return new Answer.Failure(e.getMessage() + ": " + json);
    }
  }

  @Override
  public Sender watch(Consumer<Answer> receiver) {
    return new Sender() {
      private Stream<String> lines = Stream.empty();

      @Override
      public void send(WatchRequest request) {
        try {
          HttpRequest post =
              HttpRequest.newBuilder(uri("watch"))
                  .timeout(PATIENCE)
                  .POST(HttpRequest.BodyPublishers.ofString(json(request)))
                  .build();
          lines = http.send(post, HttpResponse.BodyHandlers.ofLines()).body();
          Thread.startVirtualThread(() -> read(lines, receiver));
        } catch (IOException e) {
          receiver.accept(new Answer.Failure(e.toString()));
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      }

      @Override
      public void close() {
        lines.close();
      }
    };
  }

  private static void read(Stream<String> lines, Consumer<Answer> receiver) {
    try {
      lines
          .map(line -> item(JsonMapper.shared().readTree(line), WatchResponse.getDefaultInstance()))
          .forEach(receiver);
      receiver.accept(new Answer.Failure("the stream ended"));
    } catch (UncheckedIOException e) {
      receiver.accept(new Answer.Failure(e.toString()));
    }
  }

  @Override
  public boolean isDuplex() {
    return false;
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
