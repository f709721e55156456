package dev.palisade.client;

import static dev.palisade.proto.kv.Operation.RequestCase.ACQUIRE;
import static dev.palisade.proto.kv.Operation.RequestCase.GRANT_LEASE;
import static dev.palisade.proto.kv.Operation.RequestCase.REVOKE_LEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Attempts that ask for the lease and the lock at once, and get no answer. */
@Timeout(120)
final class SpareLeasesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final AcquireOptions FOR_LONG = AcquireOptions.ttl(Duration.ofHours(1));

  private final FakeLocks store = new FakeLocks(new FakeStore());
  private final FakeNode node = new FakeNode(store::apply);

  /** Without sessions, a broken stream makes an outcome unknown at once. */
  private final PalisadeClient client =
      PalisadeClient.builder()
          .endpoints(node.endpoint())
          .timeout(PATIENCE)
          .exactlyOnce(false)
          .build();

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private void getSpare() {
    client.locks().acquire("job", FOR_LONG).close();
    node.forgetBatches();
  }

  private CompletableFuture<LockHandle> attemptWhoseAnswerIsLost() {
    getSpare();
    node.follow(
        operation -> {
          Result answer = store.apply(operation);
          return operation.hasAcquire() ? null : answer;
        });
    CompletableFuture<LockHandle> attempt = client.locks().acquireAsync("job", FOR_LONG);
    await().atMost(PATIENCE).until(() -> store.places() == 1);
    assertThat(node.received(GRANT_LEASE)).isEmpty();
    return attempt;
  }

  @Test
  void anAttemptThatIsCancelledEndsItsLeaseWithoutHavingSeenIt() {
    attemptWhoseAnswerIsLost().cancel(false);

    await().atMost(PATIENCE).until(() -> store.leases() == 0);
  }

  @Test
  void soDoesClosingTheClient() {
    var unused = attemptWhoseAnswerIsLost();

    client.close();

    await().atMost(PATIENCE).until(() -> store.leases() == 0);
  }

  @Test
  void anAttemptWithAnUnknownOutcomeDoesNotWaitBehindItself() {
    CompletableFuture<LockHandle> attempt = attemptWhoseAnswerIsLost();

    node.follow(store::apply);
    node.breakStreams();

    assertThat(attempt).succeedsWithin(PATIENCE).matches(LockHandle::isHeld);
    assertThat(store.leases()).isOne();
  }

  @Test
  void theFirstLeaseDoesNotWaitForTheSession() {
    node.follow(operation -> operation.hasOpenSession() ? null : store.apply(operation));
    try (PalisadeClient first = PalisadeClient.builder().endpoints(node.endpoint()).build()) {
      var unused = first.locks().acquireAsync("job", FOR_LONG);

      await().atMost(PATIENCE).until(() -> store.leases() == 1);
      assertThat(node.batches().get(0).getOperationsList())
          .map(Operation::getRequestCase)
          .containsExactly(GRANT_LEASE, Operation.RequestCase.OPEN_SESSION);
    }
  }

  @Test
  void aLockThatIsTakenCostsOneRequestAndNoSpare() {
    client.locks().acquire("job", FOR_LONG);
    node.forgetBatches();

    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> client.locks().acquire("job", FOR_LONG.wait(Duration.ZERO)))
          .isInstanceOf(FencedException.class);
    }

    assertThat(node.received(ACQUIRE)).hasSize(3);
    assertThat(node.received(GRANT_LEASE)).isEmpty();
    assertThat(node.received(REVOKE_LEASE)).isEmpty();
  }

  @Test
  void aSpareThatTheStoreRefusesIsNotRevokedBecauseItMayNameAnotherLease() {
    getSpare();
    store.end(Long.MAX_VALUE);

    assertThat(client.locks().acquire("job", FOR_LONG.wait(Duration.ZERO)).isHeld()).isTrue();

    assertThat(node.received(GRANT_LEASE)).hasSize(1);
    assertThat(node.received(REVOKE_LEASE)).isEmpty();
  }

  @Test
  void aNodeThatGivesNoSpareIsNotAskedForBothAtOnce() {
    node.follow(
        operation -> {
          Result.Builder answer = store.apply(operation).toBuilder();
          if (answer.hasAcquire()) {
            answer.getAcquireBuilder().clearSpareLease();
          }
          return answer.build();
        });
    getSpare();

    client.locks().acquire("job", FOR_LONG).close();

    assertThat(node.received(ACQUIRE))
        .map(Operation::getAcquire)
        .singleElement()
        .matches(acquire -> acquire.getGrantTtlMillis() == 0);
  }
}
