package dev.palisade.guards.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.PalisadeClient;
import dev.palisade.guards.shedlock.PalisadeLockProvider;
import dev.palisade.test.Palisade;
import dev.palisade.test.TestCluster;
import java.time.Duration;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The tests that ShedLock runs against its own providers. */
@Palisade(nodes = 1)
@Timeout(300)
@Tag("slow")
class ShedLockKitIT extends AbstractExtensibleLockProviderIntegrationTest {
  private final TestCluster cluster;
  private final PalisadeClient client;

  ShedLockKitIT(TestCluster cluster) {
    this.cluster = cluster;
    client = PalisadeClient.builder().endpoints(cluster.endpoints()).build();
  }

  /** The kit's times of two seconds leave no room for the first connection. */
  @BeforeEach
  void connect() {
    client.leases().grant(Duration.ofMinutes(1)).close();
  }

  @AfterEach
  void disconnect() {
    client.close();
    cluster.endLeases(); // The kit leaves jobs locked, and uses their names again.
  }

  @Override
  protected ExtensibleLockProvider getLockProvider() {
    return new PalisadeLockProvider(client);
  }

  private boolean isLocked(String job) {
    return !client.locks().queue("shedlock/" + job).places().isEmpty();
  }

  @Override
  protected void assertLocked(String job) {
    assertThat(isLocked(job)).as("locked").isTrue();
  }

  /** The end of a time is a write to the store. The bound is below the kit's longer times. */
  @Override
  protected void assertUnlocked(String job) {
    await("unlocked").atMost(Duration.ofSeconds(5)).until(() -> !isLocked(job));
  }

  /** The kit lets a provider say how long that write may take. */
  @Test
  @Override
  public void shouldLockAtLeastFor() throws InterruptedException {
    doTestShouldLockAtLeastFor(2_000);
  }
}
