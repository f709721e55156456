package dev.palisade.kv.edge.lock;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.AcquireResponse;
import dev.palisade.proto.kv.AwaitRequest;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.LockMode;
import dev.palisade.proto.kv.ObserveRequest;
import dev.palisade.proto.kv.ObserveResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.ProclaimRequest;
import dev.palisade.proto.kv.ReleaseRequest;
import dev.palisade.proto.kv.Result;
import java.lang.management.ManagementFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What calls that wait for a lock cost the leader, and what observers are told. */
class LockWaitersTest {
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

  private long grantLease() throws Exception {
    return ask(operation().setGrantLease(GrantLeaseRequest.newBuilder().setTtlMillis(60_000)))
        .getGrantLease()
        .getLease();
  }

  private AcquireResponse acquire(String lock, long lease, String holder) throws Exception {
    return ask(operation()
            .setAcquire(
                AcquireRequest.newBuilder().setLock(lock).setLease(lease).setHolder(holder)))
        .getAcquire();
  }

  private ObserveResponse observeOnce() throws Exception {
    return ask(operation().setObserve(ObserveRequest.newBuilder().setLock("chief"))).getObserve();
  }

  @Test
  void anObserverIsToldThatATokenEndedWithItsParent() throws Exception {
    long parent = grantFence("scheduler", null);
    grantFence("chief", Guard.newBuilder().setFence("scheduler").setToken(parent).build());
    assertThat(observeOnce().getHeld()).isTrue();

    Guard token = Guard.newBuilder().setFence("scheduler").setToken(parent).build();
    ask(operation().setRelease(ReleaseRequest.newBuilder().setGuard(token)));

    assertThat(observeOnce().getHeld()).isFalse();
  }

  private long grantFence(String fence, @Nullable Guard parent) throws Exception {
    GrantRequest.Builder grant = GrantRequest.newBuilder().setFence(fence);
    if (parent != null) {
      grant.setParent(parent);
    }
    return ask(operation().setGrant(grant)).getGrant().getToken();
  }

  @Test
  void aClientThatHasGoneNoLongerWaits() throws Exception {
    long lease = grantLease();
    acquire("job", lease, "A");
    long ticket = acquire("job", lease, "B").getTicket();
    int day = 86_400_000;
    client.send(
        operation()
            .setTimeoutMillis(day)
            .setAwait(
                AwaitRequest.newBuilder().setLock("job").setTicket(ticket).setAtMostMillis(day)));
    node.settle();
    assertThat(node.edge.inFlight()).isEqualTo(1);

    client.stream.end();
    node.pass(1_100);

    assertThat(node.edge.inFlight()).isZero();
  }

  @Test
  void whoeverObservesALockCostsNothingForEachOfItsChanges() throws Exception {
    long token = acquire("chief", grantLease(), "A").getToken();
    ObserveResponse seen = observeOnce();
    Operation.Builder[] observers = new Operation.Builder[1_000];
    for (int i = 0; i < observers.length; i++) {
      observers[i] =
          operation()
              .setObserve(
                  ObserveRequest.newBuilder()
                      .setLock("chief")
                      .setSeenToken(seen.getToken())
                      .setSeenHeld(true)
                      .setAtMostMillis(50_000));
    }
    for (int i = 0; i < 8; i++) {
      client.send(observers);
      node.settle();
    }
    Operation.Builder[] changes = new Operation.Builder[250];
    for (int i = 0; i < changes.length; i++) {
      changes[i] =
          operation()
              .setProclaim(
                  ProclaimRequest.newBuilder()
                      .setGuard(Guard.newBuilder().setFence("chief").setToken(token)));
    }
    client.results.clear();
    client.send(changes);
    node.replicaTurn();
    long before = allocatedBytes();

    node.finishWrites();

    assertThat(allocatedBytes() - before).isLessThan(15L << 20);
    node.clientsTurn();
    assertThat(client.results).hasSize(8_250);
  }

  /** Waits for a place in the queue of a lock. */
  private Operation.Builder await(long ticket) {
    return operation()
        .setAwait(
            AwaitRequest.newBuilder().setLock("job").setTicket(ticket).setAtMostMillis(50_000));
  }

  @Test
  void waitingCallsLeaveTheRoomToWritesAndAreRefusedBeyondTheirOwnLimit() throws Exception {
    node = OneNode.leading(OneNode.settings(8, 3));
    client = new TestClient(node);
    long lease = grantLease();
    acquire("job", lease, "A");
    long ticket = acquire("job", lease, "B").getTicket();
    for (int i = 0; i < 3; i++) {
      TestClient waiter = new TestClient(node);
      waiter.send(await(ticket));
      node.settle();
      assertThat(waiter.results).isEmpty();
    }

    Error refusal = ask(await(ticket)).getError();

    assertThat(refusal.getCode()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(refusal.getOutcome()).isEqualTo(Error.Outcome.REFUSED);
    assertThat(refusal.getMessage()).startsWith("3 calls wait for locks on this node");
    assertThat(refusal.getOverloaded().getRetryAfterMillis()).isEqualTo(1_000);
    assertThat(node.edge.figures().waitingCalls()).isEqualTo(new EdgeFigures.Share(3, 3));
    assertThat(node.edge.figures().operations().used()).isZero();
    assertThat(ask(TestClient.put(++lastId, "k", "v")).hasPut()).isTrue();
  }

  /** Puts this many readers into the queue of a lock. */
  private void queueReaders(int count) throws Exception {
    long lease = 0;
    for (int i = 0; i < count; i++) {
      if (i % Limits.LEASE_PLACES == 0) {
        node.settle();
        lease = grantLease();
      }
      client.send(
          operation()
              .setAcquire(
                  AcquireRequest.newBuilder()
                      .setLock("job")
                      .setLease(lease)
                      .setMode(LockMode.SHARED)));
    }
    node.settle();
    assertThat(node.ownership().waiting("job")).isEqualTo(count);
  }

  private Operation.Builder release(long token) {
    return operation()
        .setRelease(
            ReleaseRequest.newBuilder()
                .setGuard(Guard.newBuilder().setFence("job").setToken(token)));
  }

  @Test
  void theLeaderGrantsTheRestOfALongQueueInFurtherEntries() throws Exception {
    long writer = acquire("job", grantLease(), "writer").getToken();
    queueReaders(2_500);

    ask(release(writer));
    assertThat(node.ownership().waiting("job")).isEqualTo(1_500);
    node.pass(50);

    assertThat(node.ownership().waiting("job")).isZero();
    assertThat(node.ownership().heldLocks()).isEqualTo(2_500);
    assertThat(node.ownership().hasLocksToPassOn()).isFalse();
  }

  private static long allocatedBytes() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
  }
}
