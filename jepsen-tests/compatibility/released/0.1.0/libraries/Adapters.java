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
  public static void aJobKeepsOthersOutUntilItEnds(Node node) throws Exception {
    try (PalisadeClient client = node.client()) {
      LockConfiguration job =
          new LockConfiguration(Instant.now(), "report", Node.PATIENCE, Duration.ZERO);
      PalisadeLockProvider provider = new PalisadeLockProvider(client);
      SimpleLock lock = provider.lock(job).orElseThrow();
      FenceToken token = provider.currentToken().orElseThrow();
      assertThat(token.fence()).isEqualTo("shedlock/report");
      assertThat(new PalisadeLockProvider(client).lock(job)).isEmpty();
      lock.unlock();
      Node.eventually().until(() -> !client.fences().check(token).live());
    }
  }

  public static void aLockOfTheRegistryHasAToken(Node node) throws Exception {
    try (PalisadeClient client = node.client()) {
      PalisadeLock lock =
          new PalisadeLockRegistry(client, "spring/", AcquireOptions.ttl(Node.PATIENCE))
              .obtain("report");
      lock.lock();
      FenceToken token = lock.getToken();
      assertThat(client.fences().check(token).live()).isTrue();
      assertThat(token.fence()).isEqualTo("spring/report");
      lock.unlock();
      Node.eventually().until(() -> !client.fences().check(token).live());
    }
  }
}
