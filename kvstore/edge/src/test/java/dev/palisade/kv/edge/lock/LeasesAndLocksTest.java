package dev.palisade.kv.edge.lock;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.state.StateView;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.AcquireResponse;
import dev.palisade.proto.kv.AwaitRequest;
import dev.palisade.proto.kv.AwaitResponse;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.LeaseTimeToLiveRequest;
import dev.palisade.proto.kv.ListLeasesRequest;
import dev.palisade.proto.kv.ListPlacesRequest;
import dev.palisade.proto.kv.LockMode;
import dev.palisade.proto.kv.ObserveRequest;
import dev.palisade.proto.kv.ObserveResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.ProclaimRequest;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.ReleaseRequest;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.RevokeLeaseRequest;
import dev.palisade.raft.core.Effect;
import dev.palisade.raft.core.Effect.RoleName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a client sees of leases and locks at a leader, whose clock the test moves. */
class LeasesAndLocksTest {
  private OneNode node;
  private TestClient client;
  private long lastId;

  @BeforeEach
  void lead() throws Exception {
    node = OneNode.leading();
    client = new TestClient(node);
  }

  private Operation.Builder operation() {
    return Operation.newBuilder().setId(++lastId).setTimeoutMillis(60_000);
  }

  /** The answer of the node, which must come at once. */
  private Result ask(Operation.Builder operation) throws Exception {
    client.results.clear();
    client.send(operation);
    node.settle();
    assertThat(client.results).hasSize(1);
    return client.results.getFirst();
  }

  private long grant(long ttlMillis) throws Exception {
    return ask(operation().setGrantLease(GrantLeaseRequest.newBuilder().setTtlMillis(ttlMillis)))
        .getGrantLease()
        .getLease();
  }

  private Operation.Builder renewal(long lease) {
    return operation().setRenewLeases(RenewLeasesRequest.newBuilder().addLeases(lease));
  }

  private boolean renew(long lease) throws Exception {
    return ask(renewal(lease)).getRenewLeases().getEndedCount() == 0;
  }

  private boolean isAlive(long lease) throws Exception {
    return ask(operation().setLeaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setLease(lease)))
        .getLeaseTimeToLive()
        .hasState();
  }

  private AcquireResponse acquire(String lock, long lease, String holder) throws Exception {
    return ask(operation()
            .setAcquire(
                AcquireRequest.newBuilder().setLock(lock).setLease(lease).setHolder(holder)))
        .getAcquire();
  }

  private Operation.Builder await(String lock, long ticket, int atMostMillis) {
    return operation()
        .setAwait(
            AwaitRequest.newBuilder()
                .setLock(lock)
                .setTicket(ticket)
                .setAtMostMillis(atMostMillis));
  }

  private Operation.Builder release(String lock, long token) {
    return operation()
        .setRelease(
            ReleaseRequest.newBuilder()
                .setGuard(Guard.newBuilder().setFence(lock).setToken(token)));
  }

  @Test
  void aLeaseEndsWithItsKeyWhenItIsNoLongerRenewed() throws Exception {
    long lease = grant(1_000);
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(copyFromUtf8("worker/1"))
            .setValue(copyFromUtf8("busy"))
            .setLease(lease)
            .build();
    ask(operation().setPut(put));
    for (int i = 0; i < 10; i++) {
      node.pass(900);
      assertThat(renew(lease)).isTrue();
    }

    node.pass(990);
    assertThat(ask(TestClient.get(++lastId, "worker/1")).getGet().hasKv()).isTrue();
    node.pass(30);

    assertThat(ask(TestClient.get(++lastId, "worker/1")).getGet().hasKv()).isFalse();
    assertThat(renew(lease)).isFalse();
    assertThat(ask(operation().setPut(put)).getError().getCode()).isEqualTo(ErrorCode.LEASE_ENDED);
  }

  @Test
  void aLeaseOfTwoMillisecondsIsGrantedAndEnds() throws Exception {
    long lease = grant(2);
    assertThat(isAlive(lease)).isTrue();

    node.pass(30);

    assertThat(isAlive(lease)).isFalse();
  }

  @Test
  void aRenewalThatComesAfterTheDecisionToEndTheLeaseIsDecidedByTheLog() throws Exception {
    long lease = grant(1_000);
    client.results.clear();
    node.sleep(1_010);
    node.edge.tick();
    node.decideButDoNotWrite();

    client.send(renewal(lease));
    node.settle();

    assertThat(client.results.getFirst().getRenewLeases().getEndedList()).containsExactly(lease);
    assertThat(isAlive(lease)).isFalse();
  }

  @Test
  void anExpiryThatFollowsARenewalInTheLogDoesNothing() throws Exception {
    long lease = grant(10_000);
    node.pass(5_100); // Half of its time is over and noted, so a renewal goes through the log.
    node.sleep(4_880);
    client.results.clear();
    client.send(renewal(lease));
    node.confirmAndPropose();
    node.sleep(100);
    node.edge.tick();
    node.settle();

    assertThat(client.results.getFirst().getRenewLeases().getEndedList()).isEmpty();
    node.pass(9_900);
    assertThat(isAlive(lease)).isTrue();
    node.pass(200);
    assertThat(isAlive(lease)).isFalse();
  }

  @Test
  void aRenewalThroughTheLogGivesALeaseItsTimeAndNoMore() throws Exception {
    long lease = grant(10_000);
    node.pass(5_100); // Half of its time is over and noted.
    assertThat(renew(lease)).isTrue();

    node.pass(9_900);
    assertThat(isAlive(lease)).isTrue();
    node.pass(200);
    assertThat(isAlive(lease)).isFalse();
  }

  @Test
  void theNextInTheQueueIsToldWhenTheHolderReleasesTheLock() throws Exception {
    long lease = grant(60_000);
    AcquireResponse first = acquire("job", lease, "A");
    AcquireResponse second = acquire("job", lease, "B");
    AcquireResponse third = acquire("job", lease, "C");
    assertThat(first.getToken()).isPositive();
    assertThat(second.getToken()).isZero();
    assertThat(third.getPosition()).isEqualTo(2);
    client.results.clear();
    client.send(await("job", second.getTicket(), 50_000), await("job", third.getTicket(), 50_000));
    node.pass(1_000);
    assertThat(client.results).isEmpty();

    client.send(release("job", first.getToken()));
    node.settle();

    assertThat(client.results).hasSize(2);
    AwaitResponse granted = client.results.getLast().getAwait();
    assertThat(granted.getToken()).isGreaterThan(first.getToken());
    assertThat(granted.getState().getHolder()).isEqualTo("B");
  }

  @Test
  void aNodeThatStepsDownSendsItsWaitersAway() throws Exception {
    long lease = grant(60_000);
    acquire("job", lease, "A");
    long ticket = acquire("job", lease, "B").getTicket();
    client.results.clear();
    client.wantsRedirect = true;
    client.send(await("job", ticket, 50_000));
    node.pass(100);

    node.roleChanged(new Effect.RoleChanged(RoleName.FOLLOWER, 9, null));
    node.pass(20);

    assertThat(client.results)
        .extracting(result -> result.getError().getCode())
        .containsExactly(ErrorCode.NOT_LEADER);
  }

  @Test
  void aRenewalNamesAsManyLeasesAsAClientSendsAndNoMore() throws Exception {
    RenewLeasesRequest.Builder leases = RenewLeasesRequest.newBuilder();
    for (long id = 1; id <= 1_024; id++) {
      leases.addLeases(id);
    }

    assertThat(ask(operation().setRenewLeases(leases)).getRenewLeases().getEndedCount())
        .isEqualTo(1_024);
    assertThat(ask(operation().setRenewLeases(leases.addLeases(1_025))).getError().getCode())
        .isEqualTo(ErrorCode.INVALID);
  }

  @Test
  void aHandOverWakesOneClientHoweverManyWait() throws Exception {
    long lease = grant(60_000);
    long token = acquire("job", lease, "holder").getToken();
    Operation.Builder[] waits = new Operation.Builder[900];
    for (int i = 0; i < waits.length; i++) {
      waits[i] = await("job", acquire("job", lease, "waiter " + i).getTicket(), 50_000);
    }
    client.results.clear();
    client.send(waits);
    node.settle();
    assertThat(client.results).isEmpty();

    for (int i = 0; i < 3; i++) {
      client.results.clear();
      client.send(release("job", token));
      node.settle();
      assertThat(client.results).hasSize(2);
      AwaitResponse granted = client.results.getLast().getAwait();
      assertThat(granted.getState().getHolder()).isEqualTo("waiter " + i);
      token = granted.getToken();
    }
  }

  @Test
  void theNextInTheQueueIsToldWhenTheLeaseOfTheHolderEnds() throws Exception {
    long dying = grant(1_000);
    long lease = grant(60_000);
    acquire("job", dying, "A");
    AcquireResponse second = acquire("job", lease, "B");
    client.results.clear();
    client.send(await("job", second.getTicket(), 50_000));

    node.pass(1_050);

    assertThat(client.results).hasSize(1);
    assertThat(client.results.getFirst().getAwait().getToken()).isPositive();
  }

  @Test
  void aLockSkipsAWaiterThatDidNotRenewForTwoThirdsOfItsTime() throws Exception {
    long holder = grant(60_000);
    long silent = grant(9_000);
    AcquireResponse first = acquire("job", holder, "A");
    AcquireResponse second = acquire("job", silent, "B");
    AcquireResponse third = acquire("job", grant(60_000), "C");
    node.pass(6_100);

    ask(release("job", first.getToken()));
    long token = ask(await("job", third.getTicket(), 0)).getAwait().getToken();
    assertThat(token).isPositive();
    assertThat(ask(await("job", second.getTicket(), 0)).getAwait().getPosition()).isEqualTo(1);

    assertThat(renew(silent)).isTrue();
    ask(release("job", token));
    assertThat(ask(await("job", second.getTicket(), 0)).getAwait().getToken()).isPositive();
  }

  @Test
  void operatorsSeeTheHolderBeforeTheWaitersThatItSkipped() throws Exception {
    long token = acquire("job", grant(60_000), "first").getToken();
    for (int i = 0; i < 10; i++) {
      acquire("job", grant(9_000), "silent " + i);
    }
    acquire("job", grant(60_000), "holder");
    node.pass(6_100);
    ask(release("job", token));

    try (StateView view = node.view()) {
      assertThat(new HeldLocks(node.ownership()).complete(view).getLocks(0).getContendersList())
          .extracting(each -> each.getName().toStringUtf8())
          .hasSize(10)
          .startsWith("holder", "silent 0", "silent 1");
    }
  }

  @Test
  void aClientThatAsksAgainFindsItsPlace() throws Exception {
    long lease = grant(60_000);
    long token = acquire("job", lease, "A").getToken();
    AcquireResponse second = acquire("job", lease, "B");
    client.results.clear();
    client.send(await("job", second.getTicket(), 500));
    node.pass(520);
    assertThat(client.results.getFirst().getAwait().getPosition()).isEqualTo(1);

    ask(release("job", token));

    assertThat(ask(await("job", second.getTicket(), 500)).getAwait().getToken()).isPositive();
    ask(operation().setRevokeLease(RevokeLeaseRequest.newBuilder().setLease(lease)));
    AwaitResponse gone = ask(await("job", second.getTicket(), 500)).getAwait();
    assertThat(gone.getToken() + gone.getPosition()).isZero();
    assertThat(gone.getState().getReleased()).isTrue();
  }

  @Test
  void anObserverIsToldOfALeaderOfItsValueAndOfNobody() throws Exception {
    long lease = grant(60_000);
    ObserveResponse nobody = observeOnce();
    assertThat(nobody.getHeld()).isFalse();

    observe(nobody);
    long token = acquireWhileObserved(lease);
    ObserveResponse leader = lastObserved();
    assertThat(leader.getToken()).isEqualTo(token);
    assertThat(leader.getHeld()).isTrue();

    observe(leader);
    client.send(
        operation()
            .setProclaim(
                ProclaimRequest.newBuilder()
                    .setGuard(Guard.newBuilder().setFence("chief").setToken(token))
                    .setValue(copyFromUtf8("10.0.0.1"))));
    node.settle();
    ObserveResponse value = lastObserved();
    assertThat(value.getValue().toStringUtf8()).isEqualTo("10.0.0.1");

    observe(value);
    client.send(release("chief", token));
    node.settle();
    assertThat(lastObserved().getHeld()).isFalse();
  }

  @Test
  void anObserverSeesWhoStillSharesALockOnceItsNewestHolderHasLeft() throws Exception {
    long lease = grant(60_000);
    AcquireRequest.Builder read =
        AcquireRequest.newBuilder().setLock("chief").setLease(lease).setMode(LockMode.SHARED);
    long first = ask(operation().setAcquire(read.setHolder("A"))).getAcquire().getToken();
    long second = ask(operation().setAcquire(read.setHolder("B"))).getAcquire().getToken();
    ask(release("chief", second));

    ObserveResponse seen = observeOnce();
    assertThat(seen.getHeld()).isTrue();
    assertThat(seen.getToken()).isEqualTo(first);
    assertThat(seen.getState().getHolder()).isEqualTo("A");
    ask(release("chief", first));
    assertThat(observeOnce().getHeld()).isFalse();
  }

  private ObserveResponse observeOnce() throws Exception {
    return ask(operation().setObserve(ObserveRequest.newBuilder().setLock("chief"))).getObserve();
  }

  private void observe(ObserveResponse seen) throws Exception {
    client.results.clear();
    client.send(
        operation()
            .setObserve(
                ObserveRequest.newBuilder()
                    .setLock("chief")
                    .setSeenToken(seen.getToken())
                    .setSeenHeld(seen.getHeld())
                    .setSeenValueRevision(seen.getValueRevision())
                    .setAtMostMillis(50_000)));
    node.pass(100);
    assertThat(client.results).isEmpty();
  }

  private long acquireWhileObserved(long lease) throws Exception {
    client.send(
        operation()
            .setAcquire(
                AcquireRequest.newBuilder().setLock("chief").setLease(lease).setHolder("node-1")));
    node.settle();
    return client.results.getFirst().getAcquire().getToken();
  }

  private ObserveResponse lastObserved() {
    assertThat(client.results).hasSize(2);
    assertThat(client.results.getLast().hasObserve()).isTrue();
    return client.results.getLast().getObserve();
  }

  @Test
  void leasesAndPlacesAreListedInPages() throws Exception {
    long first = grant(60_000);
    long second = grant(10_000);
    acquire("job", first, "A");
    acquire("job", second, "B");

    var leases = ask(operation().setListLeases(ListLeasesRequest.newBuilder().setLimit(1)));
    assertThat(leases.getListLeases().getLeases(0).getLease()).isEqualTo(first);
    assertThat(leases.getListLeases().getMore()).isTrue();
    var rest =
        ask(operation().setListLeases(ListLeasesRequest.newBuilder().setAfterLease(first)))
            .getListLeases();
    assertThat(rest.getMore()).isFalse();
    assertThat(rest.getLeases(0).getRemainingMillis()).isBetween(9_000L, 10_000L);
    assertThat(rest.getLeases(0).getPlaces()).isEqualTo(1);

    var places = ask(operation().setListPlaces(ListPlacesRequest.newBuilder().setLock("job")));
    assertThat(places.getListPlaces().getPlacesList())
        .extracting(place -> place.getHolder() + " " + place.getPosition())
        .containsExactly("A 0", "B 1");
  }

  @Test
  @Tag("slow")
  void aHundredThousandLeasesThatEndAtOnceAreGoneSoon() throws Exception {
    Operation.Builder[] grants = new Operation.Builder[1_000];
    for (int batch = 0; batch < 100; batch++) {
      for (int i = 0; i < grants.length; i++) {
        grants[i] = operation().setGrantLease(GrantLeaseRequest.newBuilder().setTtlMillis(5_000));
      }
      client.results.clear();
      client.send(grants);
      node.settle();
    }
    long last = client.results.getLast().getGrantLease().getLease();

    node.pass(5_000 + 1_500);
    assertThat(isAlive(last)).as("pauses between the batches leave time for other writes").isTrue();
    node.pass(1_500);

    var left = ask(operation().setListLeases(ListLeasesRequest.getDefaultInstance()));
    assertThat(left.getListLeases().getLeasesCount()).isZero();
  }
}
