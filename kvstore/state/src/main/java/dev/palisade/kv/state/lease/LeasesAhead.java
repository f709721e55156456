package dev.palisade.kv.state.lease;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.state.command.Command;
import java.util.List;
import java.util.TreeMap;

/**
 * What committed entries, which are not completely applied, may do to leases and to the rights of
 * their holders. Other renewals have the same answer before and after them, so they need not wait.
 * Not thread-safe.
 */
public final class LeasesAhead {
  private static final int MOST_NAMED = 20_000;

  // Each with the index of the last entry that names it.
  private final TreeMap<Long, Long> shortened = new TreeMap<>();
  private final TreeMap<Long, Long> granted = new TreeMap<>();
  private final TreeMap<String, Long> owners = new TreeMap<>();
  private final TreeMap<String, Long> principals = new TreeMap<>();
  private final TreeMap<String, Long> roles = new TreeMap<>();
  private final List<TreeMap<?, Long>> named =
      List.of(shortened, granted, owners, principals, roles);

  // The index of the last entry of each kind.
  private long picksIdAt;
  private long addsCertificateAt;
  private long concernsAllAt;

  private long appliedIndex;

  /** Adds the command of an entry; indexes rise. */
  public void add(Command command, long index) {
    switch (command) {
      case Command.LeaseCommand ofLease -> addOfLease(ofLease, index);
      case Command.Txn txn when txn.endLease() != 0 -> shortened.put(txn.endLease(), index);
      case Command.EndHoldings(var principal) -> owners.put(principal, index);
      case Command.AccessCommand change -> addOfAccess(change, index);
      case Command.ChangeAccessIf(_, var change, _) -> addOfAccess(change, index);
      default -> {
        return;
      }
    }
    if (named.stream().mapToInt(TreeMap::size).sum() > MOST_NAMED) {
      concernsAllAt = index;
      named.forEach(TreeMap::clear);
    }
  }

  private void addOfLease(Command.LeaseCommand command, long index) {
    switch (command) {
      case Command.RevokeLease revoke -> shortened.put(revoke.lease(), index);
      case Command.RevokeLeases(var ids) -> ids.forEach(id -> shortened.put(id, index));
      case Command.ExpireLeases expire ->
          expire.leases().forEach(each -> shortened.put(each.lease(), index));
      case Command.CheckpointLeases checkpoint ->
          checkpoint.leases().forEach(each -> shortened.put(each.lease(), index));
      case Command.GrantLeaseAs grant when grant.lease() != 0 -> granted.put(grant.lease(), index);
      case Command.GrantLease _, Command.GrantLeaseAs _ -> picksIdAt = index;
      case Command.SpareAcquire spare when spare.ttlMillis() != 0 ->
          granted.put(spare.acquire().lease(), index);
      case Command.SpareAcquire _, Command.RenewLeases _ -> {}
    }
  }

  private void addOfAccess(Command.AccessCommand command, long index) {
    switch (command) {
      case Command.PutRole(var role) -> roles.put(role.name(), index);
      case Command.DropRole(var role) -> roles.put(role, index);
      case Command.PutPrincipal(var principal, _) -> principals.put(principal, index);
      case Command.DropPrincipal(var principal) -> principals.put(principal, index);
      case Command.DropCredential(var principal, _) -> principals.put(principal, index);
      case Command.AddCredential(var principal, var credential) -> {
        principals.put(principal, index);
        if (credential instanceof Credential.Certificate) {
          addsCertificateAt = index;
        }
      }
      case Command.EnforceRoles _ -> concernsAllAt = index;
    }
  }

  /** Whether they may begin, shorten or end this lease. */
  public boolean concern(long id, Leases leases) {
    Lease lease = leases.find(id);
    return lease == null || lease.isEnding
        ? granted.containsKey(id) || (picksIdAt > appliedIndex && leases.ids().mayPick(id))
        : shortened.containsKey(id) || owners.containsKey(lease.owner);
  }

  /** Whether they may change who this caller is, or what it may do. */
  public boolean concern(Caller caller, Policy policy) {
    if (concernsAllAt > appliedIndex) {
      return true;
    }
    if (!policy.isEnforced() || (principals.isEmpty() && roles.isEmpty())) {
      return false;
    }
    Principal principal = policy.principal(caller.owner());
    return principal == null
        || principals.containsKey(principal.name())
        || principal.roles().stream().anyMatch(roles::containsKey)
        || (addsCertificateAt > appliedIndex && Policy.isByCommonName(caller));
  }

  /** Forgets the entries up to this index. */
  public void applied(long index) {
    appliedIndex = index;
    named.forEach(each -> each.values().removeIf(at -> at <= index));
  }
}
