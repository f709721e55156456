import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.FenceToken;
import dev.palisade.compatibility.libraries.Node;
import dev.palisade.guards.objects.FakeBucket;
import dev.palisade.guards.objects.HttpObjectStore;
import dev.palisade.guards.objects.ObjectGuard;
import dev.palisade.guards.objects.StaleObjectException;
import java.io.IOException;

/** Writes objects through the guard. */
public class Buckets {
  public static void aStaleHolderIsRefused() throws Exception {
    try (FakeBucket bucket = new FakeBucket()) {
      ObjectGuard guard = guardOf(bucket);
      guard.verifyStore();
      put(guard, "a/b", 5);
      put(guard, "a/b", 9);
      assertThatThrownBy(() -> put(guard, "a/b", 5)).isInstanceOf(StaleObjectException.class);
      assertThat(bucket.text("a/b")).startsWith("9 ");
    }
  }

  public static void anEncodedKeyMeetsTheTokenOfItsObject() throws Exception {
    try (FakeBucket bucket = new FakeBucket()) {
      ObjectGuard guard = guardOf(bucket);
      put(guard, "q1%20report.txt", 9);
      assertThatThrownBy(() -> put(guard, "q1%20report%2Etxt", 5))
          .isInstanceOf(StaleObjectException.class);
      put(guard, "q1%20report.txt", 10);
      assertThat(bucket.text("q1 report.txt")).startsWith("10 ");
    }
  }

  public static void anUntidyPathMeansTheTidyOne() throws Exception {
    try (FakeBucket bucket = new FakeBucket()) {
      ObjectGuard guard = guardOf(bucket);
      put(guard, "a//b", 9);
      assertThatThrownBy(() -> put(guard, "./a/b", 5)).isInstanceOf(StaleObjectException.class);
      assertThatThrownBy(() -> put(guard, "/bucket/a/b", 5))
          .isInstanceOf(StaleObjectException.class);
      assertThat(bucket.text("a/b")).startsWith("9 ");
    }
  }

  public static void rightsOnAPrefixSufficeToReplaceAnObject() throws Exception {
    try (FakeBucket bucket = new FakeBucket()) {
      ObjectGuard guard = guardOf(bucket);
      bucket.allowOnly("a/");
      bucket.putWithoutToken("a/b", "from before the guard");
      put(guard, "a/b", 9);
      assertThatThrownBy(() -> put(guard, "a/b", 5)).isInstanceOf(StaleObjectException.class);
      assertThat(bucket.text("a/b")).startsWith("9 ");
    }
  }

  private static ObjectGuard guardOf(FakeBucket bucket) {
    return new ObjectGuard(
        new HttpObjectStore(bucket.address(), Node.PATIENCE, request -> request));
  }

  private static void put(ObjectGuard guard, String key, long token) throws IOException {
    guard.put(key, nonce -> (token + " " + nonce).getBytes(UTF_8), new FenceToken("report", token));
  }
}
