package dev.palisade.kv.model;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Step;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/** How the queues of etcd's locks take turns with the native locks of {@link NaiveModel}. */
final class NaiveQueues {
  private static final int CLAIM_CHECKS = 3;

  private final NaiveKeys keys;
  private final NaiveFences fences;
  private final NaiveLocks locks;

  /** The locks whose queue has had a key during the current command. */
  private final TreeSet<String> inUse = new TreeSet<>();

  /** Whether the rules of the feature level apply at which one name is one lock. */
  boolean excludes;

  NaiveQueues(NaiveKeys keys, NaiveFences fences) {
    this.keys = keys;
    this.fences = fences;
    locks = fences.locks;
    locks.hasKeys = this::hasKeys;
  }

  private boolean hasKeys(String lock) {
    byte[] from = (lock + "/").getBytes(StandardCharsets.UTF_8);
    byte[] toExclusive = (lock + "0").getBytes(StandardCharsets.UTF_8);
    return keys.select(new KeyRange(from, toExclusive), Long.MAX_VALUE).stream()
        .anyMatch(pair -> isIn(pair, lock));
  }

  private boolean isIn(KeyValue pair, String lock) {
    String key = new String(pair.key(), StandardCharsets.UTF_8);
    long lease = pair.lease();
    return excludes
        && lease != 0
        && key.startsWith(lock + "/")
        && isId(key.substring(lock.length() + 1), lease);
  }

  static boolean endsWithLease(byte[] key, long lease) {
    String text = new String(key, StandardCharsets.ISO_8859_1);
    int slash = text.lastIndexOf('/');
    return lease != 0 && slash > 0 && isId(text.substring(slash + 1), lease);
  }

  private static boolean isId(String text, long lease) {
    return List.of(Long.toString(lease, 16), Long.toHexString(lease), Long.toString(lease))
        .contains(text.replaceFirst("^0+", ""));
  }

  private Stream<String> names() {
    return locks.all().stream().map(place -> place.acquire.lock()).distinct();
  }

  void begin() {
    inUse.clear();
    names().filter(this::hasKeys).forEach(inUse::add);
  }

  /** Refuses a transaction that attaches these keys to their leases, unless it is their turn. */
  void admit(List<KeyValue> attached, List<Step.OfFence> steps, long ticket) {
    for (KeyValue pair : attached) {
      for (Step.OfFence step : steps) {
        if (step instanceof Step.TakeFence take && take.lease() != 0 && isIn(pair, take.fence())) {
          throw new NaiveFences.RefusedException(new Outcome.Invalid(""));
        }
      }
      for (String lock : names().filter(name -> isIn(pair, name) && !isOpen(name)).toList()) {
        claim(lock, pair.lease(), ticket);
        throw new NaiveFences.RefusedException(new Outcome.LockedNatively(pair.key(), lock));
      }
    }
  }

  private boolean isOpen(String lock) {
    List<NaiveLocks.NaivePlace> waiters = locks.candidates(lock);
    return locks.holders(lock).isEmpty()
        && (waiters.isEmpty() || waiters.getFirst().checksLeft > 0 || fences.isLive(lock));
  }

  private void claim(String lock, long lease, long ticket) {
    NaiveLocks.NaivePlace claim =
        locks.waiters(lock).stream()
            .filter(place -> place.checksLeft > 0 && place.acquire.lease() == lease)
            .findFirst()
            .orElse(null);
    if (claim == null) {
      Command.Acquire acquire = new Command.Acquire(lock, lease, "", LockShare.EXCLUSIVE, false);
      claim = new NaiveLocks.NaivePlace(ticket, acquire);
      locks.all().add(claim);
    }
    claim.checksLeft = CLAIM_CHECKS;
  }

  /** A transaction that was not refused has attached these keys. */
  void entered(List<KeyValue> attached) {
    for (KeyValue pair : attached) {
      names().filter(lock -> isIn(pair, lock)).forEach(inUse::add);
      locks
          .all()
          .removeIf(
              place ->
                  place.checksLeft > 0
                      && place.acquire.lease() == pair.lease()
                      && isIn(pair, place.acquire.lock()));
    }
  }

  /** Passes on the locks whose queue the command has emptied. */
  void finish(NaiveLocks.Revisions revisions) {
    inUse.forEach(lock -> locks.passOn(lock, revisions));
  }
}
