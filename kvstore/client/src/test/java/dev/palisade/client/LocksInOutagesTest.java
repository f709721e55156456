package dev.palisade.client;

import static dev.palisade.proto.kv.Operation.RequestCase.GRANT_LEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Locks while the store answers nothing for a shorter or a longer time than a call may take. */
@Timeout(60)
final class LocksInOutagesTest {
  private static final AcquireOptions PATIENT = AcquireOptions.ttl(Duration.ofSeconds(30));

  private final FakeLocks store = new FakeLocks(new FakeStore());
  private final FakeNode node = new FakeNode(store::apply);

  @AfterEach
  void end() {
    node.close();
  }

  private PalisadeClient clientWithTimeout(Duration timeout) {
    return PalisadeClient.builder().endpoints(node.endpoint()).timeout(timeout).build();
  }

  private void answerNothing() {
    node.follow(operation -> null);
  }

  private void answerAgain() {
    node.follow(store::apply);
    node.breakStreams();
  }

  /** When this returns, the timeout of every earlier call has passed, too. */
  private static void waitForTheTimeout(PalisadeClient client) {
    assertThatThrownBy(() -> client.get("any")).isInstanceOf(TimedOutException.class);
  }

  @Test
  @Tag("long")
  void aShortWaitForALockEndsSoonAlthoughOtherCallsMayTakeLong() {
    try (PalisadeClient client = clientWithTimeout(Duration.ofSeconds(40))) {
      answerNothing();
      AcquireOptions brief = PATIENT.wait(Duration.ofMillis(100));
      long start = System.nanoTime();
      assertThatThrownBy(() -> client.locks().acquire("job", brief))
          .isInstanceOf(TimedOutException.class);
      assertThat(System.nanoTime() - start).isLessThan(Duration.ofSeconds(20).toNanos());
    }
  }

  @Test
  void anAttemptToLockOutlivesAnOutageThatIsLongerThanACallMayTake() throws Exception {
    try (PalisadeClient client = clientWithTimeout(Duration.ofMillis(500))) {
      answerNothing();
      CompletableFuture<LockHandle> attempt = client.locks().acquireAsync("job", PATIENT);
      waitForTheTimeout(client);
      assertThat(attempt).isNotDone();
      answerAgain();
      assertThat(attempt.get(30, TimeUnit.SECONDS).isHeld()).isTrue();
    }
  }

  @Test
  void aWaiterOutlivesAnOutageThatIsLongerThanItsTimeToLive() throws Exception {
    try (PalisadeClient client = clientWithTimeout(Duration.ofMillis(300))) {
      client.locks().acquire("job", PATIENT);
      FencedLock lock = client.locks().get("job", AcquireOptions.ttl(Duration.ofMillis(600)));
      CompletableFuture<FenceToken> token =
          CompletableFuture.supplyAsync(lock::lockAndGetToken, task -> new Thread(task).start());
      await("it waits").atMost(Duration.ofSeconds(30)).until(() -> store.places() >= 2);
      answerNothing();
      int grants = node.received(GRANT_LEASE).size();
      await("it asks for a new lease")
          .atMost(Duration.ofSeconds(30))
          .until(() -> node.received(GRANT_LEASE).size() > grants);
      waitForTheTimeout(client);
      assertThat(token).isNotDone();
      store.endAll();
      answerAgain();
      assertThat(token.get(30, TimeUnit.SECONDS).fence()).isEqualTo("job");
    }
  }

  @Test
  void theLimitOfAWaitAlsoEndsAWaiterThatHasLostItsPlace() {
    try (PalisadeClient client = clientWithTimeout(Duration.ofSeconds(40))) {
      client.locks().acquire("job", PATIENT);
      node.follow(
          operation -> {
            var answer = store.apply(operation);
            if (operation.hasAcquire()) {
              store.end(operation.getAcquire().getLease());
            }
            return answer;
          });
      assertThatThrownBy(() -> client.locks().acquire("job", PATIENT.wait(Duration.ofMillis(400))))
          .isInstanceOfAny(LeaseLostException.class, FencedException.class);
      assertThat(store.places()).isOne();
    }
  }

  @Test
  void closingTheClientEndsAWaitWithoutALimitInAnOutage() {
    answerNothing();
    CompletableFuture<LockHandle> attempt;
    try (PalisadeClient client = clientWithTimeout(Duration.ofMillis(100))) {
      attempt = client.locks().acquireAsync("job", AcquireOptions.ttl(Duration.ofMillis(100)));
      waitForTheTimeout(client);
      waitForTheTimeout(client);
      assertThat(attempt).isNotDone();
    }
    assertThatThrownBy(() -> attempt.get(30, TimeUnit.SECONDS))
        .hasCauseInstanceOf(ClientClosedException.class);
  }

  @Test
  void aReleaseIsRepeatedThroughAnOutageThatIsLongerThanACallMayTake() {
    try (PalisadeClient client = clientWithTimeout(Duration.ofMillis(500))) {
      LockHandle held = client.locks().acquire("job", PATIENT);
      answerNothing();
      held.close();
      waitForTheTimeout(client);
      assertThat(store.places()).isEqualTo(1);
      answerAgain();
      await("it is released").atMost(Duration.ofSeconds(30)).until(() -> store.places() == 0);
    }
  }
}
