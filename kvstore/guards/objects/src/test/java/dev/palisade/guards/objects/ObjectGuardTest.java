package dev.palisade.guards.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.FenceToken;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ObjectGuardTest {
  private static final FenceToken OLD = new FenceToken("report", 7);
  private static final FenceToken NEW = new FenceToken("report", 9);

  private final FakeBucket bucket;
  private final ObjectStore store;
  private final ObjectGuard guard;

  ObjectGuardTest() throws IOException {
    bucket = new FakeBucket();
    store = new HttpObjectStore(bucket.address(), Duration.ofSeconds(30), request -> request);
    guard = new ObjectGuard(store);
  }

  @AfterEach
  void end() {
    bucket.close();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static void put(ObjectGuard guard, String text, FenceToken token) throws IOException {
    guard.put("today.csv", nonce -> bytes(text + "\n# " + nonce), token);
  }

  private void put(String text, FenceToken token) throws IOException {
    put(guard, text, token);
  }

  /** What was put, without the nonce. */
  private String stored() {
    return bucket.text("today.csv").replaceFirst("\n# .*", "");
  }

  private interface Writes {
    void run() throws IOException;
  }

  /**
   * The guard of a holder that looks at the object, sleeps during these writes, and then writes.
   */
  private ObjectGuard sleepyGuard(Writes meanwhile) {
    return new ObjectGuard(
        new ObjectStore() {
          private boolean slept;

          @Override
          public Optional<Stored> head(String key) throws IOException {
            return store.head(key);
          }

          @Override
          public Answer put(String key, byte[] content, long token, Optional<String> expected)
              throws IOException {
            if (!slept && key.equals("today.csv")) {
              slept = true;
              meanwhile.run();
            }
            return store.put(key, content, token, expected);
          }
        });
  }

  @Test
  void aHolderThatWakesUpAfterTheNextOneHasWrittenIsRefused() throws IOException {
    put("a", OLD);
    put("b", NEW);
    assertThatThrownBy(() -> put("zombie", OLD))
        .isInstanceOfSatisfying(
            StaleObjectException.class,
            refusal -> {
              assertThat(refusal.presented()).isEqualTo(OLD);
              assertThat(refusal.currentToken()).isEqualTo(9);
              assertThat(refusal.mayHaveBeenWritten()).isFalse();
            });
    assertThat(stored()).isEqualTo("b");
  }

  /** The zombie looks, sleeps, and writes: only the condition of the write itself stops it. */
  @Test
  void aHolderThatSleptBetweenItsLookAndItsWriteIsRefused() throws IOException {
    put("a", OLD);
    ObjectGuard sleepy = sleepyGuard(() -> put("b", NEW));
    assertThatThrownBy(() -> put(sleepy, "zombie", OLD)).isInstanceOf(StaleObjectException.class);
    assertThat(stored()).isEqualTo("b");
  }

  /** Without the nonce, the object would have the ETag again that the zombie has seen. */
  @Test
  void aHolderThatSleptWhileTheNextOneWroteTheSameContentAgainIsRefused() throws IOException {
    put("a", OLD);
    ObjectGuard sleepy =
        sleepyGuard(
            () -> {
              put("b", NEW);
              put("a", NEW);
            });
    assertThatThrownBy(() -> put(sleepy, "zombie", OLD)).isInstanceOf(StaleObjectException.class);
    assertThat(stored()).isEqualTo("a");
  }

  @Test
  void contentWithoutItsNonceIsNotWritten() throws IOException {
    assertThatThrownBy(() -> guard.put("today.csv", nonce -> bytes("a"), OLD))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("does not contain its nonce");
    assertThat(store.head("today.csv")).isEmpty();
  }

  @Test
  void aBucketThatGivesEachWriteANewEtagKeepsTheBytesAsTheyAre() throws IOException {
    bucket.giveEachWriteANewEtag();
    guard.put("today.csv", bytes("a"), OLD);
    ObjectGuard sleepy = sleepyGuard(() -> guard.put("today.csv", bytes("a"), NEW));
    assertThatThrownBy(() -> sleepy.put("today.csv", bytes("zombie"), OLD))
        .isInstanceOf(StaleObjectException.class);
    assertThat(bucket.text("today.csv")).isEqualTo("a");
  }

  @Test
  void bytesWithoutANonceAreNotWrittenWhereTheEtagDependsOnTheContentAlone() throws IOException {
    assertThatThrownBy(() -> guard.put("today.csv", bytes("a"), OLD))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("derives the ETag from the content alone");
    assertThat(store.head("today.csv")).isEmpty();
  }

  @Test
  void aConflictIsNoLossAndTriedAgain() throws IOException {
    guard.verifyStore();
    bucket.next(FakeBucket.Fault.CONFLICT);
    bucket.next(FakeBucket.Fault.CONFLICT);
    put("a", OLD);
    assertThat(stored()).isEqualTo("a");
  }

  @Test
  void aWriteThatSucceededWithoutAnAnswerIsNotTakenForSomebodyElses() throws IOException {
    put("before", OLD);
    bucket.next(FakeBucket.Fault.WRITTEN_AND_FAILED);
    put("a", OLD);
    assertThat(stored()).isEqualTo("a");
  }

  @Test
  void anObjectThatWasDeletedMeanwhileIsLost() throws IOException {
    put("a", OLD);
    bucket.next(FakeBucket.Fault.DELETED);
    assertThatThrownBy(() -> put("b", OLD))
        .isInstanceOf(StaleObjectException.class)
        .hasMessageContaining("was deleted");
  }

  @Test
  void aRefusalAfterAnAttemptWithoutAnAnswerSaysThatItMayHaveBeenStored() throws IOException {
    ObjectGuard sleepy =
        sleepyGuard(
            () -> {
              put("b", NEW);
              bucket.next(FakeBucket.Fault.CONFLICT);
            });
    assertThatThrownBy(() -> put(sleepy, "a", OLD))
        .hasMessageContaining("may have been stored")
        .isInstanceOfSatisfying(
            StaleObjectException.class,
            refusal -> assertThat(refusal.mayHaveBeenWritten()).isTrue());
  }

  @Test
  void aStoreThatLosesTokensIsRefusedAlsoIfItKeptThemAtTheStart() throws IOException {
    guard.verifyStore();
    put("b", NEW);
    bucket.dropTokens();
    assertThatThrownBy(() -> put("zombie", OLD)).hasMessageContaining("loses tokens");
    assertThat(stored()).isEqualTo("b");
    assertThatThrownBy(guard::verifyStore)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(HttpObjectStore.TOKEN_HEADER);
  }

  @Test
  void aCallerWhoMayNotWriteTheProbeWritesNothingUntilItsUrlNamesItsFolder() throws IOException {
    bucket.allowOnly("reports/");
    assertThatThrownBy(() -> guard.put("reports/a", ObjectGuardTest::bytes, OLD))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("403", ".palisade-probe", "end the bucket's URL with a folder");
    assertThat(store.head("reports/a")).isEmpty();
    URI folder = bucket.address().resolve("reports/");
    new ObjectGuard(new HttpObjectStore(folder, Duration.ofSeconds(30), request -> request))
        .put("a", ObjectGuardTest::bytes, OLD);
    assertThat(store.head("reports/a").orElseThrow().token()).isEqualTo(7);
  }

  @Test
  void noPutWritesToAStoreThatIgnoresConditions() throws IOException {
    bucket.giveEachWriteANewEtag();
    bucket.ignoreConditions();
    assertThatThrownBy(() -> put("a", OLD)).hasMessageContaining("ignores it");
    assertThatThrownBy(() -> guard.put("today.csv", bytes("a"), OLD))
        .hasMessageContaining("ignores it");
    assertThat(store.head("today.csv")).isEmpty();
  }

  @Test
  void noPutWritesToAStoreThatLosesTokens() throws IOException {
    bucket.dropTokens();
    assertThatThrownBy(() -> put("a", OLD)).hasMessageContaining("loses tokens");
    assertThat(store.head("today.csv")).isEmpty();
  }

  @Test
  void onlyTheFirstPutTestsTheStore() throws IOException {
    put("a", OLD);
    bucket.allowOnly("today");
    put("b", NEW);
    assertThat(stored()).isEqualTo("b");
  }

  @Test
  @Tag("long")
  void guardsThatStartAtTheSameTimeAllWrite() throws Exception {
    bucket.giveEachWriteANewEtag();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Callable<Long>> writers = new ArrayList<>();
      for (int i = 0; i < 16; i++) {
        String key = "part-" + i;
        writers.add(
            () -> {
              new ObjectGuard(store).put(key, ObjectGuardTest::bytes, OLD);
              return store.head(key).orElseThrow().token();
            });
      }
      for (Future<Long> stored : threads.invokeAll(writers)) {
        assertThat(stored.get()).isEqualTo(7);
      }
    } finally {
      threads.shutdownNow();
    }
  }

  /** Version 0.1.0 wrote its probe with token 0. */
  @Test
  void objectsWithoutATokenAreReplacedInAStoreThatKeepsTokens() throws IOException {
    store.put(".palisade-probe", bytes("conditions are kept"), 0, Optional.empty());
    store.put("today.csv", bytes("unguarded"), 0, Optional.empty());
    guard.verifyStore();
    put("a", OLD);
    assertThat(stored()).isEqualTo("a");
  }

  @Test
  void aKeyIsTheNameOfItsObject() throws IOException {
    for (String key : List.of("order#1", "why?", "100%25", "a b+c", "job:7", "%2E%2E/é*~")) {
      guard.put(key, nonce -> bytes(key + nonce), OLD);
      assertThat(bucket.text(key)).startsWith(key);
    }
    assertThat(KeyPaths.encode("a b+c/é*~=%7E")).isEqualTo("a%20b%2Bc/%C3%A9%2A~%3D%257E");
  }

  @Test
  void aKeyThatAStoreCouldTakeForAnotherIsRefused() {
    for (String key :
        List.of("", "/a", "a/", ".", "a/../b", "../b", "a\\b", "a\uD800", ".palisade-probe")) {
      assertThatThrownBy(() -> guard.put(key, ObjectGuardTest::bytes, OLD))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageStartingWith("invalid object key '" + key + "'");
    }
  }

  @Test
  void aBucketWhoseUrlWouldSwallowTheKeysIsRefused() {
    for (String end : List.of("?a=/", "#/")) {
      URI url = URI.create(bucket.address() + end);
      assertThatThrownBy(() -> new HttpObjectStore(url, Duration.ofSeconds(1), request -> request))
          .hasMessageContaining("no query and no fragment");
    }
  }

  @Test
  void aStoreThatAcceptsTheHeaderAndIgnoresItIsRefused() throws IOException {
    guard.verifyStore();
    guard.verifyStore();
    bucket.ignoreConditions();
    assertThatThrownBy(guard::verifyStore)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("ignores it");
    assertThatThrownBy(() -> put("a", OLD)).hasMessageContaining("ignores it");
  }
}
