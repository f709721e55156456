package dev.palisade.sim.oracle;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.sim.oracle.KeyState.Pair;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps {@link Oracle#OWNERSHIP}. It derives the live tokens, the protections and the holders of
 * locks from the log, and never asks the state machine for them. Its switches have no default, so a
 * new command or step does not compile until this class knows it. Not thread-safe.
 *
 * <p>It knows one holder for each fence. Queues, shares, parents and external fences are left to
 * the naive model: a write with such a token raises an alarm here.
 */
public final class OwnershipOracle {
  /** A live token; the lease and the ticket are 0 unless it is that of a lock. */
  private record Holder(long token, long lease, long ticket) {}

  /** Keys that an entry asks to change, and the conditions that it shows for that. */
  private record Write(Command.KeyRange keys, List<Condition> shown) {
    boolean covers(String key) {
      byte[] end = keys.toExclusive();
      return text(keys.from()).compareTo(key) <= 0 && (end == null || key.compareTo(text(end)) < 0);
    }
  }

  private final TreeMap<String, Holder> holders = new TreeMap<>();
  private final TreeMap<String, Protector> protections = new TreeMap<>();

  /** The last revision before the last restore. Who held a lock then may have lost it since. */
  private long restoredRevision;

  /** By the value that a write puts: the create revision of the lock in whose turn it was made. */
  private final TreeMap<String, Long> turns = new TreeMap<>();

  /**
   * A client makes a write in one turn of its lock. If values repeat, the log cannot tell which.
   */
  public void madeInTurn(String value, long createRevision) {
    turns.put(value, createRevision);
  }

  /** Whether the token is live after the last entry. One that has ended never is again. */
  public boolean isLive(Guard token) {
    Holder holder = holders.get(token.fence());
    return holder != null && holder.token == token.token();
  }

  void applied(Transition entry) {
    if (entry.beginsEpoch()) {
      holders.clear();
      restoredRevision = entry.before().revision();
    }
    Effects effects = new Effects();
    Command command = entry.command();
    // A repetition in a session has the first outcome again, but makes no revision.
    if (command != null && entry.after().revision() > entry.before().revision()) {
      effects.add(command, entry.outcome());
    }
    for (Guard token : effects.required) {
      if (!isLive(token)) {
        throw new Violation(
            Oracle.OWNERSHIP,
            "entry %d takes effect with the stale %s".formatted(entry.index(), token));
      }
    }
    for (String fence : effects.plainGrants) {
      Holder holder = holders.get(fence);
      if (isStrict(entry) && holder != null && holder.lease != 0) {
        throw new Violation(
            Oracle.OWNERSHIP,
            "entry %d takes lock %s from its holder without force".formatted(entry.index(), fence));
      }
    }
    entry.changedKeys().forEach(key -> requireOwner(key, entry, effects));
    effects.updates.forEach(Runnable::run);
    holders.values().removeIf(holder -> entry.endedLeases().contains(holder.lease));
  }

  private void requireOwner(String key, Transition entry, Effects effects) {
    Pair old = entry.before().get(key);
    if (effects.endsLeases
        && old != null
        && entry.after().get(key) == null
        && entry.endedLeases().contains(old.lease())) {
      return;
    }
    List<Condition> shown =
        effects.writes.stream()
            .filter(write -> write.covers(key))
            .flatMap(write -> write.shown.stream())
            .toList();
    protections.forEach(
        (prefix, by) -> {
          if (key.startsWith(prefix) && !allows(by, key, shown, entry)) {
            throw new Violation(
                Oracle.OWNERSHIP,
                "entry %d changes %s, but does not prove that it owns %s"
                    .formatted(entry.index(), key, prefix));
          }
        });
  }

  private boolean allows(Protector by, String key, List<Condition> shown, Transition entry) {
    return switch (by) {
      case Protector.Fence(var fence) ->
          shown.stream()
              .anyMatch(
                  each ->
                      each instanceof Condition.Token(var token)
                          && token.fence().equals(fence)
                          && isLive(token));
      case LockKeys keys -> {
        String lock = text(keys.key());
        Pair holder = holderOf(lock, entry);
        boolean needsRevision = keys.requiresRevision() || isStrict(entry);
        yield isExempt(lock, key, entry)
            || (holder != null
                && (!needsRevision || isOfTurn(entry.after().get(key), holder))
                && shown.stream().anyMatch(each -> names(each, holder, lock, isStrict(entry))));
      }
    };
  }

  /**
   * The lock's own key if it has a lease; else the oldest key with a lease in its queue; else its
   * own key; else the oldest key of a mutex whose name has further slashes at its end.
   */
  private @Nullable Pair holderOf(String lock, Transition entry) {
    List<Pair> byAge =
        entry.before().below(lock).stream()
            .filter(pair -> isKeyOf(lock, pair.key()))
            .sorted(Comparator.comparingLong(Pair::createRevision))
            .toList();
    Pair own = entry.before().get(lock);
    Pair holder =
        own != null && own.lease() != 0
            ? own
            : byAge.stream()
                .filter(pair -> pair.lease() != 0 && pair.key().lastIndexOf('/') == lock.length())
                .findFirst()
                .orElse(own);
    if (holder == null) {
      holder =
          byAge.stream()
              .filter(
                  pair ->
                      pair.lease() != 0 && pair.key().substring(lock.length()).matches("/+[^/]*"))
              .findFirst()
              .orElse(null);
    }
    return holder != null && holder.createRevision() > restoredRevision ? holder : null;
  }

  private boolean isOfTurn(@Nullable Pair written, Pair holder) {
    Long turn = written == null ? null : turns.get(written.value());
    return turn == null || turn == holder.createRevision();
  }

  private static boolean isStrict(Transition entry) {
    return entry.featureLevel() >= FeatureLevel.SAFE_DEFAULTS;
  }

  /** Whether a key could hold the lock, both before and after the entry, as far as it exists. */
  private static boolean isExempt(String lock, String key, Transition entry) {
    if (!isKeyOf(lock, key) || key.equals(lock) || !isStrict(entry)) {
      return isKeyOf(lock, key);
    }
    return key.substring(lock.length()).matches("/+[^/]*")
        && Stream.of(entry.before(), entry.after())
            .allMatch(state -> !(state.get(key) instanceof Pair pair) || pair.lease() != 0);
  }

  private static boolean isKeyOf(String lock, String key) {
    return key.equals(lock) || key.startsWith(lock + "/");
  }

  /**
   * Whether the condition holds for this holder, and for none before it.
   *
   * @param isStrict otherwise it assumes that no value repeats, and that no lock is overwritten
   */
  private static boolean names(Condition condition, Pair holder, String lock, boolean isStrict) {
    if (!(condition instanceof Condition.OfKeys compare)
        || compare.operator() != Condition.Operator.EQUAL
        || !text(compare.keys().from()).equals(holder.key())) {
      return false;
    }
    return switch (compare) {
      case Condition.Value value ->
          !isStrict
              && holder.key().equals(lock)
              && !holder.value().isEmpty()
              && text(value.value()).equals(holder.value());
      case Condition.Number number ->
          switch (number.field()) {
            case CREATE_REVISION ->
                number.number() == holder.createRevision()
                    && !(isStrict
                        && holder.key().equals(lock)
                        && holder.modRevision() != holder.createRevision());
            case MOD_REVISION -> number.number() == holder.modRevision();
            case VERSION, LEASE -> false;
          };
    };
  }

  private static String text(byte[] bytes) {
    return CommittedChanges.text(bytes);
  }

  /** What one entry asks for. All of it is judged in the state before the entry. */
  private final class Effects {
    final List<Write> writes = new ArrayList<>();

    /** The tokens without which it must have no effect. */
    final List<Guard> required = new ArrayList<>();

    /** Its changes of holders and protections. */
    final List<Runnable> updates = new ArrayList<>();

    /** The fences that it grants without a lease, and without force. */
    final List<String> plainGrants = new ArrayList<>();

    boolean endsLeases;

    void add(Command command, Outcome outcome) {
      switch (command) {
        case Command.Put put -> write(put.key(), carry(put.guards()));
        case Command.Delete delete -> writes.add(new Write(delete.range(), carry(delete.guards())));
        case Command.Txn txn -> add(txn, (Outcome.TxnDone) outcome);
        case Command.Grant grant -> {
          if (!grant.force()) {
            plainGrants.add(grant.fence());
          }
          take(grant.fence(), new Holder(((Outcome.Granted) outcome).token(), 0, 0));
        }
        case Command.Acquire acquire -> {
          if (outcome instanceof Outcome.Acquired got && got.token() != 0) {
            take(acquire.lock(), new Holder(got.token(), acquire.lease(), got.ticket()));
          }
        }
        case Command.SpareAcquire spare -> {
          if (outcome instanceof Outcome.SpareAcquired got) {
            add(spare.acquire(), got.place());
          }
        }
        case Command.Release release -> release(release.guard());
        case Command.Leave leave ->
            updates.add(() -> holders.values().removeIf(each -> each.ticket == leave.ticket()));
        case Command.DeleteFence delete -> updates.add(() -> holders.remove(delete.fence()));
        case Command.Proclaim proclaim -> required.add(proclaim.guard());
        case Command.Protect protect ->
            protect(protect.prefix(), new Protector.Fence(protect.fence()));
        case Command.ProtectByLock protect -> protect(protect.prefix(), protect.lock());
        case Command.ReplaceProtection replace -> {
          required.addAll(replace.guards());
          protect(replace.prefix(), replace.by());
        }
        case Command.Unprotect unprotect -> {
          required.addAll(unprotect.guards());
          updates.add(() -> protections.remove(text(unprotect.prefix())));
        }
        case Command.RevokeLease revoke -> {
          required.addAll(revoke.guards());
          endsLeases = true;
        }
        case Command.RevokeLeases _, Command.ExpireLeases _, Command.EndHoldings _ ->
            endsLeases = true;
        // These may change no protected key, and give nobody the right to.
        case Command.GrantLease _,
            Command.GrantLeaseAs _,
            Command.RenewLeases _,
            Command.CheckpointLeases _,
            Command.Compact _,
            Command.DeclareExternal _,
            Command.NoteRefusals _,
            Command.OpenSession _,
            Command.CloseSession _,
            Command.ExpireSessions _,
            Command.DropAnswers _,
            Command.EndIdleSessions _,
            Command.PutRole _,
            Command.DropRole _,
            Command.PutPrincipal _,
            Command.DropPrincipal _,
            Command.AddCredential _,
            Command.DropCredential _,
            Command.EnforceRoles _,
            Command.ChangeAccessIf _,
            Command.SetQuota _,
            Command.RemoveQuota _ -> {}
      }
    }

    private void add(Command.Txn txn, Outcome.TxnDone done) {
      add(txn.root(), done.root(), carry(txn.guards()));
      endsLeases = txn.endLease() != 0;
    }

    private void add(Step step, StepResult result, List<Condition> shown) {
      switch (step) {
        case Step.Put put -> write(put.key(), shown);
        case Step.Delete delete -> writes.add(new Write(delete.range(), shown));
        case Step.Get _, Step.Range _, Step.GetFence _ -> {}
        case Step.TakeFence take -> {
          if (take.lease() == 0) {
            plainGrants.add(take.fence());
          }
          take(take.fence(), new Holder(((StepResult.Fence) result).token(), take.lease(), 0));
        }
        case Step.ReleaseFence(var token) -> release(token);
        case Step.Choice choice -> {
          StepResult.Chosen chosen = (StepResult.Chosen) result;
          List<Step> steps = chosen.succeeded() ? choice.success() : choice.failure();
          List<Condition> below = new ArrayList<>(shown);
          if (chosen.succeeded()) {
            below.addAll(choice.conditions());
          }
          for (int i = 0; i < steps.size(); i++) {
            add(steps.get(i), chosen.results().get(i), below);
          }
        }
      }
    }

    private List<Condition> carry(List<Guard> guards) {
      required.addAll(guards);
      return guards.stream().<Condition>map(Condition.Token::new).toList();
    }

    private void write(byte[] key, List<Condition> shown) {
      writes.add(new Write(Command.KeyRange.ofKey(key), shown));
    }

    private void take(String fence, Holder holder) {
      updates.add(() -> holders.put(fence, holder));
    }

    private void release(Guard token) {
      required.add(token);
      updates.add(() -> holders.remove(token.fence()));
    }

    private void protect(byte[] prefix, Protector by) {
      updates.add(() -> protections.put(text(prefix), by));
    }
  }
}
