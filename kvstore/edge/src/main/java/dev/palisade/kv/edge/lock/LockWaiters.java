package dev.palisade.kv.edge.lock;

import dev.palisade.kv.edge.admission.Admission;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.lock.LockWatcher;
import dev.palisade.proto.kv.Error;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The calls that wait for a change of a lock. When a place is granted, only the calls for this
 * place are answered, however many wait. Only the applying thread may call the methods, except
 * {@link #isDue}, {@link #isEmpty}, {@link #needsLeadership} and {@link #room}.
 */
public final class LockWaiters implements LockWatcher {
  private static final Comparator<LockWaiter> BY_TIME =
      (one, other) -> {
        long later = one.answerNanos - other.answerNanos;
        return later != 0 ? Long.signum(later) : Long.compare(one.number, other.number);
      };

  /** After a refusal, clients ask again this late, as if the leader had let them wait. */
  private static final long RETRY_MILLIS = 1_000;

  private final Admission room;
  private final GrantReads reads;
  private final TreeSet<LockWaiter> byTime = new TreeSet<>(BY_TIME);
  private final TreeMap<Long, List<LockWaiter>> byTicket = new TreeMap<>();
  private final TreeMap<String, List<LockWaiter>> byLock = new TreeMap<>();

  /** How often it ends the calls of clients that have gone. */
  private static final long ROUND_NANOS = 1_000_000_000;

  /**
   * The places and locks that changed in the current batch, by ticket or name, and who waits for
   * each. One may change thousands of times in a batch.
   */
  private final LinkedHashMap<Object, List<LockWaiter>> changed = new LinkedHashMap<>();

  private long nextRoundNanos;

  private long lastNumber;

  /** How many of the calls want a redirect once this node no longer leads. */
  private volatile int redirected;

  // For other threads.
  private volatile boolean isEmpty = true;
  private volatile boolean hasChanged;
  private volatile long nextNanos;
  private volatile WeakReference<@Nullable KvStateMachine> watched = new WeakReference<>(null);

  /** Lets this many calls wait at once, with requests of this size together. */
  public LockWaiters(long mostCalls, long mostBytes, GrantReads reads) {
    room = new Admission(mostCalls, mostBytes, Connection::waitingUse);
    this.reads = reads;
  }

  /** Reads the values that come with a lock. */
  public GrantReads reads() {
    return reads;
  }

  /** Limits the waiting calls. Any thread. */
  public Admission room() {
    return room;
  }

  /** For a call that finds no room. */
  Error refusal() {
    return WireErrors.overloaded(
        "%,d calls wait for locks on this node, which has room for %,d, and for half of them on one connection; places in queues are not lost"
            .formatted(room.operations(), room.operationsShare().limit()),
        RETRY_MILLIS);
  }

  /** Whether some calls have waited long enough, or were missed by {@link #answerChangedLocks}. */
  boolean isDue(long nowNanos) {
    return hasChanged || (!isEmpty && nowNanos - nextNanos >= 0);
  }

  /** Whether no call waits. */
  public boolean isEmpty() {
    return isEmpty;
  }

  /** Whether a call waits that only a leader may answer. */
  boolean needsLeadership() {
    return redirected > 0;
  }

  void add(LockWaiter call, long nowNanos) {
    if (byTime.isEmpty()) {
      nextRoundNanos = nowNanos + ROUND_NANOS;
    }
    call.number = ++lastNumber;
    byTime.add(call);
    count(call, 1);
    if (call.ticket() != 0) {
      byTicket.computeIfAbsent(call.ticket(), _ -> new ArrayList<>(1)).add(call);
    } else {
      byLock.computeIfAbsent(call.lock(), _ -> new ArrayList<>(1)).add(call);
    }
    tellOthers();
  }

  @Override
  public void placeChanged(long ticket) {
    note(ticket, byTicket.get(ticket));
  }

  @Override
  public void holderChanged(String lock) {
    note(lock, byLock.get(lock));
  }

  private void note(Object what, @Nullable List<LockWaiter> calls) {
    if (calls != null) {
      changed.put(what, calls);
      hasChanged = true;
    }
  }

  /** Answers the calls whose place or lock changed. Call it after each batch. */
  public void answerChangedLocks() {
    if (changed.isEmpty()) {
      return;
    }
    for (LockWaiter call : changed.values().stream().flatMap(List::stream).toList()) {
      if (call.hasEnded()) {
        remove(call);
      } else if (call.hasNews()) {
        remove(call);
        call.answerNow();
      }
    }
    changed.clear();
    hasChanged = false;
    tellOthers();
  }

  /** Answers the calls that have waited long enough. */
  void answerLate(long nowNanos) {
    answerChangedLocks();
    if (nowNanos - nextRoundNanos >= 0) {
      nextRoundNanos = nowNanos + ROUND_NANOS;
      endAbandoned();
    }
    while (!byTime.isEmpty() && byTime.first().answerNanos - nowNanos <= 0) {
      LockWaiter call = byTime.first();
      remove(call);
      call.answerNow();
    }
    tellOthers();
  }

  /** They would count as in flight until their deadlines, which their clients chose. */
  private void endAbandoned() {
    for (LockWaiter call : List.copyOf(byTime)) {
      if (call.isAbandoned() || call.hasEnded()) {
        remove(call);
        call.endLate();
      }
    }
  }

  /** Roles changed: ends the calls whose callers may no longer know the answer. */
  void endDenied() {
    for (LockWaiter call : List.copyOf(byTime)) {
      Error denial = call.denial();
      if (denial != null) {
        remove(call);
        call.end(denial);
      }
    }
    tellOthers();
  }

  /** This node no longer leads: the clients that want a redirect must ask another one. */
  void redirect(Error error) {
    for (LockWaiter call : List.copyOf(byTime)) {
      if (!call.isServedAnywhere()) {
        remove(call);
        call.end(error);
      }
    }
    tellOthers();
  }

  /** Whether calls wait, and a snapshot has replaced the state that they watch. Any thread. */
  boolean missesChangesOf(KvStateMachine state) {
    return !isEmpty && !watched.refersTo(state);
  }

  /** Follows the changes of this state. Calls that watched another one are answered now. */
  void watch(KvStateMachine state) {
    if (watched.refersTo(state)) {
      return;
    }
    watched = new WeakReference<>(state);
    state.ownership().watch(this);
    for (LockWaiter call : List.copyOf(byTime)) {
      remove(call);
      call.answerNow();
    }
    tellOthers();
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the applying thread writes it.
  private void count(LockWaiter call, int change) {
    if (!call.isServedAnywhere()) {
      redirected += change;
    }
  }

  private void remove(LockWaiter call) {
    if (!byTime.remove(call)) {
      return;
    }
    count(call, -1);
    if (call.ticket() != 0) {
      remove(byTicket, call.ticket(), call);
    } else {
      remove(byLock, call.lock(), call);
    }
  }

  private static <K> void remove(TreeMap<K, List<LockWaiter>> map, K key, LockWaiter call) {
    map.computeIfPresent(
        key,
        (_, calls) -> {
          calls.remove(call);
          return calls.isEmpty() ? null : calls;
        });
  }

  private void tellOthers() {
    isEmpty = byTime.isEmpty();
    long first = isEmpty ? nextRoundNanos : byTime.first().answerNanos;
    nextNanos = first - nextRoundNanos < 0 ? first : nextRoundNanos;
  }
}
