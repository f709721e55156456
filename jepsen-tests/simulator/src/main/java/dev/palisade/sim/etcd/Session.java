package dev.palisade.sim.etcd;

import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseKeepAliveRequest;
import dev.palisade.proto.etcd.LeaseKeepAliveResponse;
import dev.palisade.proto.etcd.LeaseRevokeRequest;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The lease of a client, which it renews on a stream and replaces when it is gone. It checks each
 * answer of the stream. Not thread-safe.
 */
final class Session {
  /** A renewal that has no answer yet. */
  private record Renewal(long lease, long sentNanos, boolean wasAlive) {}

  private final EtcdClient client;
  private final Workload workload;
  private final ArrayDeque<Renewal> renewals = new ArrayDeque<>();
  private @Nullable Rpc<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream;
  private long lease;

  /** The one before, for which a late thread of the client may still send a renewal. */
  private long earlierLease;

  private boolean isGranting;

  Session(EtcdClient client) {
    this.client = client;
    workload = client.workload();
  }

  void begin() {
    workload.repeat(300 * Workload.MILLI, this::keep);
    workload.repeat(8 * Workload.SECOND, () -> abandon(lease));
  }

  /** 0 while it has none. */
  long lease() {
    return lease;
  }

  /** Never uses this lease again. It revokes the lease, or lets it run out. */
  void abandon(long old) {
    if (old == 0) {
      return;
    }
    forget(old);
    if (workload.rng().chance(0.8)) {
      client.call(
          LeaseGrpc.getLeaseRevokeMethod(),
          LeaseRevokeRequest.newBuilder().setID(old).build(),
          client.anyTokens(),
          _ -> require(!workload.history().hasLease(old), old, "lives after its revoke"),
          _ -> {});
    }
  }

  private void forget(long old) {
    if (lease == old) {
      earlierLease = old;
      lease = 0;
    }
  }

  private void keep() {
    if (stream != null
        && !renewals.isEmpty()
        && nowNanos() - renewals.getFirst().sentNanos > Workload.SECOND / 2) {
      stream.cancel(Status.CANCELLED);
    }
    if (lease == 0) {
      grant();
      return;
    }
    renew(lease);
    if (earlierLease != 0 && !workload.history().hasLease(earlierLease)) {
      renew(earlierLease);
      renew(lease);
      earlierLease = 0;
    }
  }

  private void grant() {
    if (isGranting) {
      return;
    }
    isGranting = true;
    long sentNanos = nowNanos();
    client.call(
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setTTL(workload.rng().between(2, 5)).build(),
        List.of(),
        granted -> {
          isGranting = false;
          lease = granted.getID();
          reliesOn(lease, granted.getTTL(), sentNanos);
        },
        _ -> isGranting = false);
  }

  private void renew(long id) {
    if (stream == null) {
      renewals.clear();
      stream =
          client.stream(LeaseGrpc.getLeaseKeepAliveMethod(), this::renewed, () -> stream = null);
    }
    renewals.addLast(new Renewal(id, nowNanos(), workload.history().hasLease(id)));
    stream.send(LeaseKeepAliveRequest.newBuilder().setID(id).build());
  }

  private void renewed(LeaseKeepAliveResponse answer) {
    long id = answer.getID();
    require(!renewals.isEmpty() && renewals.getFirst().lease == id, id, "is answered out of turn");
    Renewal asked = renewals.removeFirst();
    if (answer.getTTL() > 0) {
      require(asked.wasAlive, id, "is renewed after its end");
      reliesOn(id, answer.getTTL(), asked.sentNanos);
    } else {
      require(
          !workload.history().hasLease(id), id, "lives, but its holder is told that it is gone");
      forget(id);
    }
  }

  private void reliesOn(long id, long seconds, long sentNanos) {
    workload
        .world()
        .oracles()
        .holders()
        .renewed(id, "a client of etcd", seconds * Workload.SECOND, sentNanos);
  }

  private long nowNanos() {
    return workload.world().scheduler().nowNanos();
  }

  private static void require(boolean holds, long lease, String otherwise) {
    if (!holds) {
      throw new Violation(Oracle.KEEP_ALIVES, "lease " + lease + " " + otherwise);
    }
  }
}
