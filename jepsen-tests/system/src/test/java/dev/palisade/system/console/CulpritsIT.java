package dev.palisade.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.cli.nodes.ConsoleAddress;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FencedException;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import dev.palisade.system.ProcessCluster;
import dev.palisade.system.deploy.ControlPlane;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Clients cause trouble in turn beside ordinary load, and {@code palisade top} names each; so does
 * the console, where Chromium is installed. The test prints how long that took. With {@code
 * -Dpalisade.kubernetes=true} a kube-apiserver uses the store too, and {@code
 * -Dpalisade.screenshots=FOLDER} keeps the pages.
 */
@Timeout(400)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class CulpritsIT {
  private static final Duration PATIENCE = Duration.ofSeconds(100);

  private final ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();
  private List<String> endpoints = List.of();
  private List<String> etcdEndpoints = List.of();
  private PalisadeClient client;
  private @Nullable Browser browser;
  private int users;

  @BeforeAll
  void open(@TempDir(cleanup = CleanupMode.NEVER) Path folder) throws Exception {
    ProcessCluster store = keep(ProcessCluster.create(3));
    store.keepLeader();
    store.start();
    endpoints = store.endpoints();
    etcdEndpoints = store.etcdEndpoints();
    client = keep(PalisadeClient.builder().endpoints(endpoints).timeout(PATIENCE).build());
    EtcdUser shop = keep(user("shop"));
    await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> shop.fill("catalog", 1, 10, 0));
    shop.repeat(30, round -> shop.put("shop/carts/" + round % 100, "x".repeat(200), 0));
    if (Boolean.getBoolean("palisade.kubernetes")) {
      ControlPlane api = ControlPlane.withoutEtcd(folder);
      opened.push(api::stop);
      api.startTheApiServer("http://" + String.join(",http://", etcdEndpoints));
      shop.repeat(200, round -> changeConfigMap(api, round));
    }
    if (Browser.program().isPresent()) {
      browser = keep(Browser.start(Browser.program().get(), folder.resolve("profile")));
      browser.open(ConsoleAddress.find(client, endpoints));
      browser.await("nav", "Load");
    }
  }

  @AfterAll
  void close() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  @Test
  void aLoopOfFullLists() throws Exception {
    try (EtcdUser lister = user("lister")) {
      lister.fill("images/", 30, 2_000, 0);
      long began = System.nanoTime();
      lister.repeat(200, _ -> lister.kv().range(EtcdUser.below("images").build()));

      awaitTop(
          "load",
          load -> {
            assertThat(load.at("/callers/0/caller/library").asString()).startsWith("lister ");
            assertThat(load.at("/callers/0/operation").asString()).isEqualTo("range");
            assertThat(load.at("/prefixes/0/prefix").asString()).isEqualTo("images/");
            assertThat(load.at("/expensive/0/rows").asLong()).isBetween(3_000L, 3_010L);
            assertThat(load.at("/expensive/0/bytes").asLong()).isBetween(6_000_000L, 6_200_000L);
          });
      awaitPage("lists", began, "load", "#callers tbody tr", "lister", "mostly range images/*");
      assertThat(top("load")).containsPattern("127.0.0.1:\\d+ +lister .* range images/\\*");
    }
  }

  @Test
  void aHotKey() throws Exception {
    try (EtcdUser timer = user("timer")) {
      long began = System.nanoTime();
      timer.repeat(1, round -> client.put("shop/counter", "" + round));

      awaitTop(
          "load",
          load ->
              assertThat(load.get("prefixes"))
                  .anySatisfy(
                      row -> {
                        assertThat(row.at("/key").asString("")).isEqualTo("shop/counter");
                        assertThat(row.at("/caller/library").asString())
                            .startsWith("palisade-java ");
                      }));
      awaitPage("hot-key", began, "load", "#hottest", "shop/counter", "palisade-java");
    }
  }

  @Test
  void aPrefixThatLeaks() throws Exception {
    try (EtcdUser leaker = user("leaker")) {
      long began = System.nanoTime();
      leaker.repeat(20, round -> leaker.put("shop/sessions/eu/" + round, "x".repeat(500), 0));

      awaitTop(
          "prefixes",
          tree ->
              assertThat(tree.at("/growing/0/prefix").asString()).isEqualTo("shop/sessions/eu/"));
      awaitPage("leak", began, "space", "#growing tbody tr", "shop/sessions/eu/");
    }
  }

  @Test
  void aWatcherThatDoesNotRead() throws Exception {
    try (EtcdUser writer = user("writer")) {
      try (EtcdUser sleeper = user("sleeper")) {
        long began = System.nanoTime();
        sleeper.watchWithoutReading("feed");
        writer.repeat(20, _ -> writer.put("feed/news", "x".repeat(40_000), 0));

        awaitTop(
            "load",
            load ->
                assertThat(load.at("/lagging_watches/0").toString())
                    .contains("sleeper", "feed/", "\"blocked\":true"));
        awaitPage("watcher", began, "load", "#lagging", "feed/*", "sleeper");
      }
      await()
          .atMost(PATIENCE)
          .untilAsserted(
              () -> assertThat(top("load")).containsPattern("feed/ .* disconnected .* sleeper"));
    }
  }

  @Test
  void aHolderThatHangs() throws Exception {
    try (EtcdUser holder = user("hanging");
        EtcdUser waiter = user("patient");
        LockHandle own =
            client.locks().acquire("nightly", AcquireOptions.ttl(PATIENCE).holder("worker-a"))) {
      holder.fill("events/", 3, 1, holder.lease(0x5000)); // The search must get past this lease.
      long began = System.nanoTime();
      holder.lock("billing", 0x7fff).get();
      var unused = waiter.lock("billing", 0x6fff); // Its key comes first, but it is younger.

      awaitTop(
          "locks",
          locks -> {
            assertThat(locks.at("/locks/0/name").asString()).isEqualTo("billing");
            assertThat(locks.at("/locks/0/waiting").asLong()).isOne();
            assertThat(locks.at("/locks/0/contenders/0").toString())
                .contains("hanging", "\"holds\":true");
            assertThat(locks.at("/locks/0/contenders/1").toString())
                .contains("patient", "\"holds\":false");
          });
      awaitPage(
          "holder",
          began,
          "fences",
          "#holders li",
          "billing",
          "hanging",
          "lease 32767, hex 0000000000007fff");
      assertThat(top("locks"))
          .containsPattern("holds .* 32767 +0000000000007fff +127.0.0.1:\\d+ +hanging")
          .containsPattern("holds +worker-a .* palisade-java")
          .doesNotContain("events");
    }
  }

  @Test
  void aKeyThatBlocksALock() throws Exception {
    try (EtcdUser waiter = user("exporter")) {
      long began = System.nanoTime();
      waiter.put("export/config", "x", 0);
      var lock = waiter.lock("export", 0x3000);

      await()
          .atMost(PATIENCE)
          .untilAsserted(
              () ->
                  assertThat(top("locks"))
                      .containsPattern(
                          "export \\(etcd\\), 1 waiting behind the key export/config.*\\n.*\\nwaits "));
      awaitPage("blocked", began, "fences", "#holders", "All wait behind the key export/config");
      assertThat(lock).isNotDone();

      client.delete("export/config");
      lock.get();
      await()
          .atMost(PATIENCE)
          .untilAsserted(
              () ->
                  assertThat(top("locks"))
                      .containsPattern("export \\(etcd\\), 0 waiting\\n.*\\nholds "));
    }
  }

  @Test
  void theElectionsOfNodeAreFound() {
    try (EtcdUser user = user("node")) {
      user.put("election/chief/4711", "a", user.lease(4711));
      user.put("registry/web/4711", "a", 4711);

      await()
          .atMost(PATIENCE)
          .untilAsserted(
              () ->
                  assertThat(top("locks"))
                      .contains("election/chief (etcd)")
                      .doesNotContain("registry/web"));
    }
  }

  @Test
  void aRefusalNamesItsLockAndFollowsTheHoldersOnAPhone() throws Exception {
    assumeTrue(browser != null, "no Chromium on the path");
    client.fences().protectByLockRevision("sums/", "summer");
    assertThatThrownBy(() -> client.put("sums/1", "x")).hasMessageContaining("summer");

    awaitPage("no-proof", System.nanoTime(), "fences", "#refusals", "need the lock summer");
    browser.await("#protections", "lock key summer");
    browser.show(390, 800, "light");
    String top = "document.getElementById('%s').getBoundingClientRect().top";
    assertThat(browser.evaluate(top.formatted("holders")).getAsDouble())
        .isLessThan(browser.evaluate(top.formatted("refusals")).getAsDouble());
  }

  @Test
  void theLocksOfPythonAndPatroniAreFoundAndThoseThatProtectAPrefix() {
    try (EtcdUser user = user("other")) {
      long lease = user.lease(-5);
      List.of("/locks/report", "/service/db/leader", "mutex", "/service/db/members/a")
          .forEach(key -> user.put(key, "pg-1", lease));
      client.fences().protectByLock("guarded/", "mutex");

      assertThat(top("locks"))
          .contains("/locks/report (etcd)", "/service/db/leader (etcd)", "mutex (etcd)", "pg-1")
          .doesNotContain("members");
    }
  }

  @Test
  void aProtectedPrefixNamesTheLastClientThatItRefused() throws Exception {
    WriteOptions stale = WriteOptions.fencedBy(client.fences().grant("ledger", "first"));
    client.fences().grant("ledger", "second");
    client.fences().protect("ledger/", "ledger");
    client.fences().protectByLock("report/", "reporter");
    try (EtcdUser script = user("script");
        EtcdUser zombie = user("zombie")) {
      long began = System.nanoTime();
      assertThatThrownBy(() -> script.put("ledger/1", "x", 0)).hasMessageContaining("ledger");
      assertThat(zombie.putAsHolder("reporter/1f", "report/today")).isFalse();

      assertThat(top("locks"))
          .containsPattern("127.0.0.1:.* ledger/1 +no token")
          .containsPattern("report/today +compare failed");
      awaitPage("refused", began, "fences", "#protections", "script", "zombie");
      assertThatThrownBy(() -> client.put("ledger/2", "x", stale))
          .isInstanceOf(FencedException.class);
      await()
          .atMost(PATIENCE)
          .untilAsserted(
              () -> assertThat(top("locks")).containsPattern("ledger/2 +token not live"));
    }
  }

  @Test
  void rowsCountAlthoughTheAnswerLacksThem() {
    try (EtcdUser user = user("filter")) {
      user.fill("filtered/", 9, 1, 0);
      assertThat(
              user.kv()
                  .range(EtcdUser.below("filtered").setMinModRevision(1L << 60).build())
                  .getKvsList())
          .isEmpty();

      assertThat(top("load")).containsPattern("range filtered/\\* +900 ");
    }
  }

  @Test
  void whatClientsChooseStaysText() throws Exception {
    try (EtcdUser user = user("<img src=x>")) {
      long began = System.nanoTime();
      user.put("<img src=y>/leader", "\u001b[2Jgone", user.lease(0x4000));

      assertThat(top("locks")).contains("\\x1b[2Jgone").doesNotContain("\u001b");
      awaitPage("text", began, "fences", "#holders", "<img src=x>", "<img src=y>/leader");
    }
  }

  @Test
  void theFirstScreenIsJsonToo() {
    JsonNode all = JsonMapper.shared().readTree(top("-ojson"));

    assertThat(all.at("/nodes/0/node").asInt()).isOne();
    assertThat(all.at("/nodes/0/put_per_second").isNumber()).isTrue();
    assertThat(all.at("/load/callers").isArray()).isTrue();
  }

  @Test
  void thePagesReportNoErrors() {
    assumeTrue(browser != null, "no Chromium on the path");
    assertThat(browser.errors()).isEmpty();
  }

  /** Each calls another node. */
  private EtcdUser user(String name) {
    return new EtcdUser(etcdEndpoints.get(users++ % etcdEndpoints.size()), name);
  }

  /** The command knows only one node, and must find the others. */
  private String top(String... more) {
    String[] args =
        Stream.concat(
                Stream.of("top", "--times=1", "--interval=100ms", "--timeout=60s"), Stream.of(more))
            .toArray(String[]::new);
    return Stage.run(Map.of("PALISADE_ENDPOINTS", endpoints.getFirst()), args);
  }

  private void awaitTop(String view, Consumer<JsonNode> check) {
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptions()
        .untilAsserted(() -> check.accept(JsonMapper.shared().readTree(top(view, "-ojson"))));
  }

  /** One click from the first page. */
  private void awaitPage(String culprit, long beganNanos, String page, String part, String... texts)
      throws Exception {
    System.out.printf(
        "%s: the command after %.1f s%n", culprit, (System.nanoTime() - beganNanos) / 1e9);
    if (browser == null) {
      return;
    }
    browser.evaluate("location.hash = 'overview'");
    browser.await("main", "Revision");
    browser.evaluate("document.querySelector('nav a[href=\"#%s\"]').click()".formatted(page));
    Stream.of(texts).forEach(text -> browser.await(part, text));
    System.out.printf(
        "%s: the console after %.1f s%n", culprit, (System.nanoTime() - beganNanos) / 1e9);
    String folder = System.getProperty("palisade.screenshots");
    for (int width : List.of(390, 1440)) {
      browser.show(width, 1000, "light");
      assertThat(browser.evaluate("document.documentElement.scrollWidth").getAsInt())
          .isLessThanOrEqualTo(width);
      if (folder != null) {
        Files.write(Path.of(folder, culprit + "-" + width + ".png"), browser.screenshot());
      }
    }
    assertThat(browser.seriousFindings()).isEmpty();
    assertThat(browser.errors()).isEmpty();
  }

  private static void changeConfigMap(ControlPlane api, int round) {
    String maps = "/api/v1/namespaces/kube-public/configmaps";
    String map =
        "{\"metadata\": {\"name\": \"m%d\"}, \"data\": {\"k\": \"%d\"}}"
            .formatted(round % 20, round);
    try {
      if (api.send("PUT", maps + "/m" + round % 20, map).statusCode() == 404) {
        api.send("POST", maps, map);
      }
    } catch (IOException | InterruptedException stopped) {
      // The API server ends before this loop.
    }
  }

  private <T extends AutoCloseable> T keep(T resource) {
    opened.push(resource);
    return resource;
  }
}
