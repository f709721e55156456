package dev.palisade.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.cli.Palisade;
import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.nodes.ConsoleAddress;
import dev.palisade.client.Bytes;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Txn;
import dev.palisade.proto.kv.PrefixesResponse;
import dev.palisade.system.ProcessCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The tree of prefixes on one real node, in the terminal and in a browser. */
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class PrefixesIT {
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  private ProcessCluster temporary;
  private PalisadeClient client;
  private String endpoint;

  @BeforeAll
  void open() throws Exception {
    temporary = ProcessCluster.create(1);
    start();
    endpoint = temporary.endpoints().getFirst();
    client = PalisadeClient.builder().endpoints(endpoint).timeout(PATIENCE).build();
  }

  @AfterAll
  void close() throws Exception {
    if (client != null) {
      client.close();
    }
    if (temporary != null) {
      temporary.close();
    }
  }

  @Test
  void theCommandNamesALeakAndShowsKeysAsText() {
    fill(100, i -> "app/sessions/" + (100 + i) + "/user", 79);
    client.put("app/\u001b[2J", "old");
    client.put("app/\u001b[2J", "new");

    assertThat(top("--window=10m")).containsPattern("\\+100 .* app/sessions/\n");
    assertThat(top("app/"))
        .containsPattern("100 +9.8 KiB .* app/sessions/\n")
        .containsPattern("1 +11 B +1 +11 B ")
        .contains("$'app/\\x1b[2J'")
        .doesNotContain("\u001b");
    assertThat(top("app/sessions/", "-o", "json"))
        .contains("\"live\": {\"count\": 100, \"bytes\": 10000, \"count_estimated\": false");
    assertThat(top("x".repeat(4_097))).contains("prefix of 4,097 bytes exceeds");
    assertThat(top("--window=500ms")).contains("--window must be from 1s to 60m");
  }

  @Test
  void thePageNamesALeakAndLeadsToItsKeys(@TempDir(cleanup = CleanupMode.NEVER) Path profile)
      throws Exception {
    assumeTrue(Browser.program().isPresent(), "no Chromium on the path");
    try (Browser browser = Browser.start(Browser.program().orElseThrow(), profile)) {
      browser.open(ConsoleAddress.find(client, List.of(endpoint)) + "#space?window=600");
      browser.await("#largest", "Largest");

      fill(100, i -> "/events/<b>team-7/" + i, 10);
      browser.evaluate("document.querySelector('#largest button').click()");

      browser.await("#growing", "/events/<b>team-7/");
      browser.evaluate("document.querySelector('#growing a[href*=team-7]').click()");
      browser.await("#path", "<b>team-7/");
      browser.await("#largest", "100 keys");
      assertThat(browser.seriousFindings()).isEmpty();
      browser.evaluate("document.querySelector('#largest a').click()");
      browser.await("#keys", "/events/<b>team-7/99");
      assertThat(browser.errors()).isEmpty();
    }
  }

  /** Prints how long the tree takes to open. */
  @Test
  @Tag("slow")
  @Order(Integer.MAX_VALUE)
  void aMillionKeysAreCountedAlsoAfterARestart() throws Exception {
    fill(600_000, i -> "big/pods/" + (1_000_000 + i), 200);
    fill(400_000, i -> "big/users/" + (1_000_000 + i) + "/name", 50);
    fill(100_000, i -> "big/pods/" + (1_000_000 + i * 6), 200);

    openAMillionKeys("the first time");
    openAMillionKeys("the second time");
    temporary.cluster().stop(1);
    start();
    client.get("big/");
    openAMillionKeys("after a restart");
  }

  private void openAMillionKeys(String when) {
    long began = System.nanoTime();
    PrefixesResponse answer = null;
    while (answer == null || answer.getCounting()) {
      answer =
          client
              .nodes()
              .prefixes(endpoint, Bytes.of("big/"), Duration.ofSeconds(10), answer == null);
    }
    System.out.printf(
        "the tree opened in %d ms %s%n",
        Duration.ofNanos(System.nanoTime() - began).toMillis(), when);
    assertThat(answer.getChildrenList())
        .map(row -> row.getLive().getBytes())
        .containsExactly(600_000L * 216, 400_000L * 72);
    assertThat(answer.getChildren(0).getHistory().getBytes())
        .isCloseTo(100_000L * 216, withinPercentage(10));
  }

  private void start() throws Exception {
    temporary.start();
  }

  private void fill(int keys, IntFunction<String> key, int valueBytes) {
    for (int from = 0; from < keys; from += 100) {
      Txn txn = client.txn();
      for (int i = from; i < from + 100; i++) {
        txn = txn.thenPut(key.apply(i), "v".repeat(valueBytes));
      }
      txn.commit();
    }
  }

  private String top(String... more) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(out, true, StandardCharsets.UTF_8);
    Palisade.run(
        new CommandEnvironment(
            new ByteArrayInputStream(new byte[0]),
            both,
            both,
            false,
            Map.of("PALISADE_ENDPOINTS", endpoint),
            Path.of("")),
        Stream.concat(Stream.of("top", "prefixes", "--times=1"), Stream.of(more))
            .toArray(String[]::new));
    return out.toString(StandardCharsets.UTF_8);
  }
}
