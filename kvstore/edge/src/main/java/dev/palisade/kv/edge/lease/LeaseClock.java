package dev.palisade.kv.edge.lease;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.lease.ExpiryBudget;
import dev.palisade.kv.state.lease.GrantOrder;
import dev.palisade.kv.state.lease.LeaseView;
import dev.palisade.kv.state.lock.Ownership;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * On the leader, measures the time of all leases and decides which ones end. The decision is a log
 * entry. Only the applying thread may call the methods, except {@link #isDue} and {@link #ended}.
 *
 * <p>T1: a lease does not end before its time to live has passed since its client sent the last
 * renewal that was answered, whichever node leads. Three rules ensure this. Every leader restarts
 * the time of each lease when it is elected. A renewal is recorded only here if no entry, in the
 * log or in flight, could end the lease or shorten its time; otherwise the renewal must go through
 * the log too. And an entry that ends leases says in which term it was decided, and which renewals
 * in the log the leader knew of.
 *
 * <p>T2: a lease that nobody renews ends, however often the leader changes. See {@link
 * #isInherited}. Only a renewal of the lease itself or a new term moves its deadline.
 *
 * <p>T3: a lease does not end while its renewal waits at the leader. See {@link #hold}.
 */
final class LeaseClock {
  /** How many leases it learns of in one turn, so that the applying thread can continue. */
  private static final int LEARNT_AT_ONCE = 10_000;

  /** Shorter leases get no checkpoint, unless they are {@link #isInherited}. */
  private static final long LEAST_CHECKPOINTED_MILLIS = 2_000;

  /**
   * After this many terms without a word in the log, a leader does not wait for half of the time of
   * a lease. Each such checkpoint makes one renewal of a living client go through the log.
   */
  private static final int SILENT_TERMS = 4;

  /** The most time of a long lease that a change of leader gives back. */
  private static final long MOST_UNNOTED_MILLIS = 50_000;

  /** When a leader first notes how long an inherited lease lives. */
  private static final long FIRST_NOTE_MILLIS = 1_000;

  /** If no leader lasts for that time, it is halved up to this often. */
  private static final int MOST_HALVINGS = 6;

  /** A write is slow for a lease if fewer than this many fit into its time to live. */
  private static final int WRITES_IN_A_TTL = 10;

  /** After a full entry, this leaves time for other writes: at most 51,200 leases end a second. */
  private static final long PAUSE_NANOS = 20_000_000;

  /** Between two checks of the claims in locks. */
  private static final long CLAIM_CHECK_NANOS = 1_000_000_000;

  /** When nothing is planned; a new lease changes this. */
  private static final long IDLE_NANOS = 3_600_000_000_000L;

  private static final Comparator<Timer> BY_TIME =
      (one, other) -> {
        long later = one.wakeNanos - other.wakeNanos; // May overflow, like all monotonic times.
        return later != 0 ? Long.signum(later) : Long.compare(one.lease, other.lease);
      };

  private static final class Timer {
    final long lease;

    /** When the lease ends unless it is renewed. */
    long deadlineNanos;

    /** When to check it again; does not change while it is queued. */
    long wakeNanos;

    /** Renewals in the log that the deadline takes into account. */
    long renewals;

    /** If the lease is {@link #isInherited}, how long it lived at the election; otherwise 0. */
    long inheritedMillis;

    /** If it is inherited, how long after the election the first checkpoint is due. */
    long firstNoteMillis;

    /** Whether its client has shown a sign of life in this term. */
    boolean isHeard;

    /** An entry about this lease is in flight. */
    boolean isDecided;

    Timer(long lease) {
      this.lease = lease;
    }

    void heard(LeaseView view, long atNanos) {
      deadlineNanos += Math.max(0, atNanos + nanos(view.ttlMillis()) - deadlineNanos);
      inheritedMillis = 0;
      isHeard = true;
    }
  }

  private final TreeMap<Long, Timer> timers = new TreeMap<>();
  private final PriorityQueue<Timer> queue = new PriorityQueue<>(BY_TIME);
  private final List<Timer> decided = new ArrayList<>();
  private long decidedNanos;

  /** The order of the state machine that it learns from; a snapshot replaces that. */
  private @Nullable GrantOrder grants;

  private long newestOrdinal;
  private boolean knowsAll = true;

  // The slowest recent write, and when it no longer counts.
  private long slowWriteNanos;
  private long slowUntilNanos;

  /** Entries in flight; the next ones wait for them, so that writes have room. */
  private final AtomicInteger onTheirWay = new AtomicInteger();

  // For other threads.
  private volatile long term;
  private volatile long nextNanos;

  /** When the claims in locks get their next check, if there are any. */
  private volatile long claimCheckNanos;

  /** Whether {@link #decide} has something to do. Any thread. */
  boolean isDue(long leadingTerm, long nowNanos, Ownership state) {
    return leadingTerm > term
        || (onTheirWay.get() == 0
            && (state.hasLocksToPassOn()
                || checksClaims(state, nowNanos)
                || nowNanos - nextNanos >= 0));
  }

  private boolean checksClaims(Ownership state, long nowNanos) {
    return state.hasClaims() && nowNanos - claimCheckNanos >= 0;
  }

  /** One of the entries that {@link #decide} returned was applied, or never will be. Any thread. */
  void ended() {
    onTheirWay.decrementAndGet();
  }

  /** A lease was granted in this term: its time begins now. */
  void granted(Ownership state, long leadingTerm, long nowNanos) {
    if (leadingTerm > term) {
      begin(leadingTerm, nowNanos);
    }
    learn(state, nowNanos);
    planNext(nowNanos);
  }

  /**
   * Records a renewal that a majority confirmed; returns false if it must go through the log
   * instead.
   */
  boolean renew(LeaseView lease, long nowNanos) {
    Timer timer = timers.get(lease.id());
    if (lease.remainingMillis() < lease.ttlMillis() || (timer != null && timer.isDecided)) {
      return false;
    }
    if (timer != null) { // Otherwise its time begins later.
      timer.heard(lease, nowNanos);
    }
    return true;
  }

  /** A renewal in the log was applied: its time begins now, not at the next look at the lease. */
  void renewedInLog(Ownership state, Iterable<Long> leases, long nowNanos) {
    for (long id : leases) {
      Timer timer = timers.get(id);
      LeaseView lease = state.lease(id);
      if (timer != null && lease != null) {
        follow(timer, lease, nowNanos);
      }
    }
  }

  /**
   * A renewal that has no answer was here at this time. It needs no majority, because a lease may
   * always last longer. Returns false if the time of the lease has not begun yet.
   */
  boolean hold(LeaseView lease, long atNanos) {
    Timer timer = timers.get(lease.id());
    if (timer != null) {
      timer.heard(lease, atNanos);
    }
    return timer != null;
  }

  /** A write took this long, and so may a renewal that goes through the log. */
  void writeTook(long nanos, long nowNanos) {
    if (nanos >= slowWriteNanos || nowNanos - slowUntilNanos > 0) {
      slowWriteNanos = nanos;
      slowUntilNanos = nowNanos + WRITES_IN_A_TTL * nanos;
    }
  }

  /** How long the lease lives if it is not renewed. */
  long remainingMillis(LeaseView lease, long nowNanos) {
    Timer timer = timers.get(lease.id());
    if (timer == null) {
      return lease.remainingMillis();
    }
    follow(timer, lease, nowNanos);
    return Math.max(0, (timer.deadlineNanos - nowNanos) / 1_000_000);
  }

  /**
   * The commands that are due. {@link #ended} must follow for each.
   *
   * @param leadingTerm the term in which this node led when this turn was requested
   */
  List<Command> decide(Ownership state, long leadingTerm, long nowNanos) {
    if (leadingTerm > term) {
      begin(leadingTerm, nowNanos);
    }
    if (leadingTerm < term || onTheirWay.get() > 0) {
      return List.of();
    }
    for (Timer timer : decided) {
      timer.isDecided = false;
      plan(timer, nowNanos);
    }
    decided.clear();
    learn(state, nowNanos);
    return takeDue(state, nowNanos);
  }

  /** The state ends leases by id, so it gets no more than fit: those that were due first. */
  private List<Command> takeDue(Ownership state, long nowNanos) {
    ExpiryBudget budget = new ExpiryBudget();
    List<Command.Expiring> expiring = new ArrayList<>();
    List<Command.Remaining> remaining = new ArrayList<>();
    while (decided.size() < Limits.LEASES_AT_ONCE) {
      Timer timer = queue.peek();
      if (timer == null || timer.wakeNanos - nowNanos > 0) {
        break;
      }
      queue.poll();
      LeaseView lease = state.lease(timer.lease);
      if (lease == null || isReplaced(timer)) {
        timers.remove(timer.lease, timer);
        continue;
      }
      follow(timer, lease, nowNanos);
      long leftNanos = timer.deadlineNanos - nowNanos;
      if (leftNanos <= 0) {
        if (!budget.take(Objects.requireNonNull(state.leases().find(lease.id())))) {
          queue.add(timer);
          break;
        }
        expiring.add(new Command.Expiring(lease.id(), lease.renewals()));
        decided(timer);
      } else if (leftNanos <= nanos(notedAtMillis(state, lease, timer))) {
        remaining.add(
            new Command.Remaining(lease.id(), lease.renewals(), 1 + leftNanos / 1_000_000));
        decided(timer);
      } else {
        plan(timer, nextLook(state, lease, timer));
      }
    }
    decidedNanos = nowNanos;
    planNext(nowNanos);
    boolean checks = checksClaims(state, nowNanos);
    if (checks) {
      claimCheckNanos = nowNanos + CLAIM_CHECK_NANOS;
    }
    return commands(
        expiring, remaining, checks || (state.hasLocksToPassOn() && remaining.isEmpty()));
  }

  private List<Command> commands(
      List<Command.Expiring> expiring, List<Command.Remaining> remaining, boolean addsEmpty) {
    List<Command> commands = new ArrayList<>(2);
    if (!expiring.isEmpty()) {
      expiring.sort(Comparator.comparing(Command.Expiring::lease, Long::compareUnsigned));
      commands.add(new Command.ExpireLeases(term, expiring));
    }
    if (!remaining.isEmpty()) {
      remaining.sort(Comparator.comparing(Command.Remaining::lease, Long::compareUnsigned));
      commands.add(new Command.CheckpointLeases(term, remaining));
    }
    if (addsEmpty) {
      commands.add(new Command.CheckpointLeases(term, List.of()));
    }
    onTheirWay.addAndGet(commands.size());
    return commands;
  }

  /** This node leads in another term: every lease has its time again. */
  private void begin(long leadingTerm, long nowNanos) {
    claimCheckNanos = nowNanos + CLAIM_CHECK_NANOS;
    timers.clear();
    queue.clear();
    decided.clear();
    newestOrdinal = 0;
    term = leadingTerm;
  }

  /** The time of leases that it did not know begins now. */
  private void learn(Ownership state, long nowNanos) {
    GrantOrder order = state.leases().grantOrder();
    newestOrdinal = order.equals(grants) ? newestOrdinal : 0;
    grants = order;
    List<GrantOrder.Numbered> unknown = order.after(newestOrdinal, LEARNT_AT_ONCE);
    knowsAll = unknown.size() < LEARNT_AT_ONCE;
    for (GrantOrder.Numbered each : unknown) {
      LeaseView lease = each.lease();
      Timer timer = new Timer(lease.id());
      timer.renewals = lease.renewals();
      timer.deadlineNanos = nowNanos + nanos(lease.remainingMillis());
      timer.inheritedMillis = isInherited(lease) ? lease.remainingMillis() : 0;
      timer.firstNoteMillis =
          FIRST_NOTE_MILLIS
              >> Math.clamp((term - lease.term()) / SILENT_TERMS - 1, 0, MOST_HALVINGS);
      timer.isHeard = lease.term() == term;
      timers.put(lease.id(), timer);
      plan(timer, nextLook(state, lease, timer));
      newestOrdinal = each.ordinal();
    }
    if (queue.size() > 2 * state.leaseCount() + LEARNT_AT_ONCE) {
      forgetEnded(state);
    }
  }

  /** Most timers belong to leases that were revoked long before their time. */
  private void forgetEnded(Ownership state) {
    timers.keySet().removeIf(lease -> state.lease(lease) == null);
    queue.removeIf(this::isReplaced);
  }

  /** Whether its lease has ended; a newer one may have the same id. */
  private boolean isReplaced(Timer timer) {
    return !timer.equals(timers.get(timer.lease));
  }

  /**
   * Whether this leader must soon write how long the lease lives, although it would otherwise wait
   * for half of its time. If no leader lasts that long, each would restart the time of a client
   * that is gone. A lease with a checkpoint costs nothing more: its renewals are in the log anyway.
   */
  private boolean isInherited(LeaseView lease) {
    return lease.term() < term
        && (lease.remainingMillis() < lease.ttlMillis() || term - lease.term() >= SILENT_TERMS);
  }

  /** Renewals in the log count from the moment at which they are noticed, which is later. */
  private static void follow(Timer timer, LeaseView lease, long nowNanos) {
    if (timer.renewals != lease.renewals()) {
      timer.renewals = lease.renewals();
      timer.heard(lease, nowNanos);
    }
  }

  /**
   * The remaining time at which the next checkpoint is due; 0 if there is none before the end. The
   * one after half of the time keeps later leaders from restarting the full time. The one after two
   * thirds lets locks skip the client if it waits. A long lease gets one at least every 50 s.
   *
   * <p>While writes are slow, a client that lived in this term gets none: its next renewal would
   * have to go through the log, and the answer might come too late.
   */
  private long notedAtMillis(Ownership state, LeaseView lease, Timer timer) {
    if (timer.isHeard
        && lease.remainingMillis() == lease.ttlMillis()
        && slowWriteNanos > nanos(lease.ttlMillis()) / WRITES_IN_A_TTL) {
      return 0;
    }
    long latestMillis = lease.remainingMillis() - MOST_UNNOTED_MILLIS;
    return Math.max(
        latestMillis, Math.max(nextNoteMillis(timer, lease), regularNoteMillis(state, lease)));
  }

  /**
   * For an inherited lease. The time between two notes doubles, so whenever this leader ends, the
   * log knows of at least half of the time that passed under it.
   */
  private static long nextNoteMillis(Timer timer, LeaseView lease) {
    long notedMillis = timer.inheritedMillis - lease.remainingMillis();
    return timer.inheritedMillis == 0
        ? 0
        : Math.max(0, timer.inheritedMillis - Math.max(timer.firstNoteMillis, 2 * notedMillis));
  }

  private static long regularNoteMillis(Ownership state, LeaseView lease) {
    if (lease.ttlMillis() < LEAST_CHECKPOINTED_MILLIS || lease.isNearlyOver()) {
      return 0;
    }
    if (lease.remainingMillis() == lease.ttlMillis()) {
      return lease.ttlMillis() / 2;
    }
    return state.isWaiting(lease.id()) ? lease.ttlMillis() / 3 - 1 : 0;
  }

  private long nextLook(Ownership state, LeaseView lease, Timer timer) {
    return timer.deadlineNanos - nanos(notedAtMillis(state, lease, timer));
  }

  private void plan(Timer timer, long atNanos) {
    timer.wakeNanos = atNanos;
    queue.add(timer);
  }

  private void decided(Timer timer) {
    timer.isDecided = true;
    decided.add(timer);
  }

  private void planNext(long nowNanos) {
    if (decided.size() == Limits.LEASES_AT_ONCE) {
      nextNanos = decidedNanos + PAUSE_NANOS;
      return;
    }
    Timer next = queue.peek();
    boolean hasMore = !decided.isEmpty() || !knowsAll;
    nextNanos = hasMore ? nowNanos : next == null ? nowNanos + IDLE_NANOS : next.wakeNanos;
  }

  private static long nanos(long millis) {
    return millis * 1_000_000;
  }
}
