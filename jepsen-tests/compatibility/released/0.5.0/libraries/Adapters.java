import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FenceToken;
import dev.palisade.client.PalisadeClient;
import dev.palisade.compatibility.libraries.Node;
import dev.palisade.guards.shedlock.PalisadeLockProvider;
import dev.palisade.guards.spring.PalisadeLock;
import dev.palisade.guards.spring.PalisadeLockRegistry;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/** Takes locks through ShedLock and Spring Integration. */
public class Adapters {
  public static void anExtensionKeepsTheToken(Node node) throws Exception {
    try (PalisadeClient client = node.client()) {
      LockConfiguration job =
          new LockConfiguration(Instant.now(), "extended", Node.PATIENCE, Duration.ZERO);
      PalisadeLockProvider provider = new PalisadeLockProvider(client);
      SimpleLock lock = provider.lock(job).orElseThrow();
      FenceToken token = provider.currentToken().orElseThrow();
      lock = lock.extend(Node.PATIENCE, Duration.ofMinutes(1)).orElseThrow();
      assertThat(client.fences().check(token).live()).isTrue();
      lock.unlock();
      Node.eventually().until(() -> !client.fences().check(token).live());
      assertThat(new PalisadeLockProvider(client).lock(job)).isEmpty();
    }
  }

  public static void aLongKeyEndsInAHash(Node node) throws Exception {
    try (PalisadeClient client = node.client()) {
      PalisadeLock lock =
          new PalisadeLockRegistry(client, "spring/", AcquireOptions.ttl(Node.PATIENCE))
              .obtain("k".repeat(300));
      lock.lock();
      FenceToken token = lock.getToken();
      assertThat(client.fences().check(token).live()).isTrue();
      assertThat(token.fence()).matches("spring/k{184}#[0-9a-f]{64}");
      lock.unlock();
      Node.eventually().until(() -> !client.fences().check(token).live());
    }
  }
}
