package dev.palisade.sim.lasting;

import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseKeepAliveRequest;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import java.util.function.LongConsumer;

/**
 * A lease that its holder renews after each third of its time. Once a settled leader has renewed it
 * in time, it must live, and every further renewal must be answered in time. Not thread-safe.
 */
final class RenewedLease {
  private final Clients clients;
  private final long seconds;
  private final long ttlNanos;
  private final Runnable lost;
  private long id;

  /** When the holder sent the last renewal that was answered; 0 until one was answered in time. */
  private long renewedNanos;

  private boolean isAbandoned;

  /**
   * @param lost runs if the lease ends while it may
   */
  RenewedLease(Clients clients, long seconds, Runnable lost) {
    this.clients = clients;
    this.seconds = seconds;
    this.lost = lost;
    ttlNanos = seconds * Conditions.SECOND;
  }

  void grant(LongConsumer granted) {
    clients.call(
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setTTL(seconds).build(),
        answer -> {
          id = answer.getID();
          renew();
          granted.accept(id);
        });
  }

  /** The holder sends nothing more. */
  void abandon() {
    isAbandoned = true;
  }

  private void renew() {
    if (isAbandoned) {
      return;
    }
    long sentNanos = clients.nowNanos();
    clients
        .calls()
        .within(
            Oracle.LEASE_LIVES,
            ttlNanos + clients.bounds().callNanos(),
            LeaseGrpc.getLeaseKeepAliveMethod(),
            LeaseKeepAliveRequest.newBuilder().setID(id).build(),
            answer -> answered(sentNanos, answer.getTTL() > 0),
            _ -> isAbandoned);
  }

  private void answered(long sentNanos, boolean lives) {
    if (isAbandoned) {
      return;
    }
    long now = clients.nowNanos();
    boolean isOwed = clients.tenure().isSettledSince(renewedNanos);
    if (isOwed && (!lives || now - sentNanos > clients.bounds().renewalNanos())) {
      throw new Violation(
          Oracle.LEASE_LIVES,
          "lease %d of %d s %s; its renewal was answered after %d ms"
              .formatted(
                  id,
                  seconds,
                  lives ? "lives" : "has ended",
                  (now - sentNanos) / Conditions.MILLI));
    }
    if (lives) {
      clients
          .world()
          .oracles()
          .holders()
          .renewed(id, "the holder of lease " + id, ttlNanos, sentNanos);
      renewedNanos = isOwed || now - sentNanos <= ttlNanos / 3 ? sentNanos : 0;
      clients.after(sentNanos + ttlNanos / 3 - now, this::renew);
    } else {
      lost.run();
    }
  }
}
