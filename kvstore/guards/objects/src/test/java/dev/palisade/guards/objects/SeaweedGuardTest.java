package dev.palisade.guards.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.FenceToken;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Against a real S3 server, with signed requests. */
@Tag("slow")
@Timeout(180)
@EnabledIf(
    value = "dev.palisade.guards.objects.SeaweedServer#isInstalled",
    disabledReason = "no weed on the PATH: install SeaweedFS")
final class SeaweedGuardTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Pattern LISTED = Pattern.compile("<Key>keys/(.*?)</Key>");

  private static @Nullable SeaweedServer started;

  private final SeaweedServer server = Objects.requireNonNull(started);
  private final ObjectStore store =
      new HttpObjectStore(server.url("/bucket/"), TIMEOUT, SeaweedServer::sign);
  private final ObjectGuard guard = new ObjectGuard(store);

  @BeforeAll
  static void startServer(@TempDir Path folder) throws IOException {
    started = SeaweedServer.start(folder);
  }

  @AfterAll
  static void stopServer() {
    if (started != null) {
      started.close();
    }
  }

  private void put(String key, long token) throws IOException {
    guard.put(key, nonce -> (token + " " + nonce).getBytes(UTF_8), new FenceToken("report", token));
  }

  @Test
  void theStorePassesAndRefusesAStaleHolder() throws Exception {
    guard.verifyStore();
    guard.verifyStore();
    put("report", 7);
    String versionThatTheZombieSaw = store.head("report").orElseThrow().version();
    put("report", 9);
    assertThatThrownBy(() -> put("report", 7)).isInstanceOf(StaleObjectException.class);
    assertThat(store.put("report", new byte[1], 7, Optional.of(versionThatTheZombieSaw)))
        .isEqualTo(ObjectStore.Answer.LOST);
    assertThat(server.send("GET", "/bucket/report").body()).startsWith("9 ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"If-Match", "If-None-Match"})
  void nothingIsWrittenIfAConditionDoesNotReachTheStore(String dropped) throws IOException {
    ObjectGuard behindAProxy =
        new ObjectGuard(
            new HttpObjectStore(
                server.url("/bucket/"),
                TIMEOUT,
                request ->
                    SeaweedServer.sign(
                        HttpRequest.newBuilder(request, (name, value) -> !name.equals(dropped))
                            .build())));
    FenceToken token = new FenceToken("report", 7);
    assertThatThrownBy(() -> behindAProxy.put(dropped, nonce -> nonce.getBytes(UTF_8), token))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll(dropped, "ignores it");
    assertThat(store.head(dropped)).isEmpty();
  }

  @Test
  void eachKeyIsListedAsItIsAndHasItsOwnToken() throws Exception {
    List<String> keys =
        List.of(
            "order",
            "order#1",
            "order#2",
            "order?1",
            "a b",
            "a+b",
            "a%20b",
            "a%2Fb",
            "a/b",
            "A/b",
            "100%",
            "%2E%2E/x",
            "...",
            "job:7",
            "a=b;c,d@e",
            "*~",
            "é",
            "e\u0301",
            "😀",
            "end ");
    // The tokens fall, so a key that met an earlier one would be refused.
    for (int i = 0; i < keys.size(); i++) {
      put("keys/" + keys.get(i), 100 - i);
    }
    for (int i = 0; i < keys.size(); i++) {
      assertThat(store.head("keys/" + keys.get(i)).orElseThrow().token()).isEqualTo(100 - i);
    }
    String listing = server.send("GET", "/bucket").body();
    assertThat(LISTED.matcher(listing).results().map(key -> key.group(1)))
        .containsExactlyInAnyOrderElementsOf(keys);
  }

  @Test
  void noKeyLeavesItsBucket() throws Exception {
    assertThat(server.send("PUT", "/other").statusCode()).isEqualTo(200);
    for (String key : List.of("../other/x", "..\\other\\x", "/other/x")) {
      assertThatThrownBy(() -> put(key, 1)).isInstanceOf(IllegalArgumentException.class);
    }
    put("%2E%2E/other/x", 1);
    put("..%2Fother%2Fx", 1);
    assertThat(server.send("GET", "/other").body()).contains("other").doesNotContain("<Key>");
  }

  /** SeaweedFS turns an object into a folder when a key is written below it. */
  @Test
  void aStaleHolderCannotWriteAnObjectThatBecameAFolder() throws IOException {
    put("parent", 9);
    put("parent/child", 9);
    assertThatThrownBy(() -> put("parent", 7)).isInstanceOf(IOException.class);
  }

  @Test
  void theHighestTokenRemainsWhenHoldersWriteAtOnce() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(4);
    try {
      for (int round = 0; round < 5; round++) {
        String key = "race/" + round;
        List<Callable<Boolean>> holders = new ArrayList<>();
        for (long token : new long[] {4, 3, 2, 1}) {
          holders.add(() -> isAdmitted(key, token));
        }
        List<Future<Boolean>> outcomes = threads.invokeAll(holders);
        for (Future<Boolean> outcome : outcomes) {
          outcome.get();
        }
        assertThat(server.send("GET", "/bucket/" + key).body()).startsWith("4 ");
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private boolean isAdmitted(String key, long token) throws IOException {
    try {
      put(key, token);
      return true;
    } catch (StaleObjectException refusal) {
      return false;
    }
  }

  @Test
  void aCallerWhomTheStoreRejectsHearsWhatItNeeds() {
    ObjectStore unsigned = new HttpObjectStore(server.url("/bucket/"), TIMEOUT, request -> request);
    assertThatThrownBy(new ObjectGuard(unsigned)::verifyStore)
        .isInstanceOf(IOException.class)
        .hasMessageContaining("s3:ListBucket");
  }
}
