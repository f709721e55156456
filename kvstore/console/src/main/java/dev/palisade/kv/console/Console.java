package dev.palisade.kv.console;

import dev.palisade.kv.http.Page;
import dev.palisade.kv.http.Request;
import dev.palisade.kv.http.Routes;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Serves the console below {@code /console/}. Thread-safe. */
public final class Console implements AutoCloseable {
  private static final String ROOT = "/console/";
  private static final Page REDIRECT = Page.text(303, "");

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
   * @param threads gives each task a thread of its own
   */
  public Console(
      String self,
      Function<String, ManagedChannel> connect,
      Executor threads,
      ConsoleAccess access) {
    this.access = access;
    views = new Views(self, connect, threads);
  }

  /** Adds the pages to a port, whose thread for a request may wait for the cluster. */
  public void addTo(Routes routes) {
    routes.at("/console", Console::toRoot);
    routes.when(request -> request.path().equals("/") && wantsPage(request), Console::toRoot);
    routes.when(request -> request.path().startsWith(ROOT), this::answer);
  }

  private static boolean wantsPage(Request request) {
    return String.valueOf(request.header("Accept")).contains("text/html");
  }

  private static Page toRoot(Request request) {
    String query = request.uri().getRawQuery();
    return REDIRECT.with("Location", ROOT + (query == null ? "" : "?" + query));
  }

  private Page answer(Request request) {
    Optional<String> cookie = access.cookie(request);
    if (cookie.isPresent()) { // The key need not stay in the address.
      return REDIRECT.with("Set-Cookie", cookie.get()).with("Location", ROOT);
    }
    return page(request)
        .with("X-Content-Type-Options", "nosniff")
        .with("Referrer-Policy", "no-referrer");
  }

  private Page page(Request request) {
    Optional<String> refusal = access.refusal(request);
    if (refusal.isPresent()) {
      return Page.text(403, refusal.get() + "\n");
    }
    String name = request.path().substring(ROOT.length());
    if (name.equals("feed") || name.startsWith("api/")) {
      return data(request, name);
    }
    Page file = ConsoleFiles.find(name.isEmpty() ? "index.html" : name);
    return file == null
        ? Page.text(404, "no such page\n")
        : file.with("Content-Security-Policy", POLICY);
  }

  /** Shows each user what that user may see. */
  private Page data(Request request, String name) {
    String login = request.header("Authorization");
    boolean isLetIn = access.isOpenTo(request);
    boolean mayAsk = login == null ? isLetIn : LOGIN.matcher(login).matches();
    if (name.equals("api/who")) {
      String who = mayAsk ? views.who(login == null ? "" : login, isLetIn) : Wire.closed(CLOSED);
      return Page.json(200, who);
    }
    @Nullable View view =
        !mayAsk ? null : login == null ? views.ofNode() : views.of(login, isLetIn);
    if (view == null) {
      return Page.text(403, CLOSED + "\n");
    }
    return name.equals("feed")
        ? Page.stream(browser -> view.write(browser, lastSeen(request), FEED_NANOS))
        : Page.json(200, ask(view, name.substring("api/".length()), request));
  }

  private static long lastSeen(Request request) {
    String id = request.header("Last-Event-ID");
    return id != null && id.matches("\\d{1,18}") ? Long.parseLong(id) : 0;
  }

  /** Errors are answers too: a browser would log another status as an error of the page. */
  private static String ask(View view, String what, Request request) {
    try {
      return view.answer(what, request.uri());
    } catch (StatusRuntimeException e) {
      return Wire.problem(Wire.why(e));
    } catch (IllegalArgumentException e) {
      return Wire.problem(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void close() {
    views.close();
  }
}
