package dev.palisade.client;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Asks whether a holder still has its lock, and asks again until the store answers. A forced grant
 * ends the place but not the lease; so do a restore, and the deletion of the holder's key.
 *
 * <p>The renewal itself confirms a native lock, so that needs a question only after a doubt. The
 * question about an etcd lock shares its message with each renewal. Its loss waits briefly for the
 * answer to the renewal, which knows better why a lock has ended with its lease. Answers come on
 * the keeper's thread.
 */
final class TakenCheck {
  private static final long PAUSE_MILLIS = 250;

  private final KeptLeases leases;
  private final LockKind kind;
  private final KeptLease lease;
  private final LockKind.Place place;

  /** Counts the runs, so that only the newest one is repeated. */
  private final AtomicInteger runs = new AtomicInteger();

  private boolean isRenewing;
  private @Nullable LossReason found;

  TakenCheck(KeptLeases leases, LockKind kind, KeptLease lease, LockKind.Place place) {
    this.leases = leases;
    this.kind = kind;
    this.lease = lease;
    this.place = place;
  }

  /** A renewal is about to be sent. */
  void renewing() {
    if (ticket() == 0) {
      isRenewing = true;
      ask();
    }
  }

  /** The ticket that renewals ask about; 0 for an etcd lock. */
  long ticket() {
    return kind instanceof LockOfFence ? place.ticket() : 0;
  }

  void ask() {
    ask(runs.incrementAndGet());
  }

  /** The lease lives on. */
  void renewed() {
    isRenewing = false;
    if (found != null) {
      lease.end(found);
    }
  }

  private void lose(LossReason reason) {
    found = reason;
    if (isRenewing) {
      leases.platform().after(PAUSE_MILLIS, () -> lease.end(reason));
    } else {
      lease.end(reason);
    }
  }

  private void ask(int run) {
    if (run == runs.get() && lease.isHeld()) {
      var unused =
          leases
              .renewals()
              .start(kind.check(lease.id(), leases.clusterOf(lease), place))
              .whenComplete((answer, failure) -> onAnswer(run, answer, failure));
    }
  }

  private void onAnswer(int run, LockKind.Place answer, @Nullable Throwable failure) {
    if (failure == null) {
      if (answer.token() == 0) {
        lose(LossReason.TAKEN);
      }
    } else if (failure instanceof LeaseLostException lost) {
      lose(lost.reason());
    } else if (failure instanceof ClusterChangedException) {
      lose(LossReason.CLUSTER_CHANGED);
    } else if (Refusals.isTemporary(failure)) {
      long pauseMillis = Refusals.pauseMillis(failure, PAUSE_MILLIS, leases.platform());
      leases.platform().after(pauseMillis, () -> ask(run));
    } else {
      Refusals.warnIfPermanent("tell a holder whether it still has its lock", failure);
    }
  }
}
