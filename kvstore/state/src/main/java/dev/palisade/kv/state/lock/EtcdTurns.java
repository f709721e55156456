package dev.palisade.kv.state.lock;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.fence.Fences;
import dev.palisade.kv.state.keys.Keyspace;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.lease.QueueKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Lets the queue of an etcd lock take turns with the native lock of its name. Not thread-safe.
 *
 * <p>N1: no key enters the queue while the native lock has a holder, and {@link LockCommands}
 * grants nothing while the queue has a key. So one kind begins only after the other has ended, and
 * tokens rise across both. A key cannot wait in the queue instead: its token is its create
 * revision, and its client believes that it holds the lock as soon as it sees no older key.
 *
 * <p>N2: neither kind starves. No key overtakes a native waiter, so the queue drains. The lease of
 * a refused key gets a <em>claim</em>, a place at the end of the native queue that is never granted
 * and that no later waiter overtakes. Once a claim is the first, keys may enter.
 *
 * <p>N3: a client that has given up stops nobody for long, although it may keep its lease. A claim
 * ends when its key enters, with its lease, or after {@link #CLAIM_CHECKS} checks of the leader
 * without a further attempt.
 */
public final class EtcdTurns implements QueueKeys.Listener {
  /** The leader makes a check every second while there are claims. */
  static final int CLAIM_CHECKS = 3;

  private final Keyspace keyspace;
  private final Fences fences;
  private final Locks locks;
  private final LockCommands commands;

  // Of the current command.
  private final List<Map.Entry<String, Long>> entered = new ArrayList<>();
  private final TreeSet<String> emptied = new TreeSet<>();

  public EtcdTurns(Keyspace keyspace, Fences fences, Locks locks, LockCommands commands) {
    this.keyspace = keyspace;
    this.fences = fences;
    this.locks = locks;
    this.commands = commands;
  }

  /** Begins a command: makes sure of the keys of each lock that it may ask for. */
  public void begin(Command command) {
    locks.queueKeys().trim();
    switch (command) {
      case Command.Acquire acquire -> recall(acquire.lock());
      case Command.SpareAcquire spare -> recall(spare.acquire().lock());
      case Command.Txn txn -> recall(txn.root());
      default -> {}
    }
  }

  private void recall(Step step) {
    if (step instanceof Step.TakeFence take && take.lease() != 0) {
      recall(take.fence());
    } else if (step instanceof Step.Choice choice) {
      choice.success().forEach(this::recall);
      choice.failure().forEach(this::recall);
    }
  }

  private void recall(String name) {
    locks.queueKeys().recall(name, keyspace);
  }

  /**
   * Why a transaction may not attach these keys to their leases, or null if it may. A refusal
   * leaves a claim, or renews it; a new one gets this ticket.
   */
  public Outcome.@Nullable Refused admit(
      List<Version> attached, List<Step.OfFence> fenceSteps, long ticket) {
    if (attached.isEmpty() || !locks.excludesKeys()) {
      return null;
    }
    for (Version key : attached) {
      String name = QueueKeys.nameOf(key.key(), key.lease());
      if (name == null) {
        continue;
      }
      if (fenceSteps.stream().anyMatch(step -> takesLock(step, name))) {
        return new Outcome.Invalid(
            "a transaction cannot take '"
                + name
                + "' both as an etcd lock and as a fence with a lease, because they exclude each"
                + " other; take the fence without a lease");
      }
      if (!isOpen(name)) {
        commands.claim(name, key.lease(), ticket);
        return new Outcome.LockedNatively(key.key(), name);
      }
    }
    return null;
  }

  private static boolean takesLock(Step.OfFence step, String name) {
    return step instanceof Step.TakeFence take && take.lease() != 0 && take.fence().equals(name);
  }

  /** Whether keys may enter the queue. Keeps N1 and N2. */
  private boolean isOpen(String name) {
    Lock lock = locks.find(name);
    if (lock == null) {
      return true;
    }
    if (!lock.holders().isEmpty()) {
      return false;
    }
    // A fence without a lease may never end, so those who wait for it must not bar the keys.
    Place first = commands.firstWaiter(lock);
    return first == null || first.isClaim() || fences.hasLiveToken(name);
  }

  @Override
  public void entered(String name, long lease) {
    locks.queueKeys().add(name);
    if (locks.claimOf(name, lease) != null) {
      entered.add(Map.entry(name, lease));
    }
  }

  @Override
  public void left(String name) {
    locks.queueKeys().remove(name);
    if (locks.excludesKeys() && locks.find(name) != null && !locks.isHeldByKeys(name)) {
      emptied.add(name);
    }
  }

  /** Ends a command: drops the claims that it has used, and passes on the locks that it freed. */
  public void finish() {
    if (entered.isEmpty() && emptied.isEmpty()) {
      return;
    }
    for (Map.Entry<String, Long> key : entered) {
      Place claim = locks.claimOf(key.getKey(), key.getValue());
      if (claim != null) {
        commands.remove(claim);
      }
    }
    entered.clear();
    emptied.forEach(commands::passOn);
    emptied.clear();
  }
}
