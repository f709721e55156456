package dev.palisade.compatibility.programs;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Describes the routes of an admin port: those that its index lists, and how each answers. */
final class RouteFacts {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int UNAVAILABLE = 503;

  private RouteFacts() {}

  /**
   * @param endpoint the admin port of a healthy node, HOST:PORT
   */
  static Facts of(String endpoint) throws IOException, InterruptedException {
    List<String> lines = new ArrayList<>();
    try (HttpClient http = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
      List<String> routes = new ArrayList<>(List.of("/"));
      get(http, endpoint, "/").body().lines().forEach(line -> routes.add(line.split(" ", 2)[0]));
      for (String route : routes) {
        HttpResponse<String> answer = get(http, endpoint, route);
        String type = answer.headers().firstValue("Content-Type").orElse("").split(";", 2)[0];
        lines.add("GET " + route + ": " + answer.statusCode() + " " + type);
      }
    }
    return Facts.of(lines);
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
