package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Releases on threads that are told to stop, or that the client itself needs. */
@Timeout(120)
final class CleaningUpTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final AcquireOptions FOR_LONG = AcquireOptions.ttl(Duration.ofHours(1));

  private final FakeLocks store = new FakeLocks(new FakeStore());
  private final FakeNode node = new FakeNode(store::apply);
  private final PalisadeClient client =
      PalisadeClient.builder().endpoints(node.endpoint()).timeout(PATIENCE).build();

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private void assertFreesWhileInterrupted(Runnable release) {
    Thread.currentThread().interrupt();
    release.run();
    assertThat(Thread.interrupted()).as("the flag stays set").isTrue();
    assertThat(store.leases()).isZero();
  }

  @Test
  void anInterruptStopsNoRelease() {
    assertFreesWhileInterrupted(client.locks().acquire("job", FOR_LONG)::close);
    assertFreesWhileInterrupted(client.leases().grant(Duration.ofHours(1))::close);

    FencedLock lock = client.locks().get("job", FOR_LONG);
    lock.lock();
    assertFreesWhileInterrupted(lock::unlock);

    long lease = client.leases().grantUnrenewed(Duration.ofHours(1));
    assertFreesWhileInterrupted(() -> assertThat(client.leases().revoke(lease)).isTrue());

    client.locks().acquire("job", FOR_LONG);
    assertFreesWhileInterrupted(client::close);
  }

  @Test
  void aCallbackThatBlocksStopsNoRelease() {
    CompletableFuture<String> entered = new CompletableFuture<>();
    CompletableFuture<String> mayGoOn = new CompletableFuture<>();
    CallListener blocking =
        request ->
            (answer, failure) -> {
              if (request.hasPut()) {
                entered.complete("");
                mayGoOn.join();
              }
            };
    try (PalisadeClient blocked =
        PalisadeClient.builder()
            .endpoints(node.endpoint())
            .timeout(PATIENCE)
            .onCalls(blocking)
            .build()) {
      LockHandle held = blocked.locks().acquire("job", FOR_LONG);
      var unused = blocked.putAsync(Bytes.of("a"), Bytes.of("1"));
      entered.join();

      held.close();

      int left = store.leases();
      mayGoOn.complete("");
      assertThat(left).isZero();
    }
  }

  @Test
  void aCallbackThatClosesTheClientReleasesItsLocks() {
    CompletableFuture<PalisadeClient> own = new CompletableFuture<>();
    CallListener closing =
        request ->
            (answer, failure) -> {
              if (request.hasPut()) {
                own.join().close();
              }
            };
    own.complete(
        PalisadeClient.builder()
            .endpoints(node.endpoint())
            .timeout(PATIENCE)
            .onCalls(closing)
            .build());
    own.join().locks().acquire("job", FOR_LONG);

    own.join().put("stop", "now");

    assertThat(store.leases()).isZero();
  }

  @Test
  @Tag("long")
  void soDoesAProbe() {
    client.leases().grant(Duration.ofHours(1));
    client
        .leases()
        .grant(Duration.ofSeconds(6))
        .renewWhile(
            () -> {
              client.close();
              return true;
            });

    await().atMost(PATIENCE).until(() -> store.leases() == 0);
  }
}
