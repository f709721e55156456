package dev.palisade.compatibility.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.palisade.cli.base.LogEvent;
import dev.palisade.kv.server.config.ConfigKey;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each of the smaller records detects a break, and lets an addition pass. */
class FactsTest {
  /** Exit codes of one version. */
  public static final class Codes {
    public static final int FENCED = 6;
  }

  /** Those of the next. */
  public static final class RenumberedCodes {
    public static final int FENCED = 7;
    public static final int NEW = 6;
  }

  @TempDir private Path folder;

  @Test
  void aRenumberedExitCodeIsABreak() throws IllegalAccessException {
    assertThat(
            NameFacts.exitCodes(Codes.class).breaksIn(NameFacts.exitCodes(RenumberedCodes.class)))
        .containsExactly("lost: exit code 6: FENCED");
  }

  @Test
  void anEventKeepsItsIdButNotItsText() {
    Facts before = NameFacts.events(List.of(event("P1", "full"), event("P2", "slow")));
    Facts after = NameFacts.events(List.of(event("P1", "no space"), event("P3", "slow")));
    assertThat(before.breaksIn(after)).containsExactly("lost: event P2");
  }

  @Test
  void aLostSettingAndANewRequiredOneAreBreaks() {
    Facts before = NameFacts.settings(List.of(ConfigKey.LISTEN_PEERS));
    Facts after = NameFacts.settings(List.of(ConfigKey.LISTEN_CLIENTS, ConfigKey.NODE_ID));
    assertThat(before.breaksIn(after))
        .containsExactly(
            "lost: server setting listen-peers: also PALISADE_LISTEN_PEERS",
            "new: server: requires node-id");
  }

  @Test
  void aRenamedPropertyOfTheStarterIsABreak() throws IOException {
    assertThat(starter("timeout").breaksIn(starter("patience")))
        .containsExactly("lost: property timeout");
  }

  @Test
  void aMetricKeepsItsNameTypeAndLabels() {
    Facts before =
        MetricFacts.ofServer("| `a` | gauge | `peer`, `kind` | A. |\n| `b` | counter |  | B. |\n");
    Facts after =
        MetricFacts.ofServer("| `a` | gauge | `kind`, `to` | `peer` |\n| `b` | gauge |  | B. |\n");
    assertThat(before.breaksIn(after)).containsExactly("lost: a: label peer", "lost: b: counter");
  }

  @Test
  void aMeterOfTheClientKeepsItsTags() {
    assertThat(meter("outcome").breaksIn(meter("result")))
        .containsExactly("lost: calls: label outcome");
  }

  @Test
  void aJsonFieldKeepsItsNameAndType() {
    Facts before = json("{'kvs': [{'key': 'a', 'version': 1}], 'until': null, 'parent': null}");
    Facts after = json("{'kvs': [{'key': 'b', 'version': '1', 'new': 1}], 'until': 5}");
    assertThat(before.breaksIn(after))
        .containsExactly("lost: get: .kvs[].version is a number", "lost: get: .parent");
  }

  @Test
  void aRouteThatIsListedButNoLongerServedIsABreak() throws Exception {
    assertThat(routes(List.of("/", "/livez")).breaksIn(routes(List.of("/", "/new"))))
        .containsExactly("lost: GET /livez: 200 text/plain");
  }

  private static LogEvent event(String id, String message) {
    return new LogEvent(id, message, "cause", "remedy");
  }

  private Facts starter(String property) throws IOException {
    Path file = folder.resolve(property + ".jar");
    try (FileSystem jar = FileSystems.newFileSystem(file, Map.of("create", "true"))) {
      Files.writeString(
          Files.createDirectory(jar.getPath("META-INF"))
              .resolve("spring-configuration-metadata.json"),
          "{\"properties\": [{\"name\": \"" + property + "\"}]}");
    }
    return NameFacts.springProperties(file);
  }

  private static Facts meter(String tag) {
    MeterRegistry registry = new SimpleMeterRegistry();
    registry.counter("calls", tag, "ok").increment();
    return MetricFacts.of(registry);
  }

  private static Facts json(String printed) {
    return Facts.of(OutputFacts.fieldsOf("get", printed.replace('\'', '"')));
  }

  private static Facts routes(List<String> served) throws IOException, InterruptedException {
    byte[] index = "/livez  whether it runs\n".getBytes(StandardCharsets.UTF_8);
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            boolean isServed = served.contains(exchange.getRequestURI().getPath());
            exchange.getResponseHeaders().set("Content-Type", "text/plain");
            exchange.sendResponseHeaders(isServed ? 200 : 404, index.length);
            exchange.getResponseBody().write(index);
          }
        });
    server.start();
    try {
      return RouteFacts.of("127.0.0.1:" + server.getAddress().getPort());
    } finally {
      server.stop(0);
    }
  }
}
