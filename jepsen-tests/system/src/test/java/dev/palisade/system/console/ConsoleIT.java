package dev.palisade.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.palisade.cli.nodes.ConsoleAddress;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WatchIterator;
import dev.palisade.client.WriteOptions;
import dev.palisade.system.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The console in a headless browser; skipped where none is installed. */
@Timeout(300)
@TestInstance(Lifecycle.PER_CLASS)
@EnabledIf(value = "hasBrowser", disabledReason = "no Chromium on the path")
@Tag("long")
class ConsoleIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final List<String> PAGES =
      List.of("overview", "fences", "keys", "members", "events", "load", "space");

  private static final String VERDICT =
      "[...document.querySelectorAll('.health, .health h1, .health h1 + p, .health .finding')]"
          + ".map(each => each.dataset.level ?? each.textContent).join('. ')";

  private ProcessCluster temporary;
  private Browser browser;
  private PalisadeClient client;

  /** Another node serves the page, so a test may kill this one. */
  private int firstLeader;

  static boolean hasBrowser() {
    return Browser.program().isPresent();
  }

  @BeforeAll
  void open(@TempDir(cleanup = CleanupMode.NEVER) Path profile) throws Exception {
    Optional<Path> program = Browser.program();
    temporary = ProcessCluster.create(3);
    temporary.keepLeader();
    temporary.start();
    List<String> endpoints = temporary.endpoints();
    client = PalisadeClient.builder().endpoints(endpoints).timeout(PATIENCE).build();
    browser = Browser.start(program.orElseThrow(), profile);
    firstLeader = temporary.awaitLeader();
    browser.open(ConsoleAddress.find(client, endpoints));
    browser.awaitNoFault();
  }

  @AfterAll
  void close() throws Exception {
    if (browser != null) {
      browser.close();
    }
    if (client != null) {
      client.close();
    }
    if (temporary != null) {
      temporary.close();
    }
  }

  @Test
  void aStaleWriteAppearsWithItsEvidence() throws Exception {
    browser.evaluate("location.hash = 'overview'");
    FenceToken stale = client.fences().grant("job-1", "worker-a");
    FenceToken live = client.fences().grant("job-1", "worker-b");
    assertThat(catchThrowable(() -> client.put("job/1", "x", WriteOptions.fencedBy(stale))))
        .isInstanceOf(FencedException.class);
    browser.await("#refusals", "put job/1 with token %d: stale".formatted(stale.token()));
    browser.await("#refusals", "fence job-1: token %d is held by worker-b".formatted(live.token()));
  }

  @Test
  void theStripShowsWhoLeadsAfterTheLeaderWasKilled() throws Exception {
    browser.evaluate("location.hash = 'overview'");
    int leader = temporary.awaitLeader();
    int killed = firstLeader;
    if (leader != killed) {
      String endpoint = temporary.endpoints().get(leader - 1);
      client.nodes().transferLeadership(endpoint, killed);
    }
    browser.await("#terms", "node %d leads term".formatted(killed));
    temporary.cluster().kill(killed);
    browser.await("h1", "Node %d does not answer".formatted(killed));
    int next = temporary.awaitLeader();
    browser.await("#terms", "node %d leads term".formatted(next));
    browser.await("#terms", "node %d led term".formatted(killed));
    JsonObject health = awaitSameVerdict(temporary.endpoints().get(next - 1));
    assertThat(health.getAsJsonArray("nodes")).as("only the node that was named").hasSize(1);

    temporary.cluster().start(killed);
    browser.awaitNoFault();
  }

  @Test
  void theVerdictIsThatOfTheCommandWhicheverNodesItIsGiven() throws Exception {
    List<String> endpoints = temporary.endpoints();
    String all = String.join(",", endpoints);
    awaitSameVerdict(all);
    endpoints.forEach(this::awaitSameVerdict);

    palisade(all, "quota", "set", "tight/", "10000");
    try {
      client.put("tight/1", "x".repeat(9_000));
      browser.await(".health", "% of a quota");
      assertThat(awaitSameVerdict(all).get("limit_warnings").toString())
          .containsPattern("warning: n. uses 9. % of a quota");
    } finally {
      client.delete("tight/1");
    }
  }

  /** The two look at different moments, so times and shares may differ. */
  private JsonObject awaitSameVerdict(String endpoints) {
    AtomicReference<JsonObject> agreed = new AtomicReference<>(new JsonObject());
    String figures = "\\d+ (s|min|%)";
    Awaitility.await("the same verdict")
        .atMost(PATIENCE)
        .untilAsserted(
            () -> {
              JsonObject health = palisade(endpoints, "health");
              JsonObject verdict = health.getAsJsonObject("verdict");
              StringBuilder said = new StringBuilder(verdict.get("level").getAsString());
              said.append(sentences(verdict));
              verdict
                  .getAsJsonArray("others")
                  .forEach(each -> said.append(sentences(each.getAsJsonObject())));
              assertThat(browser.evaluate(VERDICT).getAsString().replaceAll(figures, ""))
                  .isEqualTo(said.toString().replaceAll(figures, ""));
              agreed.set(health);
            });
    return Objects.requireNonNull(agreed.get());
  }

  private static String sentences(JsonObject finding) {
    return ". " + finding.get("title").getAsString() + ". " + finding.get("detail").getAsString();
  }

  private static JsonObject palisade(String endpoints, String... args) {
    List<String> words = new ArrayList<>(List.of(args));
    words.addAll(List.of("--output=json", "--timeout=60s"));
    String shown = Stage.run(Map.of("PALISADE_ENDPOINTS", endpoints), words.toArray(String[]::new));
    return JsonParser.parseString(shown.lines().findFirst().orElseThrow()).getAsJsonObject();
  }

  @Test
  void aDeletedKeyShowsItsDifferencesAndHowToBringItBack() throws Exception {
    String key = "apps/bob's shop";
    for (int replicas = 1; replicas <= 21; replicas++) {
      client.put(key, "{\"image\":\"<b>shop\",\"spec\":{\"replicas\":%d}}".formatted(replicas));
    }
    long deleted = client.delete(key).revision();
    browser.evaluate("location.hash = 'keys?prefix=apps/bob%27s%20shop'");
    browser.await("#unlisted", key);
    browser.evaluate("document.querySelector('#unlisted').click()");

    browser.await("#history", "This key does not exist");
    assertThat(browser.textOf("#history"))
        .containsSubsequence(
            "deleted", "<b>shop", "-     \"replicas\":20", "+     \"replicas\":21");
    assertThat(browser.textOf(".undo"))
        .isEqualTo("palisade rewind --exact --at-revision %d 'apps/bob'\\''s shop'", deleted - 1);
    browser.evaluate("document.querySelector('#history summary').click()");
    browser.await("#history details", "{\"replicas\":21}}");
    assertThat(browser.seriousFindings()).isEmpty();

    client.put(key, "again");
    browser.await("#history", "+ again");
    browser.evaluate("document.querySelector('#history button').click()");
    browser.await("#history", "This is its whole history");
  }

  @Test
  void everybodyWhoWatchesKeysIsListed() throws Exception {
    browser.evaluate("location.hash = 'members'");
    try (WatchIterator _ = client.watch(KeyRange.prefix("jobs/")).iterator()) {
      browser.await("#watches", "jobs/*");
      browser.await("#watches", "127.0.0.1:");
    }
    browser.await("#watches", "No client watches keys");
  }

  @Test
  void theNodesSayWhomTheirProbesReach() throws Exception {
    browser.evaluate("location.hash = 'members'");

    browser.await("#probes", "all answer");
  }

  @AfterEach
  void noScriptHasFailed() {
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void aLockShowsItsTokensItsQueueAndItsLeases() throws Exception {
    browser.evaluate("location.hash = 'fences'");
    try (LockHandle held =
        client.locks().acquire("batch", AcquireOptions.standard().holder("first"))) {
      var waiting =
          client.locks().acquireAsync("batch", AcquireOptions.standard().holder("second"));
      browser.await("#staircase", "Token %d was granted".formatted(held.token().token()));
      browser.await("[aria-label=Queue]", "second");
      browser.await("[aria-label=Leases]", Long.toString(held.lease()));
      waiting.cancel(false);
    }
  }

  @Test
  void aKeyShowsItsHistoryAndItsValueAsOfARevision() throws Exception {
    long before = client.put("season", "winter").revision();
    client.put("season", "spring");
    browser.evaluate("location.hash = 'keys'");
    browser.await("[aria-label=Keys]", "spring");
    browser.evaluate(
        "[...document.querySelectorAll('td a')].find(it => it.innerText == 'season').click()");
    browser.await("#history", "winter");
    browser.type("#keys-as-of", Long.toString(before));
    browser.await("[aria-label=Keys]", "winter");
  }

  @Test
  @Tag("slow")
  void aPageThatOpensShowsEarlierWritesAndNoTrafficOfItsOwn() throws Exception {
    browser.evaluate("location.hash = 'overview'");
    client.fences().grant("idle", "worker-a"); // The console reads its queue and its history.
    Awaitility.await("writes in the chart")
        .atMost(PATIENCE)
        .until(() -> client.put("load", "x").revision() > 0 && mostWritesInTheChart() > 0);
    browser.await("[aria-label=Operations]", "0 writes, 0 reads, 0 failed each second");
    browser.reload();
    browser.await("[aria-label=Operations]", "0 writes, 0 reads, 0 failed each second");
    Awaitility.await("them again").atMost(PATIENCE).until(() -> mostWritesInTheChart() > 0);
  }

  private double mostWritesInTheChart() throws Exception {
    return number(
        "at most ([0-9.]+)",
        browser.evaluate("document.querySelector('.chart')?.ariaLabel ?? ''").getAsString());
  }

  @Test
  @Tag("slow")
  void theSilenceOfANodeCountsFromItsFailure() throws Exception {
    browser.evaluate("location.hash = 'overview'");
    List<String> endpoints = temporary.endpoints();
    String shown = browser.evaluate("location.host").getAsString();
    int killed =
        client.status(endpoints.getFirst()).adminEndpoint().orElseThrow().equals(shown) ? 2 : 1;
    String silence = "For (?:at least )?([0-9.]+) s";
    temporary.cluster().kill(killed);
    try {
      Awaitility.await("ten seconds of silence")
          .atMost(PATIENCE)
          .until(() -> number(silence, browser.textOf(".health")) >= 10);
      browser.reload();
      browser.await("h1", "Node %d does not answer".formatted(killed));
      assertThat(number(silence, browser.textOf(".health"))).isGreaterThanOrEqualTo(8);
    } finally {
      temporary.cluster().start(killed);
    }
    browser.awaitNoFault();
  }

  /** The first group of this pattern; 0 if the text has none. */
  private static double number(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    return found.find() ? Double.parseDouble(found.group(1)) : 0;
  }

  @Test
  @Tag("slow")
  void keysHavePagesThatSurviveAReloadAndGoingBack() throws Exception {
    putMany("z/pages/", 250);
    browser.evaluate("location.hash = 'keys?prefix=z/pages/'");
    for (String first : List.of("000", "100")) {
      browser.await("td.key", "z/pages/" + first);
      browser.evaluate("document.querySelector('[rel=next]').click()");
    }
    browser.await("td.key", "z/pages/200");
    browser.reload();
    browser.await("td.key", "z/pages/200");
    assertThat(browser.textOf("#keys")).contains("z/pages/249").doesNotContain("Next page");
    browser.evaluate("document.querySelector('[rel=prev]').click()");
    browser.await("td.key", "z/pages/100");
    browser.evaluate("history.back()");
    browser.await("td.key", "z/pages/200");
  }

  @Test
  @Tag("slow")
  void everyKeyHasALinkAndStaysText() throws Exception {
    List<Bytes> keys =
        List.of(
            Bytes.of("z/odd/ #%2F&key=+?\u00e9"),
            Bytes.of("z/odd/<img src=x onerror=alert(1)>"),
            Bytes.of("z/odd/" + "x".repeat(4_090)),
            Bytes.wrap(new byte[] {'z', '/', 'o', 'd', 'd', '/', -1, 0, -2}));
    for (int i = 0; i < keys.size(); i++) {
      client.put(keys.get(i), Bytes.of("<b>value " + i));
    }
    for (int i = 0; i < keys.size(); i++) {
      browser.evaluate("location.hash = 'keys?prefix=z/odd/'");
      browser.await("#keys", "<img src=x");
      browser.evaluate("document.querySelectorAll('td.key a')[%d].click()".formatted(i));
      browser.await("#history", "<b>value " + i);
      browser.reload();
      browser.await("#history", "<b>value " + i);
      assertThat(
              browser.evaluate("document.querySelectorAll('main img, main b').length").getAsInt())
          .isZero();
    }
  }

  @Test
  @Tag("slow")
  void onAPhoneTheHistoryOpensUnderTheKeyThatWasTapped() throws Exception {
    putMany("z/phone/", 60);
    browser.show(390, 800, "light");
    try {
      browser.evaluate("location.hash = 'keys?prefix=z/phone/&key=z/phone/028'");
      browser.await("#history", "z/phone/028");
      browser.await("#history", "version 1");
      browser.evaluate(
          "window.tapped = document.querySelectorAll('td.key a')[30];"
              + " tapped.scrollIntoView({block: 'center'})");
      int finger = browser.evaluate("tapped.getBoundingClientRect().top").getAsInt();
      browser.evaluate("tapped.click()");
      browser.await("#history", "z/phone/030");
      assertThat(
              browser
                  .evaluate("document.querySelector('#history').getBoundingClientRect().top")
                  .getAsInt())
          .isBetween(finger, finger + 80);
      assertThat(browser.seriousFindings()).isEmpty();
    } finally {
      browser.show(1440, 900, "light");
    }
  }

  private void putMany(String prefix, int keys) {
    for (int i = 0; i < keys; i++) {
      client.put("%s%03d".formatted(prefix, i), "x");
    }
  }

  @Test
  void theFiguresOfTheHeatMapAndTheEffectOfARemovalAreText() throws Exception {
    browser.evaluate("location.hash = 'members'");
    browser.await("main", "2 of 2 needed: none may fail");
    browser.evaluate("location.hash = 'overview'");
    Awaitility.await("the duration of writes")
        .atMost(PATIENCE)
        .untilAsserted(
            () -> {
              client.put("load", "x");
              assertThat(browser.textOf("[aria-label^=Duration]")).contains("median ");
            });
  }

  @Test
  void theKeyboardIsEnough() throws Exception {
    browser.evaluate("location.hash = 'overview'");
    browser.press("2", '2', "2");
    browser.await("nav a[aria-current]", "Fences");
    browser.evaluate("document.activeElement.blur(); scrollTo(0, 0)");
    browser.press("Tab", 9, "");
    browser.await(":focus", "Skip to content");
    browser.press("Enter", 13, "\r");
    assertThat(browser.evaluate("document.activeElement.id").getAsString()).isEqualTo("main");
    assertThat(
            browser
                .evaluate(
                    "[...document.querySelectorAll('a, button, input, summary, .scroll')]"
                        + ".filter(each => each.tabIndex < 0).length")
                .getAsInt())
        .as("controls that Tab does not reach")
        .isZero();
  }

  @Test
  @Tag("slow")
  void everyPageIsAccessibleInBothColoursAndAsWideAsAPhone() throws Exception {
    client.put("greeting", "hello");
    client.fences().grant("report", "worker-c");
    for (String colours : List.of("light", "dark")) {
      for (int width : List.of(1440, 390)) {
        browser.show(width, 900, colours);
        for (String page : PAGES) {
          browser.evaluate("location.hash = '%s'".formatted(page));
          browser.await("nav a[aria-current]", page.substring(1));
          assertThat(browser.seriousFindings()).as("%s, %s, %d px", page, colours, width).isEmpty();
          assertThat(browser.evaluate("document.documentElement.scrollWidth").getAsInt())
              .as("%s must not scroll sideways", page)
              .isLessThanOrEqualTo(width);
        }
      }
    }
  }
}
