package dev.palisade.sim.etcd;

import static dev.palisade.sim.oracle.OneNameOracle.LOCK;

import dev.palisade.kv.state.lock.Place;
import dev.palisade.proto.kv.LockMode;
import dev.palisade.sim.world.Rng;

/**
 * Takes the native lock under a name that each {@link Contender} uses too. Every attempt has a
 * lease that it does not renew. Not thread-safe.
 */
final class NativeContender {
  private static final long TTL_MILLIS = 6_000;
  private static final long LOOK_NANOS = 20 * Workload.MILLI;

  private final Workload workload;
  private final Rng rng;
  private final NativeClient client;

  NativeContender(Workload workload, String user) {
    this.workload = workload;
    rng = workload.rng();
    client = new NativeClient(workload, user);
  }

  void begin() {
    workload.sometime(
        50 * Workload.MILLI,
        () ->
            client.change(
                call -> call.getGrantLeaseBuilder().setTtlMillis(TTL_MILLIS),
                result -> {
                  if (result == null) {
                    begin();
                  } else {
                    acquire(result.getGrantLease().getLease());
                  }
                }));
  }

  private void acquire(long lease) {
    client.change(
        call ->
            call.getAcquireBuilder()
                .setLock(LOCK)
                .setLease(lease)
                .setMode(rng.chance(0.2) ? LockMode.SHARED : LockMode.EXCLUSIVE)
                .setOnlyIfFree(rng.chance(0.1)),
        result -> {
          if (result == null) {
            revoke(lease);
          } else {
            await(lease, result.getAcquire().getTicket());
          }
        });
  }

  /** It reads the history, because only the log is judged. */
  private void await(long lease, long ticket) {
    Place place = workload.history().machine().ownership().place(LOCK, ticket);
    if (place == null || workload.isOver() || rng.chance(0.002)) {
      revoke(lease);
    } else if (place.isHeld()) {
      workload.count("native turn");
      workload.after(rng.around(100 * Workload.MILLI), () -> release(lease, ticket));
    } else {
      workload.after(LOOK_NANOS, () -> await(lease, ticket));
    }
  }

  private void release(long lease, long ticket) {
    if (rng.chance(0.5)) {
      revoke(lease);
    } else {
      client.change(
          call -> call.getLeaveBuilder().setLock(LOCK).setTicket(ticket), _ -> revoke(lease));
    }
  }

  private void revoke(long lease) {
    client.change(call -> call.getRevokeLeaseBuilder().setLease(lease), _ -> begin());
  }
}
