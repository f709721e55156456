package dev.palisade.kv.state.lease;

import dev.palisade.kv.state.command.Limits;

/** How many leases one command may end, by what is attached to them. Not thread-safe. */
public final class ExpiryBudget {
  /** How many keys cost as much as a place: both limits are reached at the same time. */
  private static final long PLACE_COST = Limits.DELETED_KEYS / Limits.LEASE_PLACES;

  private int leases;
  private long attached;
  private long keyBytes;

  /** Counts a lease; returns whether all so far fit. The first fits with any size. */
  public boolean take(Lease lease) {
    attached += lease.keys + PLACE_COST * lease.placeCount();
    keyBytes += lease.keyBytes;
    return ++leases == 1
        || (attached <= Limits.DELETED_KEYS && keyBytes <= Limits.DELETED_KEY_BYTES);
  }
}
