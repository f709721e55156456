package dev.palisade.client.internal.engine;

/** Why a holder can no longer be sure of its lease. */
public enum LeaseLoss {
  /** No renewal was answered in time. */
  NOT_RENEWED,
  /** The wall clock went ahead of the monotonic one: the machine slept, or its clock was set. */
  CLOCK_JUMPED,
  /** The holder's own probe said that it makes no progress, so the lease was not renewed. */
  PROBE_FAILED,
  /** The store says that the lease has ended. */
  ENDED,
  /** The client was closed. */
  CLIENT_CLOSED,
  /** Another cluster answers, or one that was restored from a backup without the lease. */
  CLUSTER_CHANGED
}
