package dev.palisade.client;

import static dev.palisade.proto.kv.Operation.RequestCase.AWAIT;
import static dev.palisade.proto.kv.Operation.RequestCase.RENEW_LEASES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.proto.kv.AwaitResponse;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client renews only what the program wants, and a holder hears of its loss. */
@Timeout(120)
final class HoldersTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
  private static final AcquireOptions FOR_LONG = AcquireOptions.ttl(Duration.ofHours(1));

  private final FakeLocks store = new FakeLocks(new FakeStore());
  private final FakeNode node = new FakeNode(store::apply);
  private final PalisadeClient client =
      PalisadeClient.builder().endpoints(node.endpoint()).timeout(PATIENCE).build();
  private final CompletableFuture<String> testIsOver = new CompletableFuture<>();

  @AfterEach
  void stop() {
    testIsOver.complete("");
    client.close();
    node.close();
  }

  private void awaitLeases(int count) {
    await().atMost(PATIENCE).until(store::leases, leases -> leases == count);
  }

  private void awaitPlaces(int count) {
    await().atMost(PATIENCE).until(store::places, places -> places == count);
  }

  @Test
  void aFutureThatItsCallerCompletesLeavesNoPlace() {
    client.locks().acquire("job", FOR_LONG);
    CompletableFuture<LockHandle> next = client.locks().acquireAsync("job", FOR_LONG);
    awaitPlaces(2);

    next.complete(null);

    awaitLeases(1);
  }

  @Test
  void theLongestWaitOutlastsARefusalAndGetsTheLock() {
    LockHandle first = client.locks().acquire("job", FOR_LONG);
    node.follow(
        operation ->
            operation.hasAwait()
                ? Scripts.error(operation, Error.newBuilder().setCode(ErrorCode.OVERLOADED))
                : store.apply(operation));
    CompletableFuture<LockHandle> next = client.locks().acquireAsync("job", FOR_LONG.wait(FOREVER));
    await().atMost(PATIENCE).until(() -> node.received(AWAIT).size() > 3);

    node.follow(store::apply);
    first.close();

    assertThat(next).succeedsWithin(PATIENCE).matches(LockHandle::isHeld);
  }

  @Test
  void aDurationWorksOrIsRefusedByItsName() throws Exception {
    assertThat(client.locks().get("job").tryLock(FOREVER, Duration.ofHours(1))).isTrue();
    assertThat(new ProgressProbe(FOREVER).isHealthy()).isTrue();
    assertThatThrownBy(() -> AcquireOptions.ttl(FOREVER)).hasMessageContaining("time to live");
    assertThatThrownBy(() -> PalisadeClient.builder().timeout(FOREVER))
        .hasMessageContaining("timeout");
  }

  @Test
  void aBusyLockHasAnExceptionOfItsOwnThatInvitesAnotherTry() {
    client.locks().acquire("job", FOR_LONG.holder("worker-1"));

    for (Duration wait : new Duration[] {Duration.ZERO, Duration.ofMillis(50)}) {
      assertThatThrownBy(() -> client.locks().acquire("job", FOR_LONG.wait(wait)))
          .hasMessage("lock 'job' is held by 'worker-1'; try again later, or wait longer")
          .isInstanceOfSatisfying(
              LockBusyException.class, busy -> assertThat(busy.isRetryable()).isTrue());
    }
    client.close();
    assertThatThrownBy(() -> client.locks().acquire("job", FOR_LONG))
        .isInstanceOfSatisfying(
            ClientClosedException.class, closed -> assertThat(closed.isRetryable()).isFalse());
  }

  @Test
  void workReleasesItsLockHoweverItEnds() {
    assertThat(client.locks().call("job", FOR_LONG, LockHandle::name)).isEqualTo("job");
    assertThatThrownBy(
            () ->
                client
                    .locks()
                    .run(
                        "job",
                        FOR_LONG,
                        held -> {
                          throw new IOException("no disk");
                        }))
        .isInstanceOf(IOException.class);
    CompletableFuture<String> thrown =
        client
            .locks()
            .callAsync(
                "job",
                FOR_LONG,
                held -> {
                  throw new IllegalStateException("a defect");
                });

    assertThat(thrown).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("a defect");
    assertThat(store.leases()).isZero();
  }

  @Test
  void workThatHasLostItsLockDoesNotEndInSilence() {
    LockedWork<RuntimeException> work =
        held -> {
          store.endAll();
          await().atMost(PATIENCE).until(() -> !held.isHeld());
        };

    assertThatThrownBy(
            () -> client.locks().run("job", AcquireOptions.ttl(Duration.ofSeconds(1)), work))
        .isInstanceOf(LeaseLostException.class);
  }

  @Test
  void asynchronousWorkKeepsItsLockUntilItEndsAndNeverBeginsAfterItsCallerLeft() {
    CompletableFuture<String> work = new CompletableFuture<>();
    CompletableFuture<LockHandle> begun = new CompletableFuture<>();
    AtomicBoolean hasSecondBegun = new AtomicBoolean();
    CompletableFuture<String> first =
        client
            .locks()
            .callAsync(
                "job",
                FOR_LONG,
                held -> {
                  begun.complete(held);
                  return work;
                });
    LockHandle held = begun.join();
    CompletableFuture<Boolean> second =
        client
            .locks()
            .callAsync(
                "job",
                FOR_LONG,
                next -> CompletableFuture.completedFuture(hasSecondBegun.getAndSet(true)));
    awaitPlaces(2);

    first.cancel(false);
    second.cancel(false);
    awaitPlaces(1);
    assertThat(held.isHeld()).isTrue();

    work.complete("");
    awaitLeases(0);
    assertThat(hasSecondBegun).isFalse();
  }

  @Test
  @Tag("long")
  void aThousandListenersThatBlockDelayNoOther() {
    AtomicInteger told = new AtomicInteger();
    for (int i = 0; i <= 1_000; i++) {
      client
          .leases()
          .grant(Duration.ofSeconds(6))
          .onLost(
              reason -> {
                told.incrementAndGet();
                testIsOver.join();
              });
    }

    store.endAll();

    await().atMost(PATIENCE).until(told::get, count -> count == 1_001);
  }

  @Test
  @Tag("long")
  void aLockThatItsRenewalsConfirmNeedsNoCheck() {
    node.follow(
        operation -> {
          var answer = store.apply(operation).toBuilder();
          if (operation.hasRenewLeases()) {
            answer
                .getRenewLeasesBuilder()
                .addAllHeldTickets(operation.getRenewLeases().getTicketsList());
          }
          return answer.build();
        });
    client.locks().acquire("job", AcquireOptions.ttl(Duration.ofSeconds(9)));

    await().atMost(PATIENCE).until(() -> node.received(RENEW_LEASES).size() == 2);

    assertThat(node.received(AWAIT)).isEmpty();
  }

  @Test
  @Tag("long")
  void aRefusedCheckIsRepeatedBeforeTheNextRenewal() {
    LockHandle held = client.locks().acquire("job", AcquireOptions.ttl(Duration.ofSeconds(15)));
    CompletableFuture<Integer> renewalsAtLoss = new CompletableFuture<>();
    held.onLost(reason -> renewalsAtLoss.complete(node.received(RENEW_LEASES).size()));
    Error.Builder busy = Error.newBuilder().setCode(ErrorCode.OVERLOADED);
    busy.getOverloadedBuilder().setRetryAfterMillis(300);

    node.follow(
        operation -> {
          if (!operation.hasAwait()) {
            return store.apply(operation);
          }
          return node.received(AWAIT).size() == 1
              ? Scripts.error(operation, busy)
              : store.apply(operation).toBuilder()
                  .setAwait(AwaitResponse.getDefaultInstance())
                  .build();
        });

    assertThat(renewalsAtLoss).succeedsWithin(PATIENCE).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void aRenewalWithoutAnAnswerDoesNotHideThatTheLockWasTaken() {
    LockHandle held = client.locks().acquire("job", AcquireOptions.ttl(Duration.ofSeconds(15)));
    CompletableFuture<LossReason> loss = new CompletableFuture<>();
    held.onLost(loss::complete);

    node.follow(
        operation -> {
          if (operation.hasAwait()) {
            return store.apply(operation).toBuilder()
                .setAwait(AwaitResponse.getDefaultInstance())
                .build();
          }
          return operation.hasRenewLeases() ? null : store.apply(operation);
        });

    assertThat(loss).succeedsWithin(PATIENCE).isEqualTo(LossReason.TAKEN);
  }

  @Test
  void aClosingClientKeepsALeadershipAndServesUntilTheWorkHasStopped() {
    CompletableFuture<FenceToken> elected = new CompletableFuture<>();
    CompletableFuture<Integer> placesAfterLastWrite = new CompletableFuture<>();
    client
        .elections()
        .join(
            "job",
            FOR_LONG,
            new ElectionListener() {
              @Override
              public void onElected(FenceToken token) {
                elected.complete(token);
              }

              @Override
              public void onRevoked(LossReason reason) {
                assertThatThrownBy(() -> client.leases().grant(Duration.ofHours(1)))
                    .isInstanceOf(ClientClosedException.class);
                client.put("state", "saved", WriteOptions.fencedBy(elected.join()));
                placesAfterLastWrite.complete(store.places());
              }
            });
    elected.join();

    client.close();

    assertThat(placesAfterLastWrite).isCompletedWithValue(1);
    assertThat(store.leases()).isZero();
  }

  @Test
  void aListenerThatClosesAClosingClientCutsNoOtherShort() {
    CompletableFuture<String> hasClosedAgain = new CompletableFuture<>();
    CompletableFuture<Integer> placesAfterLastWrite = new CompletableFuture<>();
    client
        .leases()
        .grant(Duration.ofHours(1))
        .onLost(
            reason -> {
              client.close();
              hasClosedAgain.complete("");
            });
    client
        .locks()
        .acquire("job", FOR_LONG)
        .onLost(
            reason -> {
              client.put("state", hasClosedAgain.join());
              placesAfterLastWrite.complete(store.places());
            });

    client.close();

    assertThat(placesAfterLastWrite).isCompletedWithValue(1);
  }

  @Test
  void theThreadOfAListenerEndsWithItsClient() throws Exception {
    CompletableFuture<Thread> listener = new CompletableFuture<>();
    client
        .leases()
        .grant(Duration.ofHours(1))
        .onLost(r -> listener.complete(Thread.currentThread()));

    client.close();

    listener.join().join(5_000); // An idle thread of an open client waits for 10 s.
    assertThat(listener.join().isAlive()).isFalse();
  }

  @Test
  void aClosingClientNamesWhatItCouldNotRelease() {
    client.locks().acquire("kept against its will", FOR_LONG);
    node.follow(
        operation -> Scripts.error(operation, Error.newBuilder().setCode(ErrorCode.NOT_ALLOWED)));

    try (Warnings log = new Warnings()) {
      client.close();

      assertThat(log.texts()).anyMatch(text -> text.contains("of lock 'kept against its will';"));
    }
  }

  @Test
  void aRefusedCandidateIsLoggedUnlessItsListenerTakesThat() {
    Error.Builder refusal = Error.newBuilder().setCode(ErrorCode.NOT_ALLOWED).setMessage("no role");
    node.follow(
        operation ->
            operation.hasAcquire() ? Scripts.error(operation, refusal) : store.apply(operation));

    try (Warnings log = new Warnings()) {
      client
          .elections()
          .join(
              "job",
              FOR_LONG,
              new ElectionListener() {
                @Override
                public void onElected(FenceToken token) {}

                @Override
                public void onRevoked(LossReason reason) {}
              });

      await()
          .atMost(PATIENCE)
          .until(() -> log.texts().stream().anyMatch(text -> text.endsWith("no role")));
    }
  }
}
