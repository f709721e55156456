package dev.palisade.kv.state.lease;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leases in the order in which this process learned of them. Clients choose ids, so an id does
 * not show whether a lease is new. The order is not part of the state. Not thread-safe.
 */
public final class GrantOrder {
  private @Nullable Lease newest;
  private long lastOrdinal;

  /** A lease and its number in this order, from 1. */
  public record Numbered(long ordinal, LeaseView lease) {}

  /** Up to this many leases with higher numbers than this one, the oldest first. */
  public List<Numbered> after(long ordinal, int limit) {
    Lease first = null;
    for (Lease at = newest; at != null && at.ordinal > ordinal; at = at.older) {
      first = at;
    }
    List<Numbered> found = new ArrayList<>();
    for (Lease at = first; at != null && found.size() < limit; at = at.newer) {
      found.add(new Numbered(at.ordinal, at.view()));
    }
    return found;
  }

  void add(Lease lease) {
    lease.ordinal = ++lastOrdinal;
    lease.older = newest;
    if (newest != null) {
      newest.newer = lease;
    }
    newest = lease;
  }

  void remove(Lease lease) {
    if (lease.older != null) {
      lease.older.newer = lease.newer;
    }
    if (lease.newer != null) {
      lease.newer.older = lease.older;
    } else {
      newest = lease.older;
    }
  }
}
