package dev.palisade.kv.edge.forward;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.forward.ThreeNodes.Call;
import dev.palisade.kv.edge.forward.ThreeNodes.Node;
import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.AwaitRequest;
import dev.palisade.proto.kv.AwaitResponse;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.LeaveRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.core.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the first wait for a lock needs the word of a majority, and when it does not. */
class FirstWaitTest {
  private final ThreeNodes cluster = new ThreeNodes(FeatureLevel.newest());
  private final Node leader = cluster.leader();
  private final Node follower = cluster.followers().getFirst();
  private final long lease =
      leader
          .call(operation().setGrantLease(GrantLeaseRequest.newBuilder().setTtlMillis(60_000)))
          .result()
          .getGrantLease()
          .getLease();
  private final long holder = join(leader);

  private static Operation.Builder operation() {
    return Operation.newBuilder().setId(1).setTimeoutMillis(10_000);
  }

  private long join(Node at) {
    return at.call(
            operation().setAcquire(AcquireRequest.newBuilder().setLock("job").setLease(lease)))
        .result()
        .getAcquire()
        .getTicket();
  }

  private Call await(Node at, long ticket, int atMostMillis, boolean followsAcquire) {
    Call call =
        at.call(
            operation()
                .setAwait(
                    AwaitRequest.newBuilder()
                        .setLock("job")
                        .setTicket(ticket)
                        .setAtMostMillis(atMostMillis)
                        .setFollowsAcquire(followsAcquire)));
    cluster.settle();
    return call;
  }

  private void release() {
    leader
        .call(operation().setLeave(LeaveRequest.newBuilder().setLock("job").setTicket(holder)))
        .result();
  }

  @Test
  void theLeaderSendsNoMessageForItAndAnswersWhenTheLockPassesOn() {
    long ticket = join(leader);
    List<Message> sent = new ArrayList<>();
    leader.sends = sent::add;

    Call waiter = await(leader, ticket, 5_000, true);

    assertThat(sent).isEmpty();
    assertThat(waiter.isAnswered()).isFalse();
    release();
    assertThat(waiter.result().getAwait().getToken()).isPositive();
    assertThat(leader.edge.inFlight()).isZero();
  }

  @Test
  void everyOtherWaitNeedsAMajority() {
    long ticket = join(leader);
    leader.sends = _ -> false;

    assertThat(await(leader, ticket, 0, true).isAnswered()).isTrue();
    assertThat(await(leader, ticket, 0, false).isAnswered()).isFalse();
    assertThat(await(follower, ticket, 0, true).isAnswered()).isFalse();
  }

  @Test
  void aLeaderWithoutThePlaceSaysThatItHasEndedOnlyWithAMajority() {
    release();
    leader.sends = _ -> false;

    Call waiter = await(leader, holder, 5_000, true);

    assertThat(waiter.isAnswered()).isFalse();
    leader.sends = _ -> true;
    AwaitResponse answer = waiter.result().getAwait();
    assertThat(answer.hasState()).isTrue();
    assertThat(answer.getToken()).isZero();
    assertThat(answer.getPosition()).isZero();
    assertThat(leader.edge.inFlight()).isZero();
  }
}
