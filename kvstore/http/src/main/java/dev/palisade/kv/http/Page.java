package dev.palisade.kv.http;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a request.
 *
 * @param headers beyond the type, the length, and those that the port gives all its answers
 * @param events null unless the page is a stream of events instead of a body
 */
public record Page(
    int status, String type, Map<String, String> headers, byte[] body, @Nullable Events events) {
  public static final String JSON = "application/json";

  /** Writes a stream of events. A write waits for the client, so the etcd port has no such page. */
  @FunctionalInterface
  public interface Events {
    void writeTo(OutputStream client) throws IOException, InterruptedException;
  }

  public static Page of(int status, String type, byte[] body) {
    return new Page(status, type, Map.of(), body, null);
  }

  public static Page text(int status, String text) {
    return of(status, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
  }

  public static Page json(int status, String json) {
    return of(status, JSON, json.getBytes(StandardCharsets.UTF_8));
  }

  public static Page stream(Events events) {
    return new Page(200, "text/event-stream; charset=utf-8", Map.of(), new byte[0], events);
  }

  /** This page with one more header. */
  public Page with(String name, String value) {
    Map<String, String> more = new LinkedHashMap<>(headers);
    more.put(name, value);
    return new Page(status, type, more, body, events);
  }
}
