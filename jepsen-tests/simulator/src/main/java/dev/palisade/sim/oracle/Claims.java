package dev.palisade.sim.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Compares what applications believe about their locks and leaderships with each other, and with
 * the applied log after each command. Not thread-safe.
 */
public final class Claims {
  /** The shares of all holders of one lock add up to at most this. */
  public static final int WHOLE = 60;

  /**
   * No fence has its tokens, so its holders are compared only with each other. Its keys lie behind
   * every range that other clients delete, because such a deletion takes the lock away.
   */
  public static final String ETCD_LOCK = "z-lock";

  /** What an application believes about a lock that it got. */
  public enum Belief {
    /** The client says that the lock is certainly held. */
    HELD,
    /** The client is no longer sure, and has not called the listener. */
    NOT_TOLD,
    /** The process, or its listener, has had no chance to run. */
    NOT_RUNNING,
    /** The application has released the lock, or was told of its loss. */
    OVER
  }

  /** An application that got a lock. */
  public interface Holder {
    /** What it believes at this moment. */
    Belief belief();
  }

  private record Claim(String who, String lock, long token, int share, Holder holder) {}

  private final Function<String, List<Long>> liveTokens;
  private final List<Claim> open = new ArrayList<>();

  Claims(Function<String, List<Long>> liveTokens) {
    this.liveTokens = liveTokens;
  }

  /**
   * An application got a lock.
   *
   * @param share {@link #WHOLE} if nobody else may hold the lock; less for readers and permits
   */
  public void add(String who, String lock, long token, int share, Holder holder) {
    open.add(new Claim(who, lock, token, share, holder));
    check();
  }

  /** Throws a {@link Violation} if an application is wrong now. */
  public void check() {
    open.removeIf(claim -> claim.holder.belief() == Belief.OVER);
    TreeMap<String, Integer> shares = new TreeMap<>();
    for (Claim claim : open) {
      Belief belief = claim.holder.belief();
      if (belief == Belief.HELD && shares.merge(claim.lock, claim.share, Integer::sum) > WHOLE) {
        throw new Violation(
            Oracle.MUTUAL_EXCLUSION,
            "%s holds lock %s with token %d, although its other holders leave no room for it"
                .formatted(claim.who, claim.lock, claim.token));
      }
      if (belief != Belief.NOT_RUNNING
          && !claim.lock.equals(ETCD_LOCK)
          && !liveTokens.apply(claim.lock).contains(claim.token)) {
        throw new Violation(
            Oracle.HOLDERS_KNOW,
            "token %d of lock %s has ended, but %s %s"
                .formatted(
                    claim.token,
                    claim.lock,
                    claim.who,
                    belief == Belief.HELD ? "relies on it" : "was not told"));
      }
    }
  }
}
