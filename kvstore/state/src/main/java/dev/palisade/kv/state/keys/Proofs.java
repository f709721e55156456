package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.keys.TxnPath.Shown;
import dev.palisade.kv.state.lease.QueueKeys;
import dev.palisade.kv.state.store.Rules;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Judges whether the writes of one transaction pass a protection, in the state before it. A write
 * passes with a proof that only the current holder can have, or if it changes only the keys with
 * which clients compete for the lock. Not thread-safe.
 */
public final class Proofs {

  /** What a write has compared of the holder's key; the weakest first. */
  private enum Evidence {
    NONE,
    /** An earlier turn may have had the same, so only old feature levels accept it. */
    VALUE,
    REVISION
  }

  /** What earlier steps have found out about a lock; most steps share their evidence. */
  private static final class Known {
    /** The holder's key; empty if the lock has no holder, and null until a step needs it. */
    byte @Nullable [] holder;

    /** The level that last showed the holder. */
    @Nullable Shown level;

    /** The strongest evidence at that level or above it. */
    Evidence evidence = Evidence.NONE;
  }

  private final Keyspace keyspace;
  private final KeyReader reader;
  private final Function<LockKeys, byte[]> holderOf;
  private final BiPredicate<String, List<Guard>> provesFence;
  private final boolean isStrict;

  private final TreeMap<byte[], Known> locks = new TreeMap<>(Arrays::compareUnsigned);

  /**
   * Judges by these rules.
   *
   * @param provesFence whether one of these live tokens gives the right to write for this fence
   */
  public Proofs(
      Keyspace keyspace,
      KeyReader reader,
      Function<LockKeys, byte[]> holderOf,
      BiPredicate<String, List<Guard>> provesFence,
      Rules rules) {
    this.keyspace = keyspace;
    this.reader = reader;
    this.holderOf = holderOf;
    this.provesFence = provesFence;
    isStrict = rules.provesStrictly();
  }

  boolean passes(Step.Put put, Shown shown, Protector by) {
    return (by instanceof LockKeys lock && competesFor(lock, put)) || proves(shown, by);
  }

  boolean passes(Step.Delete delete, Shown shown, Protector by) {
    return (by instanceof LockKeys lock && hasOnlyContenders(lock, delete.range()))
        || proves(shown, by);
  }

  /** A contender must be able to write the keys of a lock, but not the data beside them. */
  private boolean competesFor(LockKeys lock, Step.Put put) {
    if (!hasOnlyContenders(lock, KeyRange.ofKey(put.key()))) {
      return false;
    }
    Long lease = put.lease(); // Null keeps the lease of a contender.
    return !isStrict || LockHolder.canHold(lock, put.key(), lease == null || lease != 0);
  }

  private boolean hasOnlyContenders(LockKeys lock, KeyRange keys) {
    if (!lock.covers(keys)) {
      return false;
    }
    if (!isStrict) {
      return true;
    }
    if (Keys.isSingleKey(keys)) {
      Version existing = keyspace.find(keys.from());
      return existing == null || isContender(lock, existing);
    }
    return reader.allMatch(keys, existing -> isContender(lock, existing));
  }

  private static boolean isContender(LockKeys lock, Version version) {
    return LockHolder.canHold(lock, version.key(), version.lease() != 0);
  }

  private boolean proves(Shown shown, Protector by) {
    return switch (by) {
      case Protector.Fence(var fence) -> provesFence.test(fence, shown.tokens());
      case LockKeys lock ->
          switch (evidenceOf(shown, lock)) {
            case NONE -> false;
            case VALUE -> !isStrict && !lock.requiresRevision();
            case REVISION -> true;
          };
    };
  }

  @SuppressWarnings("ReferenceEquality") // Comparing the contents would cost what this saves.
  private Evidence evidenceOf(Shown shown, LockKeys lock) {
    Known known = locks.computeIfAbsent(lock.key(), _ -> new Known());
    Shown lastLevel = known.level;
    Evidence lastEvidence = known.evidence;
    Evidence best = Evidence.NONE;
    for (Shown level = shown; level != null && best != Evidence.REVISION; level = level.above()) {
      Evidence here = level == lastLevel ? lastEvidence : comparedOfHolder(level, lock, known);
      if (here != Evidence.NONE) {
        best = here;
        known.level = level;
        known.evidence = here;
      }
      if (level == lastLevel) {
        break;
      }
    }
    return best;
  }

  /** A waiter's compare of its own key holds too, so the key must be the one that came first. */
  private Evidence comparedOfHolder(Shown shown, LockKeys lock, Known known) {
    Evidence best = Evidence.NONE;
    for (Condition.OfKeys equality : shown.equalities()) {
      if (namesOneHolder(equality, lock)
          && Arrays.equals(equality.keys().from(), holderOf(lock, known))) {
        if (equality instanceof Condition.Number) {
          return Evidence.REVISION;
        }
        best = Evidence.VALUE;
      }
    }
    return best;
  }

  private byte[] holderOf(LockKeys lock, Known known) {
    if (known.holder == null) {
      known.holder = holderOf.apply(lock);
    }
    return known.holder;
  }

  /**
   * Whether this condition can tell the holder from an earlier one of the same key. Revisions never
   * repeat. Versions and leases do, and so does the value of a key in the queue, which is often
   * empty.
   */
  private boolean namesOneHolder(Condition.OfKeys equality, LockKeys lock) {
    boolean isOfOwnKey = Arrays.equals(equality.keys().from(), lock.key());
    return switch (equality) {
      case Condition.Number(var keys, _, var field, _) ->
          switch (field) {
            case CREATE_REVISION -> lock.covers(keys) && !mayHavePassedOn(keys.from());
            case MOD_REVISION -> lock.covers(keys);
            case VERSION, LEASE -> false;
          };
      case Condition.Value(_, _, var value) -> value.length > 0 && isOfOwnKey;
    };
  }

  /**
   * A lock of one key can pass on by a put, after which all its holders know the create revision. A
   * key that is named for its lease has one holder, whose puts only proclaim a value.
   */
  private boolean mayHavePassedOn(byte[] key) {
    return isStrict
        && keyspace.find(key) instanceof Version own
        && own.version() > 1
        && !QueueKeys.endsWithLease(key, own.lease());
  }
}
