package dev.palisade.client;

import static dev.palisade.proto.kv.Operation.RequestCase.ACQUIRE;
import static dev.palisade.proto.kv.Operation.RequestCase.CHECK;
import static dev.palisade.proto.kv.Operation.RequestCase.RENEW_LEASES;
import static dev.palisade.proto.kv.Operation.RequestCase.REVOKE_LEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.palisade.proto.kv.CheckResponse;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.FenceKind;
import dev.palisade.proto.kv.FenceState;
import dev.palisade.proto.kv.Result;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;

/** The mistakes that clients of elections make, each against a node that provokes it. */
@Timeout(60)
final class ElectionsTest {
  private static final AcquireOptions BRIEF = AcquireOptions.ttl(Duration.ofSeconds(3));

  private final FakeLocks store = new FakeLocks(new FakeStore());
  private final FakeNode node = new FakeNode(store::apply);
  private final PalisadeClient client =
      PalisadeClient.builder().endpoints(node.endpoint()).timeout(Duration.ofSeconds(30)).build();

  @AfterEach
  void end() {
    client.close();
    node.close();
  }

  private static void until(String what, Callable<Boolean> condition) {
    await(what).pollInSameThread().atMost(Duration.ofSeconds(30)).until(condition);
  }

  @Test
  void observersAreToldThatNobodyLeads() {
    List<String> seen = new CopyOnWriteArrayList<>();
    client.elections().observe("job").subscribe(new Names(seen));
    until("nobody leads at first", () -> seen.equals(List.of("nobody")));
    List<String> heard = new CopyOnWriteArrayList<>();
    Leadership leadership = client.elections().join("job", BRIEF.holder("n1"), new Diary(heard));
    until("the first leads", () -> seen.equals(List.of("nobody", "n1")));
    until("it is told", () -> heard.equals(List.of("elected")));
    assertThat(leadership.isLeader()).isTrue();
    leadership.close();
    until("nobody leads again", () -> seen.equals(List.of("nobody", "n1", "nobody")));
    assertThat(store.leases()).isZero();
  }

  @Test
  @Tag("long")
  void aCandidateThatLosesItsLeaseIsRevokedBeforeItIsElectedAgain() {
    List<String> heard = new CopyOnWriteArrayList<>();
    Leadership leadership = client.elections().join("job", BRIEF.holder("n1"), new Diary(heard));
    until("it leads", () -> heard.size() == 1);
    store.endAll();
    until("it leads again", () -> heard.equals(List.of("elected", "revoked ENDED", "elected")));
    leadership.close();
    until("nothing is left", () -> store.leases() == 0 && store.places() == 0);
  }

  @Test
  void aResignationWhoseRequestFailsIsSentAgainUntilTheLeadershipHasEnded() {
    Leadership leadership =
        client.elections().join("job", BRIEF.holder("n1"), new Diary(new CopyOnWriteArrayList<>()));
    until("it leads", leadership::isLeader);
    long before = leadership.token().orElseThrow().token();
    boolean[] refused = new boolean[1];
    node.follow(
        operation -> {
          if (operation.getRequestCase() == REVOKE_LEASE && !refused[0]) {
            refused[0] = true;
            return Scripts.overloaded(operation, 1);
          }
          return store.apply(operation);
        });
    leadership.resign();
    until(
        "it leads again, with another token",
        () -> leadership.token().filter(token -> token.token() > before).isPresent());
    assertThat(node.received(REVOKE_LEASE)).hasSizeGreaterThan(1);
    assertThat(store.places()).isEqualTo(1);
  }

  @Test
  @Execution(CONCURRENT)
  @Tag("long")
  void aReconnectMakesNoSecondLeader() {
    Leadership first =
        client.elections().join("job", BRIEF.holder("n1"), new Diary(new CopyOnWriteArrayList<>()));
    until("the first leads", first::isLeader);
    FenceToken token = first.token().orElseThrow();
    Leadership second =
        client.elections().join("job", BRIEF.holder("n2"), new Diary(new CopyOnWriteArrayList<>()));
    until("the second waits", () -> store.places() == 2);
    node.breakStreams();
    int before = node.received(RENEW_LEASES).size();
    until("leases are renewed again", () -> node.received(RENEW_LEASES).size() > before + 1);
    assertThat(first.token()).contains(token);
    assertThat(second.isLeader()).isFalse();
    assertThat(store.places()).isEqualTo(2);
  }

  @Test
  void aCandidateWhoseRolesForbidItHearsSoInsteadOfTryingForever() {
    node.follow(
        operation ->
            operation.getRequestCase() == ACQUIRE
                ? Scripts.error(
                    operation,
                    Error.newBuilder().setCode(ErrorCode.NOT_ALLOWED).setMessage("no such right"))
                : store.apply(operation));
    List<String> heard = new CopyOnWriteArrayList<>();
    Leadership leadership = client.elections().join("job", BRIEF.holder("n1"), new Diary(heard));
    until("it hears of it", () -> heard.size() == 1);
    assertThat(heard.get(0)).startsWith("refused AccessDeniedException: ").endsWith("such right");
    until("nothing is left", () -> store.leases() == 0);
    assertThat(node.received(ACQUIRE)).hasSize(1);
    assertThat(leadership.isLeader()).isFalse();
  }

  /** The store refuses the first attempt as invalid, and says that the fence is of this kind. */
  private void refuseTheFirstAttempt(String why, FenceKind kind) {
    CheckResponse fence =
        CheckResponse.newBuilder().setState(FenceState.newBuilder().setKind(kind)).build();
    node.follow(
        operation -> {
          if (operation.getRequestCase() == CHECK) {
            return Result.newBuilder().setId(operation.getId()).setCheck(fence).build();
          }
          return operation.getRequestCase() == ACQUIRE && node.received(ACQUIRE).size() == 1
              ? Scripts.error(
                  operation, Error.newBuilder().setCode(ErrorCode.INVALID).setMessage(why))
              : store.apply(operation);
        });
  }

  @Test
  @Execution(CONCURRENT)
  @Tag("long")
  void aCandidateThatMeetsALimitOfTheStoreTriesAgainUntilItLeads() {
    refuseTheFirstAttempt("limit of 10,000 waiters reached", FenceKind.MINTED);
    List<String> heard = new CopyOnWriteArrayList<>();
    Leadership leadership = client.elections().join("job", BRIEF.holder("n1"), new Diary(heard));
    until("it hears something", () -> !heard.isEmpty());
    assertThat(heard).containsExactly("elected");
    assertThat(leadership.isLeader()).isTrue();
  }

  @Test
  void aCandidateWhoseNameIsTooLongHearsSo() {
    node.follow(
        operation ->
            operation.getRequestCase() == ACQUIRE
                ? Scripts.error(operation, Error.newBuilder().setCode(ErrorCode.TOO_LARGE))
                : store.apply(operation));
    List<String> heard = new CopyOnWriteArrayList<>();
    Leadership leadership = client.elections().join("job", BRIEF, new Diary(heard));
    until("it hears something", () -> !heard.isEmpty());
    assertThat(heard.get(0)).startsWith("refused TooLargeException: ");
    assertThat(leadership.isLeader()).isFalse();
  }

  @Test
  void aCandidateForTheFenceOfAnotherSystemHearsThatItCannotLead() {
    refuseTheFirstAttempt("the fence is external", FenceKind.EXTERNAL);
    List<String> heard = new CopyOnWriteArrayList<>();
    Leadership leadership = client.elections().join("job", BRIEF.holder("n1"), new Diary(heard));
    until("it hears something", () -> !heard.isEmpty());
    assertThat(heard.get(0)).startsWith("refused InvalidRequestException: ").endsWith("external");
    assertThat(leadership.isLeader()).isFalse();
  }

  @Test
  @Execution(CONCURRENT)
  @Tag("long")
  void aLeaderThatMakesNoProgressGivesWayAndStandsAgainOnceItDoes() {
    AtomicBoolean healthy = new AtomicBoolean(true);
    AtomicInteger asked = new AtomicInteger();
    LeaseProbe probe =
        () -> {
          asked.incrementAndGet();
          return healthy.get();
        };
    List<String> heard = new CopyOnWriteArrayList<>();
    try (Leadership leadership =
        client.elections().join("job", BRIEF.renewWhile(probe), new Diary(heard))) {
      until("it leads", leadership::isLeader);
      healthy.set(false);
      until("it is revoked", () -> heard.equals(List.of("elected", "revoked PROBE_FAILED")));
      int before = asked.get();
      until("it could stand again", () -> asked.get() > before + 1);
      assertThat(node.received(ACQUIRE)).hasSize(1);
      healthy.set(true);
      until("it leads again", leadership::isLeader);
    }
  }

  @Test
  @Execution(CONCURRENT)
  @Tag("long")
  void aStandbyNeedsNoProgressToStayInTheElectionAndHasItsFullTimeOnceItLeads() {
    ProgressProbe work = new ProgressProbe(Duration.ofSeconds(1));
    until("the standby has been idle for too long", () -> !work.isHealthy());
    AcquireOptions options = AcquireOptions.ttl(Duration.ofSeconds(1)).renewWhile(work);
    List<String> heard = new CopyOnWriteArrayList<>();
    LockHandle leader = client.locks().acquire("job", BRIEF.withTtl(Duration.ofMinutes(10)));
    try (Leadership standby = client.elections().join("job", options, new Diary(heard))) {
      until("its place outlives its time to live", () -> node.received(RENEW_LEASES).size() > 4);
      assertThat(node.received(ACQUIRE)).as("one for each of the two").hasSize(2);
      leader.close();
      until("it leads, and may begin", () -> standby.isLeader() && work.isHealthy());
      until("it gives way without progress", () -> heard.contains("revoked PROBE_FAILED"));
    }
  }

  @Test
  void whatAListenerThrowsIsReportedAndItHearsTheNextEvent() {
    List<String> reported = new CopyOnWriteArrayList<>();
    List<String> heard = new CopyOnWriteArrayList<>();
    ElectionListener careless =
        new Diary(heard) {
          @Override
          public void onElected(FenceToken token) {
            // Not the default handler: Awaitility resets that whenever a test ends a wait.
            Thread.currentThread()
                .setUncaughtExceptionHandler(
                    (thread, thrown) -> reported.add(String.valueOf(thrown.getMessage())));
            throw new IllegalStateException("a defect of the listener");
          }
        };
    try (Leadership leadership = client.elections().join("job", BRIEF, careless)) {
      until("it is reported", () -> reported.contains("a defect of the listener"));
      assertThat(leadership.isLeader()).isTrue();
      store.endAll();
      until("it hears that it was revoked", () -> heard.contains("revoked ENDED"));
    }
  }

  @Test
  void anObserverThatThrowsIsToldWhyItHearsNothingMore() {
    List<String> seen = new CopyOnWriteArrayList<>();
    client
        .elections()
        .observe("job")
        .subscribe(
            new Names(seen) {
              @Override
              public void onNext(Optional<Leader> leader) {
                throw new IllegalStateException("a defect of the observer");
              }
            });
    until(
        "it is told",
        () -> seen.equals(List.of("java.lang.IllegalStateException: a defect of the observer")));
  }

  private static class Diary implements ElectionListener {
    private final List<String> heard;

    Diary(List<String> heard) {
      this.heard = heard;
    }

    @Override
    public void onElected(FenceToken token) {
      heard.add("elected");
    }

    @Override
    public void onRevoked(LossReason reason) {
      heard.add("revoked " + reason);
    }

    @Override
    public void onRefused(RefusedException refusal) {
      heard.add("refused " + refusal.getClass().getSimpleName() + ": " + refusal.getMessage());
    }
  }

  private static class Names implements Flow.Subscriber<Optional<Leader>> {
    private final List<String> seen;

    Names(List<String> seen) {
      this.seen = seen;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Optional<Leader> leader) {
      seen.add(leader.map(Leader::name).orElse("nobody"));
    }

    @Override
    public void onError(Throwable failure) {
      seen.add(failure.toString());
    }

    @Override
    public void onComplete() {
      seen.add("end");
    }
  }
}
