package dev.palisade.compatibility.stored;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.StatusException;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Asks the etcd port, and writes each answer as one line, as {@link Answers} does. Clients
 * recognize etcd's own errors by their text, so those stay whole. Of Palisade's errors, only the
 * status and the kind stay. Frozen answers depend on this form: extend it, but never change it.
 */
final class EtcdAnswers implements AutoCloseable {
  private static final Pattern QUESTION =
      Pattern.compile(
          "etcd (?<loosely>loosely )?(?:fence (?<fence>\\S+) )?(?:until (?<until>\\d+) )?"
              + "(?<call>\\S+) \\{(?<request>.*)}");
  private static final Pattern OWN_ERROR = Pattern.compile("palisade:( fenced| unguarded)?");

  private final Address address;
  private final Wire wire;
  private final Map<String, String> tokens = new HashMap<>();
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();

  EtcdAnswers(Fixture fixture, Address address) throws Exception {
    this.address = address;
    wire = Wire.etcd(fixture, address);
  }

  static boolean takes(String question) {
    return question.startsWith("etcd ");
  }

  boolean isOpen() {
    try (var _ = new Socket(Address.HOST, address.etcdPort())) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /**
   * The answer to a question; the head of {@code conversation.script} describes its form.
   *
   * @param text writes the lasting fields of a message
   */
  String to(String login, String question, Function<Message, String> text) throws Exception {
    Matcher parts = QUESTION.matcher(question);
    if (!parts.matches()) {
      throw new IllegalArgumentException("invalid question for the etcd port: " + question);
    }
    String call = parts.group("call");
    String request = parts.group("request");
    try {
      Map<String, String> headers = new HashMap<>();
      if (!login.equals(Wire.NOBODY)) {
        headers.put(call.startsWith("/") ? "authorization" : "token", tokenOf(login));
      }
      if (parts.group("fence") != null) {
        headers.put("palisade-fence", parts.group("fence"));
      }
      if (call.startsWith("/")) {
        return post(headers, call, "{" + request + "}");
      }
      if (parts.group("until") != null) {
        return watch(headers, request, Long.parseLong(parts.group("until")), text);
      }
      String answer = text.apply(firstAnswer(headers, call, request));
      return parts.group("loosely") == null
          ? answer
          : answer.replaceAll("revision: \\d+", "revision: any");
    } catch (StatusException refused) {
      return "status "
          + refused.getStatus().getCode()
          + " "
          + lasting(String.valueOf(refused.getStatus().getDescription()));
    }
  }

  private String tokenOf(String login) throws Exception {
    String[] parts = login.split(":", 2);
    if (parts.length == 2 && !tokens.containsKey(login)) {
      String request = "name: '%s' password: '%s'".formatted(parts[0], parts[1]);
      tokens.put(
          login, (String) Wire.field(firstAnswer(Map.of(), "Auth/Authenticate", request), "token"));
    }
    return tokens.getOrDefault(login, login);
  }

  private Message firstAnswer(Map<String, String> headers, String call, String request)
      throws Exception {
    return wire.exchange(metadataOf(headers), call, request, _ -> true).getFirst();
  }

  /** The events, however the node divides them among its answers. */
  private String watch(
      Map<String, String> headers,
      String request,
      long lastRevision,
      Function<Message, String> text)
      throws Exception {
    List<String> items = new ArrayList<>();
    wire.exchange(
        metadataOf(headers),
        "Watch/Watch",
        request,
        response -> {
          if (Wire.has(response, "created")) {
            items.add("created " + Wire.number(response, "watch_id"));
          }
          if (Wire.has(response, "canceled")) {
            items.add(
                "canceled '%s', compacted %d"
                    .formatted(
                        lasting((String) Wire.field(response, "cancel_reason")),
                        Wire.number(response, "compact_revision")));
            return true;
          }
          List<Message> events = Wire.list(response, "events");
          events.forEach(event -> items.add(text.apply(event)));
          return !events.isEmpty()
              && Wire.number(events.getLast(), "kv.mod_revision") >= lastRevision;
        });
    return String.join("; ", items);
  }

  private String post(Map<String, String> headers, String path, String body) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + address.etcd() + path))
            .timeout(Duration.ofMillis(Wire.PATIENCE_MILLIS))
            .POST(HttpRequest.BodyPublishers.ofString(body));
    headers.forEach(request::header);
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    JsonObject json = JsonParser.parseString(response.body()).getAsJsonObject();
    if (response.statusCode() != 200) {
      return "status %d, code %s, %s"
          .formatted(
              response.statusCode(), json.get("code"), lasting(json.get("message").getAsString()));
    }
    json.getAsJsonObject("header").remove("raft_term");
    return json.toString();
  }

  private static String lasting(String error) {
    Matcher own = OWN_ERROR.matcher(error);
    return own.lookingAt() ? own.group() : error;
  }

  private static Metadata metadataOf(Map<String, String> headers) {
    Metadata metadata = new Metadata();
    headers.forEach(
        (name, value) ->
            metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
    return metadata;
  }

  @Override
  public void close() {
    wire.close();
    http.shutdownNow();
  }
}
