package dev.palisade.kv.model;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.LockShare.Mode;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.FenceState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** All places in all locks of {@link NaiveModel}, in the order in which they came. */
final class NaiveLocks {
  private static final String ETCD_HOLDER = "a client of etcd, with a key NAME/LEASE";

  private final NaiveFences fences;
  private final List<NaivePlace> places = new ArrayList<>();

  /** Whether a lease is nearly over. */
  LongPredicate isNearlyOver = _ -> false;

  /** Whether the etcd lock of a name keeps the native one from being granted. */
  Predicate<String> hasKeys = _ -> false;

  /** How many locks the current command may still grant to those who wait. */
  int grantsLeft;

  NaiveLocks(NaiveFences fences) {
    this.fences = fences;
  }

  static final class NaivePlace {
    final long ticket;
    final Command.Acquire acquire;

    /** 0 while it waits. */
    long token;

    /** When it got the lock. */
    long sinceHlc;

    /** Above 0 only for the claim of a client of etcd. */
    int checksLeft;

    NaivePlace(long ticket, Command.Acquire acquire) {
      this.ticket = ticket;
      this.acquire = acquire;
    }
  }

  /** Makes revisions. */
  interface Revisions {
    long next();

    long hlc();
  }

  List<NaivePlace> all() {
    return places;
  }

  List<NaivePlace> holders(String lock) {
    return places.stream().filter(each -> isIn(each, lock) && each.token > 0).toList();
  }

  List<NaivePlace> waiters(String lock) {
    return places.stream().filter(each -> isIn(each, lock) && each.token == 0).toList();
  }

  private static boolean isIn(NaivePlace place, String lock) {
    return place.acquire.lock().equals(lock);
  }

  @Nullable NaivePlace find(String lock, long ticket) {
    return places.stream()
        .filter(each -> isIn(each, lock) && each.ticket == ticket)
        .findFirst()
        .orElse(null);
  }

  @Nullable NaivePlace holder(Guard guard) {
    return holders(guard.fence()).stream()
        .filter(each -> each.token == guard.token())
        .findFirst()
        .orElse(null);
  }

  /** A fence whose holder is the newest that still has the lock, if anybody has it. */
  FenceState withLiveHolder(FenceState fence) {
    List<NaivePlace> holders = holders(fence.fence());
    if (holders.isEmpty()) {
      return fence;
    }
    NaivePlace newest = Collections.max(holders, Comparator.comparingLong(each -> each.token));
    return new FenceState(
        fence.fence(),
        FenceKind.MINTED,
        newest.token,
        newest.acquire.holder(),
        newest.sinceHlc,
        false);
  }

  /** What a client that does not get the lock is told. */
  FenceState obstacleOf(String lock) {
    FenceState fence = fences.states.get(lock);
    boolean isWantedByEtcd =
        hasKeys.test(lock) || waiters(lock).stream().anyMatch(each -> each.checksLeft > 0);
    return fence == null || (withLiveHolder(fence).released() && isWantedByEtcd)
        ? new FenceState(lock, FenceKind.MINTED, 0, ETCD_HOLDER, 0, false)
        : withLiveHolder(fence);
  }

  /** Ends the claims that nobody has renewed. */
  void checkClaims() {
    places.removeIf(each -> each.checksLeft == 1);
    places.forEach(each -> each.checksLeft = Math.max(0, each.checksLeft - 1));
  }

  void removeHolder(Guard guard) {
    places.removeIf(each -> isIn(each, guard.fence()) && each.token == guard.token());
  }

  /** Whether a request could hold its lock together with the current holders. */
  boolean fits(Command.Acquire acquire) {
    if (hasKeys.test(acquire.lock())) {
      return false;
    }
    List<NaivePlace> holders = holders(acquire.lock());
    if (holders.isEmpty()) {
      return !fences.isLive(acquire.lock());
    }
    LockShare share = acquire.share();
    long taken = holders.stream().mapToLong(each -> each.acquire.share().permits()).sum();
    boolean isSameMode =
        holders.stream().allMatch(each -> each.acquire.share().mode() == share.mode());
    return isSameMode
        && (share.mode() == Mode.SHARED
            || share.mode() == Mode.PERMITS && taken + share.permits() <= share.limit());
  }

  /** The waiting clients that are probably still alive. */
  List<NaivePlace> candidates(String lock) {
    return waiters(lock).stream().filter(each -> !isNearlyOver.test(each.acquire.lease())).toList();
  }

  /** The first in the queue gets the lock, and then the next, as long as they fit. */
  void passOn(String lock, Revisions revisions) {
    for (NaivePlace first : candidates(lock)) {
      if (first.checksLeft > 0 || !fits(first.acquire) || grantsLeft == 0) {
        return;
      }
      grantsLeft--;
      grant(first, revisions);
    }
  }

  void grant(NaivePlace place, Revisions revisions) {
    long token = revisions.next();
    fences.mint(
        new FenceState(
            place.acquire.lock(),
            FenceKind.MINTED,
            token,
            place.acquire.holder(),
            revisions.hlc(),
            false));
    place.token = token;
    place.sinceHlc = revisions.hlc();
  }
}
