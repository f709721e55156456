package dev.palisade.client;

import static dev.palisade.proto.kv.Operation.RequestCase.ACQUIRE;
import static dev.palisade.proto.kv.Operation.RequestCase.AWAIT;
import static dev.palisade.proto.kv.Operation.RequestCase.RENEW_LEASES;
import static dev.palisade.proto.kv.Operation.RequestCase.REVOKE_LEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OverloadedDetail;
import dev.palisade.proto.kv.Result;
import io.grpc.Context;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;

/** The mistakes that clients of locks make, each against a node that provokes it. */
@Timeout(60)
final class LocksTest {
  private static final AcquireOptions BRIEF = AcquireOptions.ttl(Duration.ofSeconds(3));

  private final FakeLocks store = new FakeLocks(new FakeStore());
  private final FakeNode node = new FakeNode(store::apply);
  private final PalisadeClient client = connect();

  private PalisadeClient connect() {
    return PalisadeClient.builder()
        .endpoints(node.endpoint())
        .timeout(Duration.ofSeconds(30))
        .build();
  }

  @AfterEach
  void end() {
    client.close();
    node.close();
  }

  private static void until(String what, Callable<Boolean> condition) {
    await(what).pollInSameThread().atMost(Duration.ofSeconds(30)).until(condition);
  }

  private CompletableFuture<LockHandle> queueBehind(LockHandle holder) {
    int before = store.places();
    CompletableFuture<LockHandle> next = client.locks().acquireAsync(holder.name(), BRIEF);
    until("it waits", () -> store.places() == before + 1);
    return next;
  }

  @Test
  void anUnlockWhoseAnswerWasLostIsSentAgainAndDoesNotFreeTheNextHolder() throws Exception {
    LockHandle first = client.locks().acquire("job", BRIEF);
    CompletableFuture<LockHandle> next = queueBehind(first);
    boolean[] lost = new boolean[1];
    node.follow(
        operation -> {
          var answer = store.apply(operation);
          if (operation.getRequestCase() == REVOKE_LEASE && !lost[0]) {
            lost[0] = true;
            return null;
          }
          return answer;
        });
    CompletableFuture<Void> closed = first.closeAsync();
    LockHandle second = next.get(30, TimeUnit.SECONDS);
    node.breakStreams();
    closed.get(30, TimeUnit.SECONDS);
    assertThat(node.received(REVOKE_LEASE)).hasSizeGreaterThan(1);
    assertThat(second.isHeld()).isTrue();
    assertThat(store.places()).isEqualTo(1);
  }

  @Test
  void aWaitThatIsCancelledLeavesNoPlaceInTheQueue() {
    LockHandle holder = client.locks().acquire("job", BRIEF);
    CompletableFuture<LockHandle> next = queueBehind(holder);
    next.cancel(false);
    until("only the holder is left", () -> store.places() == 1 && store.leases() == 1);
  }

  @Test
  void aWaitThatTookTooLongSaysWhoHoldsTheLockAndLeavesNoPlace() {
    LockHandle holder = client.locks().acquire("job", BRIEF.holder("worker-1"));
    assertThatThrownBy(() -> client.locks().acquire("job", BRIEF.wait(Duration.ofMillis(100))))
        .isInstanceOfSatisfying(
            FencedException.class,
            refusal -> {
              assertThat(refusal.reason()).isEqualTo(FencedException.Reason.HELD);
              assertThat(refusal.holder()).isEqualTo("worker-1");
              assertThat(refusal.currentToken()).isEqualTo(holder.token().token());
            });
    until("only the holder is left", () -> store.places() == 1 && store.leases() == 1);
  }

  @Test
  void aClientThatMayNotWaitAtTheLeaderAsksLaterAndKeepsItsPlace() throws Exception {
    LockHandle holder = client.locks().acquire("job", BRIEF);
    node.follow(
        operation ->
            operation.getRequestCase() == AWAIT && operation.getAwait().getAtMostMillis() > 0
                ? Scripts.error(
                    operation,
                    Error.newBuilder()
                        .setCode(ErrorCode.OVERLOADED)
                        .setOverloaded(OverloadedDetail.newBuilder().setRetryAfterMillis(150)))
                : store.apply(operation));
    long start = System.nanoTime();
    CompletableFuture<LockHandle> next = queueBehind(holder);
    until("it asked again", () -> waits() > 3);
    assertThat(System.nanoTime() - start).isGreaterThan(Duration.ofMillis(300).toNanos());
    assertThatThrownBy(() -> client.locks().acquire("job", BRIEF.wait(Duration.ofMillis(20))))
        .isInstanceOf(FencedException.class);
    node.follow(store::apply);
    holder.close();
    assertThat(next.get(30, TimeUnit.SECONDS).isHeld()).isTrue();
  }

  private long waits() {
    return node.received(AWAIT).stream()
        .filter(operation -> operation.getAwait().getAtMostMillis() > 0)
        .count();
  }

  @Test
  void anInterruptedWaitLeavesNoPlaceAndNoRenewal() throws Exception {
    LockHandle holder = client.locks().acquire("job", BRIEF);
    AtomicReference<Throwable> thrown = new AtomicReference<>();
    Thread waiter =
        new Thread(
            () -> {
              try {
                client.locks().acquire("job", BRIEF);
              } catch (RefusedException interrupted) {
                thrown.set(interrupted);
              }
            });
    waiter.start();
    until("it waits", () -> store.places() == 2);
    waiter.interrupt();
    waiter.join();
    assertThat(thrown.get()).hasMessageContaining("interrupted");
    until("only the holder is left", () -> store.places() == 1 && store.leases() == 1);
    assertThat(holder.isHeld()).isTrue();
  }

  @Test
  void anAttemptThatIsRefusedLeaksNoLease() {
    node.follow(
        operation ->
            operation.getRequestCase() == ACQUIRE
                ? Scripts.error(
                    operation,
                    Error.newBuilder().setCode(ErrorCode.INVALID).setMessage("the queue is full"))
                : store.apply(operation));
    assertThatThrownBy(() -> client.locks().get("job", BRIEF).lock())
        .isInstanceOf(InvalidRequestException.class);
    until("no lease is left", () -> store.leases() == 0);
  }

  @Test
  void aWaiterWhoseLeaseHasEndedQueuesAgainWithANewOne() throws Exception {
    LockHandle holder = client.locks().acquire("job", BRIEF);
    CompletableFuture<LockHandle> next = queueBehind(holder);
    long ended = node.received(ACQUIRE).get(1).getAcquire().getLease();
    store.endAll();
    LockHandle held = next.get(30, TimeUnit.SECONDS);
    assertThat(held.lease()).isNotEqualTo(ended);
    assertThat(held.isHeld()).isTrue();
    assertThat(store.places()).isOne();
  }

  @Test
  void theLossIsToldWithinTheTimeToLiveWhenNothingAnswersAnyMore() {
    LockHandle held = client.locks().acquire("job", BRIEF.withTtl(Duration.ofSeconds(1)));
    AtomicReference<LossReason> reason = new AtomicReference<>();
    held.onLost(reason::set);
    node.fallSilent();
    long lastChance = System.nanoTime() + Duration.ofSeconds(1).toNanos();
    until("the loss is told", () -> reason.get() != null);
    assertThat(reason.get()).isEqualTo(LossReason.NOT_RENEWED);
    assertThat(held.safeUntil() - lastChance).as("nanoseconds after the TTL").isNegative();
    assertThat(held.isHeld()).isFalse();
    assertThatThrownBy(held::ensureHeld)
        .isInstanceOf(LeaseLostException.class)
        .hasMessageContaining("lock 'job' is lost: NOT_RENEWED");
  }

  @Test
  @Execution(CONCURRENT)
  @Tag("long")
  void renewalsAreNotBoundToTheContextOfTheCallerWhoAskedForTheLock() throws Exception {
    Context.CancellableContext caller = Context.current().withCancellation();
    LockHandle held = caller.call(() -> client.locks().acquire("job", BRIEF));
    caller.cancel(new IllegalStateException("the request is over"));
    int before = node.received(RENEW_LEASES).size();
    until("it is renewed", () -> node.received(RENEW_LEASES).size() > before + 1);
    assertThat(held.isHeld()).isTrue();
  }

  @Test
  @Execution(CONCURRENT)
  @Tag("long")
  void renewalsBeginBeforeTheWaitAndEndWithTheLock() throws Exception {
    LockHandle holder = client.locks().acquire("job", BRIEF);
    CompletableFuture<LockHandle> next = queueBehind(holder);
    long waiting = node.received(ACQUIRE).get(1).getAcquire().getLease();
    until("the waiter's lease is renewed", () -> renewalsOf(waiting) > 1);
    holder.close();
    next.get(30, TimeUnit.SECONDS).close();
    assertThat(store.leases()).isZero();
    long renewals = renewalsOf(waiting);
    LockHandle another = client.locks().acquire("job", BRIEF);
    until("others are renewed", () -> renewalsOf(another.lease()) > 1);
    assertThat(renewalsOf(waiting)).isEqualTo(renewals);
  }

  private long renewalsOf(long lease) {
    return node.received(RENEW_LEASES).stream()
        .map(Operation::getRenewLeases)
        .filter(renewal -> renewal.getLeasesList().contains(lease))
        .count();
  }

  @Test
  void aThreadThatDiesWithTheLockLosesItAtOnceAndTheNextOneGetsIt() throws Exception {
    FencedLock lock = client.locks().get("job", BRIEF);
    Thread careless = new Thread(lock::lock);
    careless.start();
    careless.join();
    Optional<FenceToken> token =
        lock.tryLockAndGetToken(Duration.ofSeconds(30), Duration.ofSeconds(10));
    assertThat(token).isPresent();
    assertThat(lock.getHoldCount()).isEqualTo(1);
    lock.unlock();
    assertThat(store.leases()).isZero();
  }

  @Test
  void aThreadThatDiesAfterItLostTheLockDoesNotBlockTheOthers() throws Exception {
    FencedLock lock = client.locks().get("job", BRIEF);
    Thread careless =
        new Thread(
            () -> {
              lock.lock();
              store.endAll();
              until("it is lost", () -> !lock.isHeldByCurrentThread());
            });
    careless.start();
    careless.join();
    assertThat(lock.tryLock(20, TimeUnit.SECONDS)).isTrue();
    lock.unlock();
    assertThat(lock.isIdle()).isTrue();
  }

  @Test
  void aLockBelongsToItsThreadAndCountsItsHolds() throws Exception {
    FencedLock lock = client.locks().get("job", BRIEF);
    FenceToken token = lock.lockAndGetToken();
    assertThat(lock.tryLock()).isTrue();
    assertThat(lock.getToken()).isEqualTo(token);
    assertThat(lock.getHoldCount()).isEqualTo(2);
    CompletableFuture<String> other =
        CompletableFuture.supplyAsync(
            () -> {
              assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
              return lock.tryLock() + " " + lock.isHeldByCurrentThread() + lock.getHoldCount();
            });
    assertThat(other.get(30, TimeUnit.SECONDS)).isEqualTo("false false0");
    lock.unlock();
    assertThat(lock.isHeldByCurrentThread()).isTrue();
    lock.unlock();
    assertThat(lock.isHeldByCurrentThread()).isFalse();
    assertThat(store.places()).isZero();
    assertThatThrownBy(lock::newCondition).hasMessageContaining("no conditions");
  }

  @Test
  void anUnlockSaysThatTheLockWasLostBeforeAndLeavesTheLockUsable() {
    FencedLock lock = client.locks().get("job", BRIEF);
    lock.lock();
    store.endAll();
    until("it is lost", () -> !lock.isHeldByCurrentThread());
    assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
    lock.lock();
    lock.unlock();
  }

  @Test
  void closingTheClientGivesItsLocksBackAndTellsTheirHolders() {
    PalisadeClient other = connect();
    AtomicReference<LossReason> reason = new AtomicReference<>();
    other.locks().acquire("job", BRIEF).onLost(reason::set);
    other.close();
    until("the holder is told", () -> reason.get() == LossReason.CLIENT_CLOSED);
    assertThat(store.leases()).isZero();
  }

  @Test
  void aClosingClientRepeatsAReleaseThatABusyStoreRefuses() {
    PalisadeClient other = connect();
    other.locks().acquire("job", AcquireOptions.ttl(Duration.ofMinutes(1)));
    Error.Builder busy = Error.newBuilder().setCode(ErrorCode.OVERLOADED);
    busy.getOverloadedBuilder().setRetryAfterMillis(300);
    node.follow(
        operation ->
            operation.hasRevokeLease() && node.received(REVOKE_LEASE).size() == 1
                ? Result.newBuilder().setId(operation.getId()).setError(busy).build()
                : store.apply(operation));
    other.close();
    assertThat(store.leases()).isZero();
  }

  /** The thread that renews sleeps too, so only the clock can say that the lock is lost. */
  @Test
  @Tag("long")
  void aLockThatComesAfterAPauseLongerThanItsTimeToLiveIsNotHandedOut() throws Exception {
    Duration ttl = Duration.ofMillis(200);
    CountDownLatch sleeps = new CountDownLatch(1);
    CountDownLatch wakes = new CountDownLatch(1);
    Lease other = client.leases().grant(Duration.ofSeconds(3));
    other.renewWhile(
        () -> {
          sleeps.countDown();
          return isOver(wakes);
        });
    assertThat(sleeps.await(30, TimeUnit.SECONDS)).isTrue();
    node.follow(
        operation -> {
          var answer = store.apply(operation);
          if (operation.getRequestCase() == ACQUIRE) {
            long since = System.nanoTime();
            until("the time is over", () -> System.nanoTime() - since > ttl.toNanos());
          }
          return answer;
        });
    assertThatThrownBy(() -> client.locks().acquire("job", BRIEF.withTtl(ttl).wait(Duration.ZERO)))
        .isInstanceOfSatisfying(
            LeaseLostException.class,
            lost -> assertThat(lost.reason()).isEqualTo(LossReason.NOT_RENEWED));
    wakes.countDown();
    until("only the other lease is left", () -> store.places() == 0 && store.leases() <= 1);
  }

  private static boolean isOver(CountDownLatch pause) {
    try {
      return pause.await(30, TimeUnit.SECONDS);
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Test
  @Execution(CONCURRENT)
  @Tag("long")
  void aProbeThatThrowsEndsItsOwnLockAndNoOther() {
    AtomicReference<LossReason> reason = new AtomicReference<>();
    LockHandle broken = client.locks().acquire("job", BRIEF).onLost(reason::set);
    Lease other = client.leases().grant(Duration.ofSeconds(3));
    broken
        .renewWhile(
            () -> {
              throw new AssertionError("a defect of the probe");
            })
        .renewWhile(() -> true);
    until("the loss is told", () -> reason.get() == LossReason.PROBE_FAILED);
    long renewals = renewalsOf(other.id());
    until("the other one is renewed", () -> renewalsOf(other.id()) > renewals + 1);
    assertThat(other.isHeld()).isTrue();
  }

  @Test
  @Execution(CONCURRENT)
  void aProbeThatGivesTheLockBackStopsNoOtherRenewal() {
    LockHandle held = client.locks().acquire("job", BRIEF);
    Lease other = client.leases().grant(Duration.ofSeconds(3));
    held.renewWhile(
        () -> {
          held.close();
          return false;
        });
    until("it is given back", () -> store.places() == 0);
    assertThat(other.isHeld()).isTrue();
  }

  @Test
  void anInterruptedHolderCannotLockInterruptiblyAgain() {
    FencedLock lock = client.locks().get("job", BRIEF);
    lock.lock();

    Thread.currentThread().interrupt();
    assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> lock.tryLock(1, TimeUnit.SECONDS))
        .isInstanceOf(InterruptedException.class);

    assertThat(Thread.interrupted()).isFalse();
    assertThat(lock.getHoldCount()).isOne();
    lock.unlock();
  }

  @Test
  void anInterruptedThreadGetsAFreeLockByTryingAndStaysInterrupted() {
    FencedLock lock = client.locks().get("job", BRIEF);

    Thread.currentThread().interrupt();
    boolean isTaken = lock.tryLock();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(isTaken).isTrue();
    lock.unlock();
  }

  @Test
  void anInterruptedLockLeavesNothingBehindAndStaysUsable() throws Exception {
    LockHandle holder = client.locks().acquire("job", BRIEF);
    FencedLock lock = client.locks().get("job", BRIEF);
    AtomicReference<Throwable> thrown = new AtomicReference<>();
    Thread waiter =
        new Thread(
            () -> {
              try {
                lock.lockInterruptibly();
              } catch (InterruptedException interrupt) {
                thrown.set(interrupt);
              }
            });
    waiter.start();
    until("it waits", () -> store.places() == 2);
    waiter.interrupt();
    waiter.join();
    assertThat(thrown.get()).isInstanceOf(InterruptedException.class);
    until("only the holder is left", () -> store.places() == 1 && store.leases() == 1);
    assertThat(lock.isIdle()).isTrue();
    holder.close();
    lock.lock();
    lock.unlock();
  }
}
