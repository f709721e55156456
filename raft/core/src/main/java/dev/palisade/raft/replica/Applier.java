package dev.palisade.raft.replica;

import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.StateMachine;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.replica.AsOfReads.Asked;
import dev.palisade.raft.replica.compare.StateDivergedException;
import dev.palisade.raft.replica.compare.StateJudge;
import dev.palisade.raft.replica.snapshot.Snapshotter;
import dev.palisade.raft.replica.spi.StateReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries, completes the calls that waited for them, and runs reads between two
 * batches. A passive actor: its caller decides when to run it, one turn at a time. Any thread may
 * call the other methods.
 *
 * @param <R> the state machine's result
 */
public final class Applier<R> {
  /** One turn applies about this many bytes, so that reads do not have to wait long. */
  private static final int MAX_BATCH_BYTES = 1 << 20;

  private static final int MIN_BATCH_BYTES = 4 << 10;

  /**
   * The objects that follow what is applied.
   *
   * @param pending the calls that wait for it
   * @param awaited the calls that look for their commands in it
   * @param restored is called when a snapshot has replaced the state
   * @param marked gets the hash of the state after a mark
   */
  record Told<R>(
      PendingProposals<R> pending,
      AwaitedEntries<R> awaited,
      Snapshotter snapshotter,
      Consumer<Snapshot> restored,
      Consumer<StateReport> marked) {}

  /**
   * How turns are run.
   *
   * @param signal says that a turn is due
   * @param ended is called after each turn that did something
   */
  record Turns(TimeSource time, Runnable signal, Runnable ended) {}

  private static final long SWEEP_NANOS = 1_000_000_000;

  /** During a long entry, the waiting reads are searched this often. */
  private static final long OVERTAKE_NANOS = 5_000_000;

  /** So many batches are previewed at a time, so that the applier also makes progress. */
  private static final int PREVIEWED_AT_ONCE = 16;

  /**
   * A read and the index that must be applied before it.
   *
   * @param leaderChanges how many there had been when the read was confirmed
   */
  private record Waiting(long atIndex, PendingRead read, long leaderChanges) {}

  private final Wal wal;
  private final StateMachine<R> stateMachine;
  private final PendingProposals<R> pending;
  private final AwaitedEntries<R> awaited;
  private final TimeSource time;
  private final Runnable signal;
  private final Runnable turnEnded;
  private final Snapshotter snapshotter;
  private final Consumer<Snapshot> restored;
  private final Consumer<StateReport> marked;

  private final StateJudge judge;

  private final AtomicReference<@Nullable Snapshot> toRestore = new AtomicReference<>();

  /** Ordered by index, since commit indexes only rise. */
  private final ConcurrentLinkedQueue<Waiting> reads = new ConcurrentLinkedQueue<>();

  private final ConcurrentLinkedQueue<PendingRead> localReads = new ConcurrentLinkedQueue<>();

  /** Only the applying thread touches them. */
  private final AsOfReads asOfReads = new AsOfReads();

  private final LongSteps longSteps = new LongSteps();
  private final DurationCounts times = new DurationCounts();

  private final AtomicLong leaderChanges = new AtomicLong();

  // Only the applying thread touches them.
  private long noticedLeaderChanges;
  private long sweptNanos;
  private long overtakenNanos;
  private long previewedIndex;

  /** It falls while the state machine stops early, because the rest of a batch is read again. */
  private int batchBytes = MAX_BATCH_BYTES;

  private volatile BooleanSupplier isWatched = () -> false;
  private volatile boolean hasAsOfReads;
  private volatile long committedIndex;
  private volatile long appliedIndex;
  private volatile long lastHlc;

  /**
   * The index of the last read that only a leader serves. This log is committed up to there, but
   * the applier gets the entries only once this disk has them too.
   */
  private volatile long leaderReadIndex;

  Applier(Wal wal, StateMachine<R> stateMachine, StateJudge judge, Told<R> told, Turns turns) {
    this.wal = wal;
    this.stateMachine = stateMachine;
    this.judge = judge;
    pending = told.pending();
    awaited = told.awaited();
    snapshotter = told.snapshotter();
    restored = told.restored();
    marked = told.marked();
    time = turns.time();
    signal = turns.signal();
    turnEnded = turns.ended();
    appliedIndex = stateMachine.appliedIndex();
    lastHlc = stateMachine.lastHlc();
    committedIndex = appliedIndex;
    sweptNanos = time.monotonicNanos();
    stateMachine.whileWaiting(this::serveOvertaking);
  }

  /** The last applied index. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** While this holds, clients wait here for every entry. Any thread may ask it. */
  public void watchedWhile(BooleanSupplier condition) {
    isWatched = condition;
  }

  /** Whether a client waits for a certain entry, as a read or a forwarded write does. */
  boolean isAwaited() {
    return !reads.isEmpty() || hasAsOfReads || !awaited.isEmpty();
  }

  boolean isWatched() {
    return isWatched.getAsBoolean();
  }

  /** Asks for a turn that ends the expired reads; while the log stands still, no other may come. */
  public void sweepSoon() {
    if (!reads.isEmpty()) {
      signal.run();
    }
  }

  public LongSteps longSteps() {
    return longSteps;
  }

  /** How long the batches took. */
  DurationCounts times() {
    return times;
  }

  /** The highest timestamp of any entry applied. */
  public long lastHlc() {
    return lastHlc;
  }

  /**
   * Runs a turn: one batch of entries, then every read that is ready.
   *
   * @return whether there was anything to do
   * @throws StateDivergedException if this state does not match the log; the replica must stop and
   *     drop its state
   * @throws IOException if the log cannot be read, or a snapshot cannot be restored; the replica
   *     must stop
   */
  public boolean runOnce() throws IOException {
    long committedBefore = committedIndex;
    boolean applied = restore() || applyBatch();
    boolean worked = serveReads() || applied;
    if (appliedIndex < committedBefore || committedIndex < leaderReadIndex) {
      worked |= overtakeCommitted();
    }
    if (worked) {
      turnEnded.run();
    }
    return worked;
  }

  /** Everything up to this index is committed. Only the replica calls it. */
  void committed(long toIndex) {
    Invariant.check(
        toIndex >= committedIndex,
        "L1: the commit index never falls: %d after %d",
        toIndex,
        committedIndex);
    Invariant.check(
        toIndex >= appliedIndex,
        "the commit index %d is not before the applied index %d",
        toIndex,
        appliedIndex);
    committedIndex = toIndex;
    signal.run();
  }

  /**
   * Runs the reads once {@code atIndex} is applied and the state has reached the time that they ask
   * for. Only the replica calls it.
   */
  void read(long atIndex, List<PendingRead> ready) {
    for (PendingRead read : ready) {
      if (atIndex > leaderReadIndex && !read.acceptsFollower()) {
        leaderReadIndex = atIndex;
      }
      reads.add(new Waiting(atIndex, read, leaderChanges.get()));
    }
    signal.run();
  }

  /** Runs the read between two batches, once the state has reached the time that it asks for. */
  void readLocal(PendingRead read) {
    localReads.add(read);
    signal.run();
  }

  /**
   * The leader has changed. Reads that the earlier one confirmed are refused if they wait for a
   * later timestamp, because the next leader does not know of them. Only the replica calls it.
   */
  void leaderChanged() {
    leaderChanges.incrementAndGet();
    signal.run();
  }

  /** When a turn is due without input. Only the thread that runs the turns calls it. */
  public long nextDeadlineNanos() {
    return asOfReads.nextDeadlineNanos();
  }

  /** Ends what waits for an entry or a timestamp. Call it after the last turn. */
  void stopped() {
    awaited.skipped();
    asOfReads.takeAll().forEach(read -> read.refused(Refusal.NOT_LEADER));
  }

  /**
   * Replaces the state with a snapshot that is complete on this replica. Only the replica calls it.
   */
  void restore(Snapshot snapshot) {
    toRestore.set(snapshot);
    signal.run();
  }

  private boolean restore() throws IOException {
    Snapshot snapshot = toRestore.getAndSet(null);
    if (snapshot == null) {
      return false;
    }
    Invariant.check(
        snapshot.index() > appliedIndex,
        "L2: a snapshot replaces an older state: snapshot at %d, applied %d",
        snapshot.index(),
        appliedIndex);
    // The skipped entries are in the snapshot, but their results are not.
    pending.leadershipLost(appliedIndex);
    awaited.skipped();
    // From here on, a crash can leave the state ahead of the log; only this record explains why.
    wal.beginInstall(snapshot.lastIncluded());
    stateMachine.restore(snapshot);
    Invariant.check(
        stateMachine.applied().equals(snapshot.lastIncluded()),
        "a restored state ends at %d, where its snapshot ends: %d",
        stateMachine.appliedIndex(),
        snapshot.index());
    snapshotter.installed();
    judge.forget();
    previewedIndex = 0;
    appliedIndex = snapshot.index();
    committedIndex = Math.max(committedIndex, appliedIndex);
    lastHlc = stateMachine.lastHlc();
    restored.accept(snapshot);
    return true;
  }

  private boolean applyBatch() throws IOException {
    long from = appliedIndex + 1;
    long toExclusive = committedIndex + 1;
    if (from >= toExclusive) {
      return false;
    }
    long beganNanos = time.monotonicNanos();
    EntryBatch batch =
        wal.read(from, toExclusive, batchBytes)
            .orElseThrow(
                () ->
                    new Invariant.Violation(
                        "committed entries are in the log, but " + from + " is not"));
    Invariant.check(
        batch.ids().firstIndex() == from,
        "L3: entries are applied without a gap: the log returned %d, next is %d",
        batch.ids().firstIndex(),
        from);
    Invariant.check(
        batch.ids().toExclusive() <= toExclusive,
        "L4: only committed entries are applied: the log returned all before %d, committed are"
            + " those before %d",
        batch.ids().toExclusive(),
        toExclusive);
    List<Entry> entries = EntryCodec.decodeAll(batch);
    List<R> results = apply(entries);
    Invariant.check(!results.isEmpty(), "a call applies at least one of its entries");
    Invariant.check(
        results.size() <= entries.size(),
        "an entry has one result at most: %d results of %d entries",
        results.size(),
        entries.size());
    long hlc = stateMachine.lastHlc();
    Invariant.check(
        Long.compareUnsigned(hlc, lastHlc) >= 0,
        "L5: the state's timestamp never falls: %d after %d",
        hlc,
        lastHlc);
    lastHlc = hlc;
    long next = from + results.size();
    Invariant.check(
        stateMachine.appliedIndex() == next - 1,
        "the state is applied up to %d, the replica up to %d",
        stateMachine.appliedIndex(),
        next - 1);
    appliedIndex = next - 1;
    wal.applied(appliedIndex);
    count(results.size(), batch.range(from, next).ids().totalStoredBytes(), entries.size());
    times.record(time.monotonicNanos() - beganNanos);
    List<Entry> applied = entries.subList(0, results.size());
    pending.applied(applied, results);
    awaited.applied(applied, results);
    return true;
  }

  private void count(int applied, long bytes, int offered) {
    snapshotter.applied(applied, bytes);
    batchBytes =
        Math.clamp(2 * (applied < offered ? bytes : batchBytes), MIN_BATCH_BYTES, MAX_BATCH_BYTES);
  }

  /** Applies some of the entries, from the first on, and hashes the state after each mark. */
  private List<R> apply(List<Entry> entries) throws StateDivergedException {
    if (entries.stream().allMatch(entry -> isOrdinary(entry.kind()))) {
      return applySome(entries);
    }
    List<R> results = new ArrayList<>(entries.size());
    int from = 0;
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (i < entries.size() - 1 && isOrdinary(entry.kind())) {
        continue;
      }
      List<R> some = applySome(entries.subList(from, i + 1));
      results.addAll(some);
      if (some.size() < i + 1 - from) {
        return results;
      }
      from = i + 1;
      if (entry.kind() == EntryKind.STATE_MARK) {
        mark(entry.id());
      } else if (entry.kind() == EntryKind.STATE_VERDICT) {
        judge.judge(entry);
      }
    }
    return results;
  }

  private List<R> applySome(List<Entry> entries) {
    List<R> results = stateMachine.apply(entries, this::overtake);
    if (longSteps.isRunning()) {
      longSteps.ended(time.monotonicNanos());
    }
    return results;
  }

  /** In the middle of a long entry, serves the reads that no committed entry concerns. */
  private void overtake() {
    long now = time.monotonicNanos();
    if (longSteps.isRunning() && now - overtakenNanos < OVERTAKE_NANOS) {
      return;
    }
    overtakenNanos = now;
    longSteps.progressed(now);
    serveOvertaking();
  }

  private void serveOvertaking() {
    for (Iterator<PendingRead> each = localReads.iterator(); each.hasNext(); ) {
      PendingRead next = each.next();
      if (next.mayOvertake()) {
        each.remove();
        serve(next, Asked.REPLICA);
      }
    }
    overtakeCommitted();
    turnEnded.run();
  }

  /** Returns whether it has previewed or served anything. */
  private boolean overtakeCommitted() {
    if (reads.stream().noneMatch(each -> each.read().mayOvertake())) {
      return false;
    }
    long previewedBefore = previewedIndex;
    preview();
    boolean worked = previewedIndex > previewedBefore;
    for (Iterator<Waiting> each = reads.iterator(); each.hasNext(); ) {
      Waiting next = each.next();
      if (next.atIndex() <= previewedIndex && next.read().mayOvertake()) {
        each.remove();
        serve(next.read(), Asked.LEADER);
        worked = true;
      }
    }
    return worked;
  }

  /** Shows the state machine further committed entries, as far as the log can give them. */
  private void preview() {
    previewedIndex = Math.max(previewedIndex, appliedIndex);
    long last = Math.max(committedIndex, leaderReadIndex);
    for (int i = 0; i < PREVIEWED_AT_ONCE && previewedIndex < last; i++) {
      Optional<EntryBatch> batch;
      try {
        batch = wal.read(previewedIndex + 1, last + 1, MAX_BATCH_BYTES);
      } catch (IOException e) {
        return; // The turn that applies them reports it.
      }
      if (batch.isEmpty()) {
        return;
      }
      stateMachine.preview(EntryCodec.decodeAll(batch.get()));
      previewedIndex = batch.get().ids().toExclusive() - 1;
    }
  }

  private static boolean isOrdinary(EntryKind kind) {
    return kind != EntryKind.STATE_MARK && kind != EntryKind.STATE_VERDICT;
  }

  private void mark(EntryId at) {
    StateReport report = judge.mark(at);
    if (report != null) {
      marked.accept(report);
    }
  }

  private boolean serveReads() {
    boolean served = refuseAsOfOfEarlierLeader();
    for (PendingRead read = localReads.poll(); read != null; read = localReads.poll()) {
      serve(read, Asked.REPLICA);
      served = true;
    }
    for (Waiting next = reads.peek();
        next != null && next.atIndex() <= appliedIndex;
        next = reads.peek()) {
      reads.poll();
      if (next.leaderChanges() < noticedLeaderChanges
          && !AsOfReads.isReached(next.read(), lastHlc)) {
        next.read().refused(Refusal.NOT_LEADER);
      } else {
        serve(next.read(), Asked.LEADER);
      }
      served = true;
    }
    served |= sweepExpired();
    return serveAsOf() || served;
  }

  private boolean refuseAsOfOfEarlierLeader() {
    long changes = leaderChanges.get();
    if (changes == noticedLeaderChanges) {
      return false;
    }
    noticedLeaderChanges = changes;
    List<PendingRead> deposed = asOfReads.takeAskedOfLeader();
    deposed.forEach(read -> read.refused(Refusal.NOT_LEADER));
    return !deposed.isEmpty();
  }

  /** A follower can lag for long while its leader confirms reads; they must not pile up. */
  private boolean sweepExpired() {
    if (reads.isEmpty() || time.monotonicNanos() - sweptNanos < SWEEP_NANOS) {
      return false;
    }
    sweptNanos = time.monotonicNanos();
    boolean swept = false;
    for (Iterator<Waiting> each = reads.iterator(); each.hasNext(); ) {
      PendingRead read = each.next().read();
      if (read.deadlineNanos() - sweptNanos < 0) {
        each.remove();
        read.expired();
        swept = true;
      }
    }
    return swept;
  }

  private void serve(PendingRead read, Asked asked) {
    if (read.deadlineNanos() - time.monotonicNanos() < 0) {
      read.expired();
    } else if (AsOfReads.isReached(read, lastHlc)) {
      read.ready();
    } else {
      asOfReads.add(read, asked);
    }
  }

  /** Ends the reads whose time the state has reached, and those that have expired. */
  private boolean serveAsOf() {
    List<PendingRead> reached = asOfReads.takeReached(lastHlc);
    reached.forEach(PendingRead::ready);
    List<PendingRead> expired = asOfReads.takeExpired(time.monotonicNanos());
    expired.forEach(PendingRead::expired);
    hasAsOfReads = asOfReads.nextDeadlineNanos() != Long.MAX_VALUE;
    return !reached.isEmpty() || !expired.isEmpty();
  }
}
