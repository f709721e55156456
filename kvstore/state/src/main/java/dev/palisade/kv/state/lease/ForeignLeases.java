package dev.palisade.kv.state.lease;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Rights;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.MembershipRow;
import java.util.Collection;

/**
 * The rule for leases without an owner in a state that came from etcd, which records no owners: a
 * caller may renew such a lease, or attach something to it, only if it may write all of its keys.
 * Not thread-safe.
 */
public record ForeignLeases(
    boolean isFromEtcd, MembershipRow membership, Leases leases, LeasedKeys leased) {
  /**
   * Whether the rule keeps these rights from a lease, by the keys that the store has. It skips each
   * range that they allow, so the work does not grow with the keys.
   */
  public boolean bars(long lease, Rights rights) {
    byte[] from = isInForce() && !rights.isAdmin() && covers(lease) ? new byte[0] : null;
    while (from != null && leased.firstFrom(lease, from) instanceof byte[] key) {
      Interval allowed = rights.allowedAround(Verb.WRITE, key);
      if (allowed == null) {
        return true;
      }
      from = allowed.toExclusive();
    }
    return false;
  }

  /** Whether it {@link #bars} a caller from one of these leases. */
  public boolean barsAny(Collection<Long> ids, Caller caller, Policy policy) {
    if (!policy.isEnforced() || !isInForce()) {
      return false;
    }
    Rights rights = policy.rightsOf(caller);
    return ids.stream().anyMatch(id -> bars(id, rights));
  }

  /** Whether the rule reads the store to judge this request. */
  public boolean readsRows(Request request, Policy policy) {
    return policy.isEnforced()
        && isInForce()
        && Needs.of(request).stream()
            .anyMatch(need -> need instanceof Need.HoldOfLease(var lease) && covers(lease))
        && !policy.rightsOf(request.caller()).isAdmin();
  }

  private boolean isInForce() {
    return isFromEtcd && membership.rules().keepsRightsOfEtcdLeases() && leases.shares().of("") > 0;
  }

  private boolean covers(long id) {
    return leases.find(id) instanceof Lease lease && lease.owner.isEmpty() && !lease.isEnding;
  }
}
