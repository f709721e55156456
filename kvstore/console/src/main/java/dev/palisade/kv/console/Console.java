package dev.palisade.kv.console;

import dev.palisade.kv.http.Exchange;
import dev.palisade.kv.http.Pages;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Serves the console below {@code /console/}. Thread-safe. */
public final class Console implements Pages, AutoCloseable {
  private static final String ROOT = "/console/";

  private static final String CLOSED =
      "this cluster needs certificates: open the console with 'palisade console', or sign in";

  /**
   * The console calls with this node's certificate, and only a login that arrives replaces that
   * identity. gRPC drops a header with other characters.
   */
  private static final Pattern LOGIN = Pattern.compile("(Bearer|Basic) +[!-~][ -~]*");

  /** The port closes every answer after 30 seconds; the browser continues with another one. */
  private static final long FEED_NANOS = TimeUnit.SECONDS.toNanos(25);

  /**
   * Allows only the scripts and styles of this page. It may connect to other nodes, to see whether
   * they answer.
   */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
          + " connect-src 'self' http: https:; base-uri 'none'; form-action 'none';"
          + " frame-ancestors 'none'";

  private final Views views;
  private final ConsoleAccess access;

  /**
   * Creates it without asking anybody yet.
   *
   * @param self where this node serves clients, host:port
   * @param connect opens a connection to such an endpoint
   */
  public Console(String self, Function<String, ManagedChannel> connect, ConsoleAccess access) {
    this.access = access;
    views = new Views(self, connect);
  }

  @Override
  public boolean answer(Exchange exchange) throws IOException {
    String path = exchange.uri().getPath();
    if (path.equals("/console") || (path.equals("/") && wantsPage(exchange))) {
      String query = exchange.uri().getRawQuery();
      redirect(exchange, ROOT + (query == null ? "" : "?" + query));
      return true;
    }
    if (!path.startsWith(ROOT)) {
      return false;
    }
    Optional<String> cookie = access.cookie(exchange);
    if (cookie.isPresent()) { // The key need not stay in the address.
      exchange.set("Set-Cookie", cookie.get());
      redirect(exchange, ROOT);
      return true;
    }
    Optional<String> refusal = access.refusal(exchange);
    if (refusal.isPresent()) {
      send(exchange, 403, "text/plain; charset=utf-8", utf8(refusal.get() + "\n"));
      return true;
    }
    answer(exchange, path.substring(ROOT.length()));
    return true;
  }

  private static boolean wantsPage(Exchange exchange) {
    return String.valueOf(exchange.header("Accept")).contains("text/html");
  }

  private void answer(Exchange exchange, String name) throws IOException {
    if (name.equals("feed") || name.startsWith("api/")) {
      sendData(exchange, name);
    } else {
      ConsoleFiles.Content file = ConsoleFiles.find(name.isEmpty() ? "index.html" : name);
      if (file == null) {
        send(exchange, 404, "text/plain; charset=utf-8", utf8("no such page\n"));
      } else {
        exchange.set("Content-Security-Policy", POLICY);
        send(exchange, 200, file.type(), file.bytes());
      }
    }
  }

  /** Shows each user what that user may see. */
  private void sendData(Exchange exchange, String name) throws IOException {
    String login = exchange.header("Authorization");
    boolean isLetIn = access.isOpenTo(exchange);
    boolean mayAsk = login == null ? isLetIn : LOGIN.matcher(login).matches();
    if (name.equals("api/who")) {
      String who = mayAsk ? views.who(login == null ? "" : login, isLetIn) : Wire.closed(CLOSED);
      send(exchange, 200, "application/json", utf8(who));
      return;
    }
    @Nullable View view =
        !mayAsk ? null : login == null ? views.ofNode() : views.of(login, isLetIn);
    if (view == null) {
      send(exchange, 403, "text/plain; charset=utf-8", utf8(CLOSED + "\n"));
    } else if (name.equals("feed")) {
      sendFeed(exchange, view);
    } else {
      sendAnswer(exchange, view, name.substring("api/".length()));
    }
  }

  private static void sendFeed(Exchange exchange, View view) throws IOException {
    restrict(exchange);
    try (OutputStream body = exchange.stream()) {
      view.write(body, lastSeen(exchange), FEED_NANOS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static long lastSeen(Exchange exchange) {
    String id = exchange.header("Last-Event-ID");
    return id != null && id.matches("\\d{1,18}") ? Long.parseLong(id) : 0;
  }

  /** Errors are answers too: a browser would log another status as an error of the page. */
  private static void sendAnswer(Exchange exchange, View view, String what) throws IOException {
    String json;
    try {
      json = view.answer(what, exchange.uri());
    } catch (StatusRuntimeException e) {
      json = Wire.problem(Wire.why(e));
    } catch (IllegalArgumentException e) {
      json = Wire.problem(String.valueOf(e.getMessage()));
    }
    send(exchange, 200, "application/json", utf8(json));
  }

  private static void redirect(Exchange exchange, String to) throws IOException {
    exchange.set("Location", to);
    exchange.send(303, "text/plain; charset=utf-8", new byte[0]);
  }

  private static void send(Exchange exchange, int status, String type, byte[] content)
      throws IOException {
    restrict(exchange);
    exchange.send(status, type, content);
  }

  private static void restrict(Exchange exchange) {
    exchange.set("X-Content-Type-Options", "nosniff");
    exchange.set("Referrer-Policy", "no-referrer");
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    views.close();
  }
}
