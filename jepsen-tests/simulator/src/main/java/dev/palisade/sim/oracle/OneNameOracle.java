package dev.palisade.sim.oracle;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.lease.LeaseView;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.kv.state.lock.Place;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.sim.oracle.KeyState.Pair;
import java.util.List;
import java.util.TreeMap;

/** Keeps {@link Oracle#ONE_NAME} for the lock that both kinds of clients take. Not thread-safe. */
public final class OneNameOracle {
  /** The name of the native lock and of the etcd lock. */
  public static final String LOCK = "mutex";

  /** Far more turns than there are contenders who can be ahead of a waiter. */
  private static final int MAX_TURNS_OF_ETCD = 40;

  private static final int MAX_NATIVE_TURNS = 12;

  /** By ticket: how many keys have entered while that native place has waited. */
  private final TreeMap<Long, Integer> keysAhead = new TreeMap<>();

  /** By the lease of a client of etcd that is refused and keeps asking. */
  private final TreeMap<Long, Asking> asking = new TreeMap<>();

  private List<Long> nativeTokens = List.of();
  private long highestToken;

  private static final class Asking {
    int nativeTurns;
    boolean hasAskedSinceCheck;
  }

  void applied(Transition entry, Ownership state) {
    List<Place> places = state.contenders(LOCK, Integer.MAX_VALUE);
    List<Long> tokens = places.stream().filter(Place::isHeld).map(Place::token).toList();
    List<Long> granted = tokens.stream().filter(token -> !nativeTokens.contains(token)).toList();
    nativeTokens = tokens;
    if (entry.featureLevel() < FeatureLevel.SAFE_DEFAULTS) {
      return;
    }
    List<Pair> keys = queueOf(entry.after());
    List<Pair> entered =
        keys.stream().filter(key -> entry.before().get(key.key()) == null).toList();
    // Those who held both kinds before the level rose may finish their turn.
    if (!keys.isEmpty() && !tokens.isEmpty() && !(entered.isEmpty() && granted.isEmpty())) {
      throw violation(entry, "the native tokens " + tokens + " are live beside " + keys);
    }
    granted.forEach(token -> requireHigher(entry, token));
    entered.forEach(key -> requireHigher(entry, key.createRevision()));
    requireNativeTurn(entry, state, places, entered.size());
    entered.forEach(key -> asking.remove(key.lease()));
    requireTurnOfEtcd(entry, state, granted.size());
  }

  private static List<Pair> queueOf(KeyState state) {
    return state.below(LOCK + "/").stream()
        .filter(pair -> pair.key().equals(LOCK + "/" + Long.toHexString(pair.lease())))
        .toList();
  }

  private void requireHigher(Transition entry, long token) {
    if (token <= highestToken) {
      throw violation(entry, "token " + token + " follows token " + highestToken);
    }
    highestToken = token;
  }

  private void requireNativeTurn(Transition entry, Ownership state, List<Place> places, int keys) {
    List<Long> waiting =
        places.stream()
            .filter(place -> !place.isHeld() && !place.isClaim() && isAlive(state, place.lease()))
            .map(Place::ticket)
            .toList();
    keysAhead.keySet().retainAll(waiting);
    for (long ticket : waiting) {
      if (keysAhead.merge(ticket, keys, Integer::sum) > MAX_TURNS_OF_ETCD) {
        throw violation(entry, "ticket " + ticket + " starves, while keys keep entering");
      }
    }
  }

  private void requireTurnOfEtcd(Transition entry, Ownership state, int grants) {
    if (entry.outcome() instanceof Outcome.LockedNatively(var key, var lock) && lock.equals(LOCK)) {
      long lease = Long.parseLong(CommittedChanges.text(key).substring(LOCK.length() + 1), 16);
      asking.computeIfAbsent(lease, _ -> new Asking()).hasAskedSinceCheck = true;
    }
    if (entry.command() instanceof Command.CheckpointLeases check && check.leases().isEmpty()) {
      asking.values().removeIf(each -> !each.hasAskedSinceCheck);
      asking.values().forEach(each -> each.hasAskedSinceCheck = false);
    }
    asking.keySet().removeIf(lease -> entry.beginsEpoch() || !isAlive(state, lease));
    asking.forEach(
        (lease, each) -> {
          each.nativeTurns += grants;
          if (each.nativeTurns > MAX_NATIVE_TURNS) {
            throw violation(entry, "lease " + lease + " starves, while native clients take turns");
          }
        });
  }

  private static boolean isAlive(Ownership state, long lease) {
    LeaseView view = state.lease(lease);
    return view != null && !view.isNearlyOver();
  }

  private static Violation violation(Transition entry, String what) {
    return new Violation(
        Oracle.ONE_NAME, "lock '%s' after entry %d: %s".formatted(LOCK, entry.index(), what));
  }
}
