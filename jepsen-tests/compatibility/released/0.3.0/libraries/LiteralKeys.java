import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.FenceToken;
import dev.palisade.compatibility.libraries.Node;
import dev.palisade.guards.objects.FakeBucket;
import dev.palisade.guards.objects.HttpObjectStore;
import dev.palisade.guards.objects.ObjectGuard;
import java.io.IOException;

/** States that its object keys are names. */
public class LiteralKeys {
  public static void anUntidyPathIsRefused() throws Exception {
    System.setProperty("palisade.objects.keys", "literal");
    try (FakeBucket bucket = new FakeBucket()) {
      ObjectGuard guard = guardOf(bucket);
      put(guard, "a%20b", 9);
      assertThat(bucket.text("a%20b")).startsWith("9 ");
      assertThatThrownBy(() -> put(guard, "a//b", 9)).isInstanceOf(IllegalArgumentException.class);
    } finally {
      System.clearProperty("palisade.objects.keys");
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
