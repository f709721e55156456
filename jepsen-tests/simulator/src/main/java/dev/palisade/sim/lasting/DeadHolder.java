package dev.palisade.sim.lasting;

import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.LockRequest;
import dev.palisade.sim.etcd.Messages;
import dev.palisade.sim.oracle.Oracle;
import org.jspecify.annotations.Nullable;

/**
 * A client takes a lock and dies, while another waits for the lock and then keeps it. Not
 * thread-safe.
 */
final class DeadHolder {
  private final Clients clients;
  private int attempts;
  private boolean hasPassedOn;

  DeadHolder(Clients clients) {
    this.clients = clients;
  }

  void begin() {
    new Attempt().begin();
  }

  boolean hasPassedOn() {
    return hasPassedOn;
  }

  /**
   * A lease may end in an election, or before its grant is answered. Then both take longer ones.
   */
  private final class Attempt {
    private final int number = ++attempts;
    private final ProgressBounds bounds = clients.bounds();
    private final long seconds = number * bounds.leaseSeconds() + clients.rng().below(6);
    private final RenewedLease holder = new RenewedLease(clients, seconds, this::giveUp);
    private final RenewedLease waiter =
        new RenewedLease(clients, number * bounds.leaseSeconds(), this::giveUp);
    private Deadlines.@Nullable Due handover;

    void begin() {
      waiter.grant(next -> holder.grant(first -> take(first, next)));
    }

    /** It writes a key, and reads whether that is the first. */
    private void take(long first, long next) {
      clients
          .calls()
          .within(
              Oracle.CALL_ANSWERED,
              2 * bounds.callNanos(),
              LockGrpc.getLockMethod(),
              request(first),
              _ -> {
                holds(first, 1);
                die(next);
              },
              _ -> isGivenUp());
    }

    private void die(long next) {
      if (isGivenUp()) {
        return;
      }
      holder.abandon();
      Deadlines.Due due =
          clients
              .deadlines()
              .expect(
                  Oracle.LOCK_PASSES,
                  "the lock of a dead holder with a lease of " + seconds + " s",
                  bounds.handoverNanos(seconds));
      handover = due;
      clients
          .calls()
          .repeat(
              0,
              LockGrpc.getLockMethod(),
              request(next),
              _ -> {
                holds(next, 2);
                due.met();
                hasPassedOn |= !isGivenUp();
              },
              _ -> isGivenUp());
    }

    private void holds(long lease, int place) {
      clients.world().oracles().holders().granted("/lock" + number, true, lease, place, place);
    }

    private void giveUp() {
      holder.abandon();
      waiter.abandon();
      if (handover != null) {
        handover.met();
      }
      if (!hasPassedOn) {
        new Attempt().begin();
      }
    }

    private boolean isGivenUp() {
      return number < attempts;
    }

    private LockRequest request(long lease) {
      return LockRequest.newBuilder()
          .setName(Messages.bytes("/lock" + number))
          .setLease(lease)
          .build();
    }
  }
}
