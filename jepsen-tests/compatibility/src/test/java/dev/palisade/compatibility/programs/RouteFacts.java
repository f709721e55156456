package dev.palisade.compatibility.programs;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Describes the routes that a node serves over HTTP. */
final class RouteFacts {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int UNAVAILABLE = 503;

  private RouteFacts() {}

  /**
   * The routes that the index of an admin port lists, and how each answers.
   *
   * @param endpoint the admin port of a healthy node, HOST:PORT
   */
  static Facts of(String endpoint) throws IOException, InterruptedException {
    List<String> lines = new ArrayList<>();
    try (HttpClient http = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
      List<String> routes = new ArrayList<>(List.of("/"));
      get(http, endpoint, "/").body().lines().forEach(line -> routes.add(line.split(" ", 2)[0]));
      for (String route : routes) {
        lines.add(describe(route, get(http, endpoint, route)));
      }
    }
    return Facts.of(lines);
  }

  /**
   * The call behind each JSON route of the etcd port, and how its pages answer.
   *
   * @param endpoint the etcd port of a healthy node, HOST:PORT
   */
  static Facts ofEtcd(String endpoint)
      throws IOException, InterruptedException, ReflectiveOperationException {
    List<String> lines = new ArrayList<>();
    Method table =
        Class.forName("dev.palisade.kv.etcd.gateway.MethodPaths").getDeclaredMethod("methods");
    table.setAccessible(true);
    ((Map<?, ?>) table.invoke(null))
        .forEach((path, call) -> lines.add("POST " + path + ": " + call));
    try (HttpClient http =
        HttpClient.newBuilder()
            .proxy(HttpClient.Builder.NO_PROXY)
            .version(HttpClient.Version.HTTP_1_1)
            .build()) {
      for (String page : List.of("/version", "/health", "/livez", "/readyz")) {
        HttpResponse<String> answer = get(http, endpoint, page);
        lines.add(describe(page, answer));
        if (answer.body().startsWith("{")) {
          lines.addAll(OutputFacts.fieldsOf("GET " + page, answer.body()));
        }
      }
    }
    return Facts.of(lines);
  }

  private static String describe(String route, HttpResponse<String> answer) {
    String type = answer.headers().firstValue("Content-Type").orElse("").split(";", 2)[0];
    return "GET " + route + ": " + answer.statusCode() + " " + type;
  }

  /** Asks again while the node is not ready, as it can be for a moment on a busy machine. */
  private static HttpResponse<String> get(HttpClient http, String endpoint, String route)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + endpoint + route)).timeout(PATIENCE).build();
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    HttpResponse<String> answer;
    do {
      answer = http.send(request, HttpResponse.BodyHandlers.ofString());
    } while (answer.statusCode() == UNAVAILABLE && System.nanoTime() - deadline < 0);
    return answer;
  }
}
