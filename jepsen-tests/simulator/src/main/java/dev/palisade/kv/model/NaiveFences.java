package dev.palisade.kv.model;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.command.Outcome.Fenced.Reason;
import dev.palisade.kv.state.command.StepResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The fences and protections of {@link NaiveModel}: the rules of docs/build/fences.md, one by one.
 */
final class NaiveFences {
  final TreeMap<String, FenceState> states = new TreeMap<>();
  private final int most;
  final NaiveLocks locks = new NaiveLocks(this);
  final NaivePast past = new NaivePast();
  final TreeMap<byte[], String> protections = new TreeMap<>(Arrays::compareUnsigned);

  /** The lock that protects each prefix. */
  final TreeMap<byte[], LockKeys> lockedPrefixes = new TreeMap<>(Arrays::compareUnsigned);

  /** Whether the rules of the feature level that drains apply. */
  boolean drains;

  /** Whether only real proofs pass a protection, and only a forced grant takes a lock. */
  boolean isStrict;

  NaiveFences(int most) {
    this.most = most;
  }

  /** Refuses the command if a limit is reached. */
  void noRoomIf(boolean condition) {
    if (condition) {
      throw new RefusedException(drains ? new Outcome.NoRoom("") : new Outcome.Invalid(""));
    }
  }

  /** Whether a principal that has so much must leave what is free to others. */
  boolean hasItsShare(String owner, long has, long free) {
    return drains && !owner.isEmpty() && has > 0 && has >= 4 * free;
  }

  /** The first check of a command that may add this fence. */
  void requireRoomAtOnce(String fence) {
    noRoomIf(!drains && isFullWithout(fence));
  }

  /** The last check of such a command. */
  void makeRoom(String fence) {
    if (isFullWithout(fence)) {
      states.keySet().stream()
          .filter(name -> !isLive(name) && locks.waiters(name).isEmpty())
          .filter(name -> !protections.containsValue(name))
          .sorted(Comparator.comparingLong(this::freeSince))
          .limit(Math.max(1, most / 20))
          .toList()
          .forEach(this::forget);
    }
    noRoomIf(isFullWithout(fence));
  }

  private boolean isFullWithout(String fence) {
    return states.size() >= most && !states.containsKey(fence);
  }

  private long freeSince(String fence) {
    return past.of(fence).tokens().stream()
        .mapToLong(each -> Math.max(each.token(), each.lastRevision()))
        .max()
        .orElse(Objects.requireNonNull(states.get(fence)).currentToken());
  }

  void forget(String fence) {
    states.remove(fence);
    past.forget(fence);
  }

  /** The current command is refused, and its changes are dropped. */
  static final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient Outcome.Refused refusal;

    RefusedException(Outcome.Refused refusal) {
      this.refusal = refusal;
    }

    Outcome.Refused refusal() {
      return refusal;
    }
  }

  void setMark(String fence, long mark, long hlc) {
    states.put(fence, new FenceState(fence, FenceKind.EXTERNAL, mark, "", hlc, false));
  }

  void mint(FenceState state) {
    states.put(state.fence(), state);
    past.minted(state);
  }

  void release(String fence) {
    states.computeIfPresent(
        fence,
        (name, state) ->
            new FenceState(
                name,
                state.kind(),
                state.currentToken(),
                state.holder(),
                state.sinceHlc(),
                true,
                state.parent()));
  }

  /** The fence of a token, that of its parent, and so on. */
  List<FenceState> withParents(Guard token) {
    List<FenceState> all = new ArrayList<>();
    for (Guard at = token; at != null; ) {
      FenceState state = Objects.requireNonNull(states.get(at.fence()));
      all.add(state);
      at = state.currentToken() == at.token() ? state.parent() : null;
    }
    return all;
  }

  /** Whether the store accepts some token of this fence. */
  boolean isLive(String fence) {
    FenceState state = states.get(fence);
    return state != null
        && (refusalOf(new Guard(fence, state.currentToken())) == null
            || !locks.holders(fence).isEmpty()
            || state.kind() == FenceKind.EXTERNAL);
  }

  /** What a transaction reads of a fence. */
  StepResult.Fence read(String fence, long revision) {
    return StepResult.Fence.of(
        isLive(fence) ? locks.withLiveHolder(Objects.requireNonNull(states.get(fence))) : null,
        revision);
  }

  /** Ends a live token; others may stay live. */
  void release(Guard guard) {
    FenceState state = states.get(guard.fence());
    if (state != null && state.currentToken() == guard.token()) {
      release(guard.fence());
    }
  }

  void checkGuards(List<Guard> guards) {
    for (Guard guard : guards) {
      Fenced refusal = refusalOf(guard);
      if (refusal != null) {
        throw new RefusedException(refusal);
      }
    }
  }

  @Nullable Fenced refusalOf(Guard guard) {
    FenceState state = states.get(guard.fence());
    FenceState shown =
        state != null ? state : new FenceState(guard.fence(), FenceKind.MINTED, 0, "", 0, false);
    Reason reason = reasonOf(guard, state);
    if (reason == null && state != null && state.currentToken() == guard.token()) {
      Guard parent = state.parent();
      reason = parent != null && hasEnded(parent) ? Reason.PARENT_ENDED : null;
    }
    return reason == null ? null : new Fenced(reason, guard.token(), shown);
  }

  private boolean hasEnded(Guard parent) {
    FenceState state = states.get(parent.fence());
    return state == null || state.kind() == FenceKind.EXTERNAL || refusalOf(parent) != null;
  }

  /** Whether a token was not replaced or released; its parent may have ended. */
  boolean hasNotEnded(Guard guard) {
    return reasonOf(guard, states.get(guard.fence())) == null;
  }

  private @Nullable Reason reasonOf(Guard guard, @Nullable FenceState state) {
    if (state == null) {
      return Reason.NO_SUCH_FENCE;
    }
    if (guard.token() < state.currentToken()) {
      return locks.holder(guard) == null ? Reason.STALE : null;
    }
    if (state.kind() == FenceKind.MINTED && guard.token() > state.currentToken()) {
      return Reason.NEVER_MINTED;
    }
    return state.released() ? Reason.RELEASED : null;
  }

  boolean proves(String fence, List<Guard> guards) {
    return guards.stream()
        .filter(guard -> guard.fence().equals(fence))
        .map(locks::holder)
        .anyMatch(
            place ->
                !isStrict
                    || place == null
                    || place.acquire.share().mode() != LockShare.Mode.SHARED);
  }

  /**
   * A write needs the tokens or the locks of all prefixes that it touches.
   *
   * @param spares whether it leaves alone all keys of a lock that cannot be holders
   */
  void checkProtections(
      KeyRange range, List<Guard> guards, Predicate<LockKeys> spares, Predicate<LockKeys> holds) {
    protections.forEach(
        (prefix, fence) -> {
          if (touches(range, prefix) && !proves(fence, guards)) {
            throw new RefusedException(new Outcome.Unguarded(prefix, prefix, fence));
          }
        });
    lockedPrefixes.forEach(
        (prefix, lock) -> {
          if (touches(range, prefix)
              && !(hasOnlyKeysOfLock(range, lock.key()) && (!isStrict || spares.test(lock)))
              && !holds.test(lock)) {
            throw new RefusedException(new Outcome.NotHolder(prefix, prefix, lock));
          }
        });
  }

  /** A range touches a prefix if a key could be in both. */
  private static boolean touches(KeyRange range, byte[] prefix) {
    byte[] from = range.from();
    byte[] toExclusive = range.toExclusive();
    boolean isEmpty = toExclusive != null && Arrays.compareUnsigned(from, toExclusive) >= 0;
    boolean isBelow = from.length >= prefix.length && startsWith(from, prefix);
    boolean isWithin =
        Arrays.compareUnsigned(from, prefix) <= 0
            && (toExclusive == null || Arrays.compareUnsigned(prefix, toExclusive) < 0);
    return !isEmpty && (isBelow || isWithin);
  }

  static boolean isKeyOfLock(byte[] key, byte[] lock) {
    return Arrays.equals(key, lock)
        || (key.length > lock.length && startsWith(key, lock) && key[lock.length] == '/');
  }

  /** The first keys that are not the lock's follow its own key directly, and its queue. */
  private static boolean hasOnlyKeysOfLock(KeyRange range, byte[] lock) {
    byte[] next = Arrays.copyOf(lock, lock.length + 1);
    next[lock.length] = (byte) (Arrays.equals(range.from(), lock) ? 0 : '0');
    byte[] toExclusive = range.toExclusive();
    return isKeyOfLock(range.from(), lock)
        && toExclusive != null
        && Arrays.compareUnsigned(toExclusive, next) <= 0;
  }

  private static boolean startsWith(byte[] key, byte[] prefix) {
    return Arrays.equals(Arrays.copyOf(key, prefix.length), prefix);
  }

  void raiseMarks(List<Guard> guards, long hlc) {
    for (Guard guard : guards) {
      FenceState state = states.get(guard.fence());
      if (state != null
          && state.kind() == FenceKind.EXTERNAL
          && guard.token() > state.currentToken()) {
        setMark(guard.fence(), guard.token(), hlc);
      }
    }
  }
}
