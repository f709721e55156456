package dev.palisade.system.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A page in a headless Chromium, driven over its DevTools protocol. */
final class Browser implements AutoCloseable {
  private static final List<String> PROGRAMS =
      List.of("chromium", "chromium-browser", "google-chrome");
  private static final String LISTENS = "DevTools listening on ws://";

  private final Process process;
  private final HttpClient http = HttpClient.newHttpClient();
  private final WebSocket socket;
  private final AtomicInteger calls = new AtomicInteger();
  private final Map<Integer, CompletableFuture<JsonObject>> answers = new ConcurrentHashMap<>();
  private final List<String> errors = new CopyOnWriteArrayList<>();

  private Browser(Process process, String endpoint) throws Exception {
    this.process = process;
    HttpResponse<String> page =
        http.send(
            HttpRequest.newBuilder(URI.create("http://" + endpoint + "/json/new?about:blank"))
                .method("PUT", HttpRequest.BodyPublishers.noBody())
                .build(),
            HttpResponse.BodyHandlers.ofString());
    String address =
        JsonParser.parseString(page.body())
            .getAsJsonObject()
            .get("webSocketDebuggerUrl")
            .getAsString();
    socket = http.newWebSocketBuilder().buildAsync(URI.create(address), new Answers()).join();
    call("Runtime.enable", new JsonObject());
    call("Log.enable", new JsonObject());
    call("Page.enable", new JsonObject());
  }

  /** The program on this machine's path; empty if there is none. */
  static Optional<Path> program() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .flatMap(folder -> PROGRAMS.stream().map(name -> Path.of(folder, name)))
        .filter(path -> path.toFile().canExecute())
        .findFirst();
  }

  static Browser start(Path program, Path profile) throws Exception {
    Process process =
        new ProcessBuilder(
                program.toString(),
                "--headless=new",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-background-networking",
                "--disable-component-update",
                "--no-first-run",
                "--ignore-certificate-errors", // Those of clusters that tests start.
                "--window-size=1440,900",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile)
            .redirectErrorStream(true)
            .start();
    BufferedReader output =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      if (line.startsWith(LISTENS)) {
        Thread.ofVirtual().start(() -> output.lines().forEach(_ -> {}));
        return new Browser(process, line.substring(LISTENS.length()).split("/")[0]);
      }
    }
    throw new IOException(program + " ended before it listened");
  }

  void open(String address) throws Exception {
    JsonObject to = new JsonObject();
    to.addProperty("url", address);
    call("Page.navigate", to);
  }

  /** Loads the page again, and waits until the old one is gone. */
  void reload() throws Exception {
    evaluate("window.isOld = true");
    call("Page.reload", new JsonObject());
    Awaitility.await("a new page")
        .atMost(Duration.ofSeconds(30))
        .ignoreExceptions()
        .until(() -> evaluate("!window.isOld").getAsBoolean());
  }

  /** Shows pages as on a phone, or with other colours. */
  void show(int width, int height, String colours) throws Exception {
    JsonObject size = new JsonObject();
    size.addProperty("width", width);
    size.addProperty("height", height);
    size.addProperty("deviceScaleFactor", 1);
    size.addProperty("mobile", false);
    call("Emulation.setDeviceMetricsOverride", size);
    call(
        "Emulation.setEmulatedMedia",
        JsonParser.parseString(
                "{\"features\":[{\"name\":\"prefers-color-scheme\",\"value\":\"%s\"}]}"
                    .formatted(colours))
            .getAsJsonObject());
  }

  /** The value of an expression, which may be a promise. */
  JsonElement evaluate(String expression) throws Exception {
    JsonObject parameters = new JsonObject();
    parameters.addProperty("expression", expression);
    parameters.addProperty("awaitPromise", true);
    parameters.addProperty("returnByValue", true);
    JsonObject answer = call("Runtime.evaluate", parameters);
    if (answer.has("exceptionDetails")) {
      throw new AssertionError(expression + ": " + answer.get("exceptionDetails"));
    }
    JsonElement value = answer.getAsJsonObject("result").get("value");
    return value == null ? new JsonObject() : value;
  }

  /** Replaces what is in an input, as a user who types. */
  void type(String selector, String text) throws Exception {
    evaluate(
        """
        (() => {
          const input = document.querySelector('%s');
          input.value = '%s';
          input.dispatchEvent(new Event('input', { bubbles: true }));
        })()
        """
            .formatted(selector, text));
  }

  /**
   * Presses a key of the keyboard.
   *
   * @param code the virtual key code of Windows
   * @param text what the key writes; empty for none
   */
  void press(String key, int code, String text) throws Exception {
    for (String type : List.of("keyDown", "keyUp")) {
      JsonObject event = new JsonObject();
      event.addProperty("type", type);
      event.addProperty("key", key);
      event.addProperty("windowsVirtualKeyCode", code);
      event.addProperty("text", text);
      call("Input.dispatchKeyEvent", event);
    }
  }

  /**
   * Waits until the text of an element contains this. After several elections, the page rightly
   * warns for a minute.
   */
  void await(String selector, String text) {
    Awaitility.await("'" + text + "' in " + selector)
        .atMost(Duration.ofSeconds(100))
        .pollInterval(Duration.ofMillis(100))
        .until(() -> textOf(selector), shown -> shown.contains(text));
  }

  /**
   * Waits until every node answers and is ready, and no failure is observed. A verdict names a full
   * or busy machine, which a test cannot rule out, only if nothing else is wrong.
   */
  void awaitNoFault() {
    List<String> titles =
        List.of(
            "All is well",
            "A limit is nearly reached",
            "The processors are too busy",
            "The load is too high to lose a node");
    Awaitility.await("a verdict without a fault")
        .atMost(Duration.ofSeconds(100))
        .until(() -> textOf("h1"), titles::contains);
  }

  String textOf(String selector) throws Exception {
    return evaluate("document.querySelector('%s')?.innerText ?? ''".formatted(selector))
        .getAsString();
  }

  /** What axe-core finds serious or critical about the accessibility of the page. */
  List<String> seriousFindings() throws Exception {
    evaluate("window.axe ? 0 : (() => {" + axe() + "; return 0 })()");
    JsonArray found =
        evaluate(
                """
                axe.run(document, {resultTypes: ['violations']}).then(result => result.violations
                  .filter(each => ['serious', 'critical'].includes(each.impact))
                  .map(each => each.id + ': ' + each.nodes.slice(0, 3).map(node => node.html + ' '
                    + node.failureSummary).join(' | ')))
                """)
            .getAsJsonArray();
    return found.asList().stream().map(JsonElement::getAsString).toList();
  }

  private static String axe() throws Exception {
    try (InputStream script =
        Objects.requireNonNull(
            Browser.class.getResourceAsStream("/axe.min.js"), "axe-core on the class path")) {
      return new String(script.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** The page as a PNG. */
  byte[] screenshot() throws Exception {
    return Base64.getDecoder()
        .decode(call("Page.captureScreenshot", new JsonObject()).get("data").getAsString());
  }

  /** What pages reported as errors. */
  List<String> errors() {
    return errors;
  }

  private JsonObject call(String method, JsonObject parameters) throws Exception {
    int id = calls.incrementAndGet();
    CompletableFuture<JsonObject> answer = new CompletableFuture<>();
    answers.put(id, answer);
    JsonObject message = new JsonObject();
    message.addProperty("id", id);
    message.addProperty("method", method);
    message.add("params", parameters);
    socket.sendText(message.toString(), true).join();
    return answer.get(60, TimeUnit.SECONDS);
  }

  private void received(JsonObject message) {
    if (message.has("id")) {
      CompletableFuture<JsonObject> answer = answers.remove(message.get("id").getAsInt());
      if (answer != null) {
        answer.complete(
            message.has("result") ? message.getAsJsonObject("result") : new JsonObject());
      }
      return;
    }
    String about = message.get("params").toString();
    boolean isError =
        switch (message.get("method").getAsString()) {
          case "Runtime.exceptionThrown" -> true;
          case "Runtime.consoleAPICalled" -> about.contains("\"type\":\"error\"");
          case "Log.entryAdded" -> about.contains("\"level\":\"error\"");
          default -> false;
        };
    if (isError) {
      errors.add(about);
    }
  }

  /** Collects the parts of each message. */
  private final class Answers implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket webSocket, CharSequence data, boolean last) {
      text.append(data);
      if (last) {
        received(JsonParser.parseString(text.toString()).getAsJsonObject());
        text.setLength(0);
      }
      webSocket.request(1);
      return CompletableFuture.completedStage(null);
    }
  }

  @Override
  public void close() throws InterruptedException {
    socket.abort();
    http.shutdownNow();
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().waitFor();
  }
}
