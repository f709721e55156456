package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One client has one lock for a name, and a lost lock keeps no thread out. */
@Timeout(120)
final class FencedLockTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration BRIEF = Duration.ofSeconds(2);
  private static final AcquireOptions FOR_LONG = AcquireOptions.ttl(Duration.ofHours(1));

  private final FakeLocks store = new FakeLocks(new FakeStore());
  private final FakeNode node = new FakeNode(store::apply);
  private final PalisadeClient client =
      PalisadeClient.builder().endpoints(node.endpoint()).timeout(PATIENCE).build();
  private final FencedLock lock = client.locks().get("job", FOR_LONG);

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  /** This thread has not asked, so it does not know. */
  private void lockAndLose() {
    lock.lock(BRIEF);
    store.endAll();
    await().atMost(PATIENCE).until(lock::isIdle);
  }

  @Test
  void allObjectsOfANameAreOneLock() {
    lock.lock();
    client.locks().get("job").lock();
    client.locks().get("job", FOR_LONG.shared()).lock();
    assertThat(lock.getHoldCount()).isEqualTo(3);
    assertThat(client.locks().get("job")).isEqualTo(lock).isNotEqualTo(client.locks().get("b"));

    for (int i = 0; i < 3; i++) {
      client.locks().get("job").unlock();
    }

    assertThat(store.leases()).isZero();
    assertThat(lock.isIdle()).isTrue();
  }

  @Test
  void aReaderThatWouldWaitForItselfIsTold() {
    FencedLock reader = client.locks().get("job", FOR_LONG.shared());
    reader.lock();

    assertThatThrownBy(lock::lock).hasMessageContaining("would wait for itself");

    assertThat(reader.getHoldCount()).isOne();
  }

  @Test
  void anotherThreadTakesALockThatWasLostAndItsOwnerStillLearnsOfThat() {
    lockAndLose();

    assertThat(CompletableFuture.supplyAsync(lock::tryLock))
        .succeedsWithin(PATIENCE)
        .isEqualTo(true);

    assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
    assertThat(store.places()).isOne();
  }

  @Test
  void anOwnerThatKnowsOfItsLossLocksAgain() {
    lockAndLose();
    assertThat(lock.isHeldByCurrentThread()).isFalse();

    assertThat(lock.tryLock()).isTrue();

    assertThat(lock.getHoldCount()).isOne();
    lock.unlock();
    assertThat(store.leases()).isZero();
    assertThatThrownBy(lock::unlock).as("the outer hold").isInstanceOf(LeaseLostException.class);
    assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  void anOwnerThatDoesNotKnowIsToldOnce() {
    lockAndLose();

    assertThatThrownBy(lock::lock).isInstanceOf(LeaseLostException.class);

    assertThat(lock.tryLock()).isTrue();
  }
}
