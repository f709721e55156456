package dev.palisade.client;

import static dev.palisade.proto.kv.Operation.RequestCase.RENEW_LEASES;
import static dev.palisade.proto.kv.Operation.RequestCase.REVOKE_LEASE;
import static dev.palisade.proto.kv.Operation.RequestCase.TXN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What follows a commit, by its answer. */
final class CommitAnswersTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final AcquireOptions FOR_LONG = AcquireOptions.ttl(Duration.ofHours(1));

  private final FakeLocks store = new FakeLocks(new FakeStore());
  private final FakeNode node = new FakeNode(store::apply);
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

  private void answerCommits(boolean hasEndedLease) {
    node.follow(
        operation -> operation.hasTxn() ? done(operation, hasEndedLease) : store.apply(operation));
  }

  private static Result done(Operation commit, boolean hasEndedLease) {
    return Result.newBuilder()
        .setId(commit.getId())
        .setTxn(TxnResponse.newBuilder().setSucceeded(true).setLeaseEnded(hasEndedLease))
        .build();
  }

  @Test
  void nothingFollowsAConfirmedCommit() {
    answerCommits(true);

    client.locks().run("job", FOR_LONG, held -> held.commit(client.txn()));
    client.close();

    assertThat(node.received(REVOKE_LEASE)).isEmpty();
  }

  @Test
  void aNodeThatCannotEndTheLeaseGetsARevokeBeforeTheCommitReturns() {
    answerCommits(false);

    client.locks().acquire("job", FOR_LONG).commit(client.txn());

    assertThat(store.leases()).isZero();
  }

  @Test
  void withoutASessionALostAnswerIsAnUnknownOutcomeAndReleases() {
    node.follow(operation -> operation.hasTxn() ? null : store.apply(operation));
    CompletableFuture<TxnResult> commit =
        client.locks().acquire("job", FOR_LONG).commitAsync(client.txn());
    await().atMost(PATIENCE).until(() -> node.received(TXN).size() == 1);

    node.breakStreams();

    assertThat(commit)
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withCauseInstanceOf(UnknownOutcomeException.class);
    await().atMost(PATIENCE).until(() -> store.leases() == 0);
    assertThat(node.received(TXN)).hasSize(1);
  }

  @Test
  void aLossBeforeACommitThatNobodyJoinsIsStillThrown() {
    assertThatExceptionOfType(LeaseLostException.class)
        .isThrownBy(
            () ->
                client
                    .locks()
                    .run(
                        "job",
                        AcquireOptions.ttl(Duration.ofSeconds(1)),
                        held -> {
                          store.endAll();
                          await().atMost(PATIENCE).until(() -> !held.isHeld());
                          var unused = held.commitAsync(client.txn());
                        }));
  }

  @Test
  void aClientThatClosesOnItsOwnThreadRevokesInsteadOfWaitingForItself() {
    LockHandle first = client.locks().acquire("job", FOR_LONG);
    CompletableFuture<Void> closed =
        client
            .locks()
            .acquireAsync("job", FOR_LONG)
            .thenAccept(
                held -> {
                  var unused = held.commitAsync(client.txn());
                  client.close();
                });

    var unused = first.closeAsync();

    assertThat(closed).succeedsWithin(PATIENCE.dividedBy(2));
    await().atMost(PATIENCE).until(() -> store.leases() == 0);
  }

  @Test
  @Tag("long")
  void aSlowCommitKeepsItsLeaseAndItsEndIsNoLoss() {
    node.follow(operation -> operation.hasTxn() ? null : store.apply(operation));
    CompletableFuture<LossReason> loss = new CompletableFuture<>();
    LockHandle held = client.locks().acquire("job", AcquireOptions.ttl(Duration.ofSeconds(6)));
    held.onLost(loss::complete);

    CompletableFuture<TxnResult> commit = held.commitAsync(client.txn());
    assertThat(held.isHeld()).isFalse();
    await().atMost(PATIENCE).until(() -> node.received(RENEW_LEASES).size() == 1);
    store.endAll();
    await().atMost(PATIENCE).until(() -> node.received(RENEW_LEASES).size() == 2);
    node.breakStreams();

    assertThat(commit).failsWithin(PATIENCE);
    client.close();
    assertThat(loss).isNotDone();
  }
}
