package dev.palisade.client;

import dev.palisade.client.internal.engine.LeaseLoss;

/** Why a lease, a lock or a leadership was lost. */
public enum LossReason {
  /** The store answered no renewal in time, so another client may get it soon. */
  NOT_RENEWED,
  /** This machine slept, or its clock was set: it is unknown how much time has passed. */
  CLOCK_JUMPED,
  /** The holder's own probe reported that it makes no progress, so it was not renewed. */
  PROBE_FAILED,
  /** The store has ended the lease, because it expired or was revoked. */
  ENDED,
  /**
   * Somebody took the lock away with {@link Fences#forceGrant}, or deleted the key of an etcd lock.
   */
  TAKEN,
  /** The client was closed. */
  CLIENT_CLOSED,
  /** Another cluster answers at the client's endpoints, or a restore has ended it. */
  CLUSTER_CHANGED;

  static LossReason of(LeaseLoss loss) {
    return switch (loss) {
      case NOT_RENEWED -> NOT_RENEWED;
      case CLOCK_JUMPED -> CLOCK_JUMPED;
      case PROBE_FAILED -> PROBE_FAILED;
      case ENDED -> ENDED;
      case CLIENT_CLOSED -> CLIENT_CLOSED;
      case CLUSTER_CHANGED -> CLUSTER_CHANGED;
    };
  }
}
