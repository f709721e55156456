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
import java.util.List;

/** Writes objects through the guard. */
public class Buckets {
  public static void eachKeyNamesItsOwnObject() throws Exception {
    try (FakeBucket bucket = new FakeBucket()) {
      ObjectGuard guard = guardOf(bucket);
      long token = 100;
      for (String key : List.of("a b", "a%20b", "a+b", "order#1", "order#2", "why?", "job:7")) {
        put(guard, key, --token);
        assertThat(bucket.text(key)).startsWith(token + " ");
      }
      assertThatThrownBy(() -> put(guard, "a%20b", 5)).isInstanceOf(StaleObjectException.class);
    }
  }

  public static void noKeyLeavesItsPrefix() throws Exception {
    try (FakeBucket bucket = new FakeBucket()) {
      ObjectGuard guard = guardOf(bucket);
      for (String key : List.of("../x", "a/../x", "a\\..\\x", "a/./%2E%2E/x", "/x")) {
        assertThatThrownBy(() -> put(guard, key, 9)).isInstanceOf(IllegalArgumentException.class);
      }
    }
  }

  public static void aStoreThatLosesTokensIsRefused() throws Exception {
    try (FakeBucket bucket = new FakeBucket()) {
      ObjectGuard guard = guardOf(bucket);
      put(guard, "a", 9);
      bucket.dropTokens();
      assertThatThrownBy(() -> put(guard, "a", 5)).isInstanceOf(IllegalStateException.class);
      assertThat(bucket.text("a")).startsWith("9 ");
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
