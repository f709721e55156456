package dev.palisade.kv.state.lease;

import dev.palisade.kv.state.command.Command;
import java.util.TreeSet;

/**
 * What committed entries, which are not completely applied, may do to leases. A renewal of other
 * leases has the same answer before and after them, so it need not wait. Not thread-safe.
 */
public final class LeasesAhead {
  private static final int MOST_NAMED = 20_000;

  private final TreeSet<Long> named = new TreeSet<>();
  private boolean picksIds;
  private boolean concernsAll;

  public void add(Command command) {
    switch (command) {
      case Command.LeaseCommand ofLease -> addOfLease(ofLease);
      case Command.EndHoldings _, Command.AccessCommand _, Command.ChangeAccessIf _ ->
          concernsAll = true;
      default -> {}
    }
    if (named.size() > MOST_NAMED) {
      concernsAll = true;
      named.clear();
    }
  }

  private void addOfLease(Command.LeaseCommand command) {
    switch (command) {
      case Command.RevokeLease revoke -> named.add(revoke.lease());
      case Command.ExpireLeases expire -> expire.leases().forEach(each -> named.add(each.lease()));
      case Command.CheckpointLeases checkpoint ->
          checkpoint.leases().forEach(each -> named.add(each.lease()));
      case Command.GrantLeaseAs grant when grant.lease() != 0 -> named.add(grant.lease());
      case Command.GrantLease _, Command.GrantLeaseAs _ -> picksIds = true;
      case Command.RenewLeases _ -> {}
    }
  }

  /** Whether they may begin, shorten or end this lease, or change who may use it. */
  public boolean concern(long lease, boolean exists) {
    return concernsAll || named.contains(lease) || (picksIds && !exists);
  }

  public void clear() {
    named.clear();
    picksIds = false;
    concernsAll = false;
  }
}
