package dev.palisade.kv.edge;

import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Reading;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.lease.Leases;
import dev.palisade.kv.edge.lock.AwaitedLock;
import dev.palisade.kv.edge.lock.LockLookup;
import dev.palisade.kv.edge.lock.LockWaiters;
import dev.palisade.kv.edge.lock.ObservedLock;
import dev.palisade.kv.edge.read.AccessLookup;
import dev.palisade.kv.edge.read.Lookups;
import dev.palisade.kv.edge.read.QuotaLookup;
import dev.palisade.kv.edge.session.KeepAlive;
import dev.palisade.kv.edge.session.SessionExpiry;
import dev.palisade.proto.kv.Operation;
import org.jspecify.annotations.Nullable;

/**
 * Passes the operations that neither change the state nor read keys or fences to their subjects.
 */
final class Readings {
  private final Reads reads;
  private final Lookups lookups;
  private final SessionExpiry sessions;
  private final Leases leases;
  private final LockWaiters lockWaiters;

  Readings(
      Reads reads,
      Lookups lookups,
      SessionExpiry sessions,
      Leases leases,
      LockWaiters lockWaiters) {
    this.reads = reads;
    this.lookups = lookups;
    this.sessions = sessions;
    this.leases = leases;
    this.lockWaiters = lockWaiters;
  }

  /** Creates the operation; null if it is of another kind. */
  @Nullable Reading of(Operation operation, Arrival arrival) {
    return switch (operation.getRequestCase()) {
      case KEEP_ALIVE -> new KeepAlive(operation, arrival, reads, sessions);
      case RENEW_LEASES -> leases.renewal(operation, arrival);
      case LEASE_TIME_TO_LIVE, LIST_LEASES -> leases.lookup(operation, arrival);
      case AWAIT -> new AwaitedLock(operation, arrival, reads, lockWaiters);
      case OBSERVE -> new ObservedLock(operation, arrival, reads, lockWaiters);
      case LIST_PLACES -> new LockLookup(operation, arrival, reads);
      case LIST_ACCESS, WHO -> new AccessLookup(operation, arrival, reads, lookups);
      case LIST_QUOTAS -> new QuotaLookup(operation, arrival, reads);
      default -> null;
    };
  }
}
