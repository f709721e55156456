package dev.palisade.sim.etcd;

import dev.palisade.proto.etcd.CampaignRequest;
import dev.palisade.proto.etcd.CampaignResponse;
import dev.palisade.proto.etcd.ElectionGrpc;
import dev.palisade.proto.etcd.LeaderKey;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.LockRequest;
import dev.palisade.proto.etcd.LockResponse;
import dev.palisade.proto.etcd.ProclaimRequest;
import dev.palisade.proto.etcd.ResignRequest;
import dev.palisade.proto.etcd.UnlockRequest;
import dev.palisade.sim.oracle.HeldLocks.Claim;
import dev.palisade.sim.oracle.KeyHistory;
import dev.palisade.sim.oracle.KeyState;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;

/**
 * Takes etcd's locks and campaigns in its elections. When a call fails, it mostly repeats it with
 * the same lease, at any node. Not thread-safe.
 */
final class Contender {
  /** Without faults, a node has removed the key of a waiter this long after its call has ended. */
  private static final long CLEAN_UP_NANOS = 150 * Workload.MILLI;

  /** Without faults, a forwarded write takes less than this. */
  private static final long COMMIT_NANOS = 20 * Workload.MILLI;

  private final EtcdClient client;
  private final Session session;
  private final KeyUser keys;
  private final Workload workload;
  private final Rng rng;
  private boolean isWaiting;

  Contender(EtcdClient client, Session session, KeyUser keys) {
    this.client = client;
    this.session = session;
    this.keys = keys;
    workload = client.workload();
    rng = workload.rng();
  }

  void begin() {
    workload.sometime(
        100 * Workload.MILLI,
        () -> {
          if (session.lease() == 0) {
            begin();
          } else {
            String queue = rng.chance(0.5) ? Workload.QUEUES.getFirst() : rng.pick(Workload.QUEUES);
            new Attempt(queue, session.lease()).send();
          }
        });
  }

  boolean isWaiting() {
    return isWaiting;
  }

  /** One call of Lock or Campaign, and what follows from it. */
  private final class Attempt {
    private final KeyHistory history = workload.history();
    private final long sentRevision = history.newest().revision();
    private final boolean isCalm = workload.isCalm();
    private final String queue;
    private final long lease;

    Attempt(String queue, long lease) {
      this.queue = queue;
      this.lease = lease;
    }

    void send() {
      isWaiting = true;
      long timeoutNanos = Workload.MILLI * rng.pick(List.of(0, 3, 100, 300, 300, 1_000));
      if (rng.chance(0.5)) {
        LockRequest lock =
            LockRequest.newBuilder().setName(Messages.bytes(queue)).setLease(lease).build();
        client.call(
            LockGrpc.getLockMethod(),
            lock,
            client.anyTokens(),
            timeoutNanos,
            this::locked,
            this::failed);
      } else {
        CampaignRequest campaign =
            CampaignRequest.newBuilder()
                .setName(Messages.bytes(queue))
                .setLease(lease)
                .setValue(Messages.bytes("candidate " + rng.below(2)))
                .build();
        client.call(
            ElectionGrpc.getCampaignMethod(),
            campaign,
            client.anyTokens(),
            timeoutNanos,
            this::elected,
            this::failed);
      }
    }

    private void locked(LockResponse answer) {
      UnlockRequest unlock = UnlockRequest.newBuilder().setKey(answer.getKey()).build();
      hold(
          new Claim(queue, answer.getKey().toStringUtf8(), lease, 0),
          LockGrpc.getUnlockMethod(),
          unlock);
    }

    private void elected(CampaignResponse answer) {
      LeaderKey leader = answer.getLeader();
      ResignRequest resign = ResignRequest.newBuilder().setLeader(leader).build();
      hold(
          new Claim(queue, leader.getKey().toStringUtf8(), lease, leader.getRev()),
          ElectionGrpc.getResignMethod(),
          resign);
      if (rng.chance(0.3)) {
        ProclaimRequest proclaim =
            ProclaimRequest.newBuilder()
                .setLeader(leader)
                .setValue(Messages.bytes(workload.newValue()))
                .build();
        client.call(
            ElectionGrpc.getProclaimMethod(), proclaim, client.anyTokens(), _ -> {}, _ -> {});
      }
    }

    private <Q> void hold(Claim claim, MethodDescriptor<Q, ?> release, Q request) {
      isWaiting = false;
      history.locks().told(claim, sentRevision);
      keys.list(queue);
      workload.sometime(
          400 * Workload.MILLI,
          () -> {
            history.locks().unlocks(claim);
            // An Unlock that is still under way would end the next hold of the same key.
            client.call(release, request, client.anyTokens(), _ -> begin(), _ -> startAnew());
          });
    }

    private void failed(Status status) {
      isWaiting = false;

      if ("mutex: session is expired".equals(status.getDescription()) && history.hasLease(lease)) {
        throw new Violation(
            Oracle.LOCK_KEPT, key() + " is told that its session has expired, but its lease lives");
      }
      if (lease == session.lease() && rng.chance(0.7)) {
        workload.sometime(
            rng.pick(List.of(0L, 20 * Workload.MILLI)), () -> new Attempt(queue, lease).send());
      } else {
        workload.after(CLEAN_UP_NANOS, this::giveUp);
      }
    }

    /** A key that is the first may stay: the answer that said so may have been lost. */
    private void giveUp() {
      KeyState.Pair left = history.newest().get(key());
      if (left == null) {
        begin();
      } else if (isCalm
          && left.modRevision() > sentRevision
          && !left.equals(history.newest().firstOf(queue))) {
        if (!workload.world().network().wasALinkFullWithin(COMMIT_NANOS)) {
          throw new Violation(Oracle.NO_LEFTOVERS, key() + " still waits after its call has ended");
        }
        workload.after(COMMIT_NANOS, this::giveUp);
      } else {
        startAnew();
      }
    }

    private void startAnew() {
      session.abandon(lease);
      begin();
    }

    private String key() {
      return queue + "/" + Long.toHexString(lease);
    }
  }
}
