package dev.palisade.raft.replica;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.log.Wal;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes all staged records to the disk with one sync. It also empties the log or drops its
 * beginning on request. A passive actor: one turn at a time.
 */
public final class LogWriter {
  private record Reset(EntryId base, Runnable done) {}

  private static final long NOTE_EVERY_NANOS = 100_000_000;
  private static final long IDLE_NANOS = 60_000_000_000L;

  private final Wal wal;
  private final TimeSource time;
  private final LongConsumer persisted;
  private final LongConsumer compacted;
  private final Runnable signal;
  private final AppendTimes times;
  private final AtomicReference<@Nullable Reset> reset = new AtomicReference<>();

  /** The highest sequence that was reported as durable. */
  private long lastSequence;

  /** Entries before this index can be dropped. */
  private final AtomicLong dropBefore = new AtomicLong();

  private volatile long committedIndex;
  private long notedIndex;
  private long notedNanos;

  /**
   * @param persisted gets the highest sequence that is durable
   * @param compacted gets the index of the last entry that the log dropped
   */
  LogWriter(
      Wal wal, TimeSource time, LongConsumer persisted, LongConsumer compacted, Runnable signal) {
    this.wal = wal;
    this.time = time;
    notedNanos = time.monotonicNanos();
    this.persisted = persisted;
    this.compacted = compacted;
    this.signal = signal;
    times = new AppendTimes(time);
  }

  AppendTimes times() {
    return times;
  }

  /**
   * Runs a turn.
   *
   * @return whether there was anything to write
   * @throws dev.palisade.raft.log.LogFailedException if the disk failed: the process must stop,
   *     since a repeated sync proves nothing
   */
  public boolean runOnce() {
    return runOnce(Runnable::run);
  }

  /**
   * The same for a disk whose sync returns before its time has passed, as a simulated one does.
   *
   * @param afterSync runs what tells the replica, in order and before the next turn
   */
  public boolean runOnce(Consumer<Runnable> afterSync) {
    Reset wanted = reset.getAndSet(null);
    long sequence = wanted == null ? wal.flush(times::appended) : wal.reset(wanted.base());
    if (sequence > 0) {
      Invariant.check(
          sequence > lastSequence,
          "D1: writes become durable in order: sequence %d after %d",
          sequence,
          lastSequence);
      lastSequence = sequence;
      afterSync.accept(() -> persisted.accept(sequence));
    }
    if (wanted != null) {
      Invariant.check(
          wal.base().index() == wanted.base().index(),
          "D2: an emptied log starts after the snapshot: base %d, snapshot at %d",
          wal.base().index(),
          wanted.base().index());
      afterSync.accept(wanted.done());
    }
    boolean dropped = drop();
    return sequence > 0 || wanted != null || dropped;
  }

  /**
   * Records what is committed, at most ten times a second. Call it after each turn, and at {@link
   * #nextNoteNanos}; so a commit need not wake this actor.
   */
  public void noteCommitted() {
    long now = time.monotonicNanos();
    if (now - notedNanos >= NOTE_EVERY_NANOS) {
      notedNanos = now;
      notedIndex = committedIndex;
      wal.noteCommitted(notedIndex);
    }
  }

  /** Soon while the log has entries that are not on record as committed; in monotonic time. */
  public long nextNoteNanos() {
    return wal.reaches(notedIndex + 1)
        ? notedNanos + NOTE_EVERY_NANOS
        : time.monotonicNanos() + IDLE_NANOS;
  }

  /** This entry is committed, and durable in the log. */
  void committed(long index) {
    committedIndex = index;
  }

  /** Requests that the log starts after this entry; {@code done} runs once this is durable. */
  void reset(EntryId base, Runnable done) {
    reset.set(new Reset(base, done));
    signal.run();
  }

  /** Requests to drop the entries before this index, in whole segments. */
  void dropBefore(long index) {
    dropBefore.set(index);
    signal.run();
  }

  private boolean drop() {
    long before = dropBefore.getAndSet(0);
    if (before == 0) {
      return false;
    }
    long base = wal.base().index();
    wal.truncatePrefix(before);
    Invariant.check(
        wal.base().index() >= base,
        "D3: the log's base never falls: %d after %d",
        wal.base().index(),
        base);
    compacted.accept(wal.base().index());
    return true;
  }
}
