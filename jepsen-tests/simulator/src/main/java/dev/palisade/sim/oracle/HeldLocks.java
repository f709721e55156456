package dev.palisade.sim.oracle;

import java.util.ArrayList;
import java.util.List;

/** Keeps {@link Oracle#LOCK_KEPT} for etcd's locks and elections. Not thread-safe. */
public final class HeldLocks {
  /**
   * What a client was told.
   *
   * @param createRevision of its key; 0 if the answer does not say
   */
  public record Claim(String queue, String key, long lease, long createRevision) {
    boolean holdsIn(KeyState state) {
      KeyState.Pair first = state.firstOf(queue);
      return first != null
          && first.key().equals(key)
          && (createRevision == 0 || first.createRevision() == createRevision);
    }
  }

  private final KeyHistory history;
  private final List<Claim> claims = new ArrayList<>();

  HeldLocks(KeyHistory history) {
    this.history = history;
  }

  /** A call that was sent at this revision says that its client holds the lock. */
  public void told(Claim claim, long sentRevision) {
    if (!claim.holdsIn(history.at(sentRevision))
        && history.after(sentRevision).values().stream().noneMatch(claim::holdsIn)) {
      throw new Violation(
          Oracle.LOCK_KEPT,
          "%s was told that it holds its lock, which it never did during the call"
              .formatted(claim.key));
    }
    claims.add(claim);
    check();
  }

  /** The client begins to unlock. */
  public void unlocks(Claim claim) {
    claims.remove(claim);
  }

  void check() {
    claims.removeIf(claim -> !history.hasLease(claim.lease));
    for (Claim claim : claims) {
      if (!claim.holdsIn(history.newest())) {
        throw new Violation(
            Oracle.LOCK_KEPT,
            "%s has lost its lock, although it has not unlocked and its lease lives"
                .formatted(claim.key));
      }
    }
  }
}
