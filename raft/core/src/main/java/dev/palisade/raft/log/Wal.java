package dev.palisade.raft.log;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.HardState;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.MembershipEntry;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.LogSummary;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One replica's write-ahead log: its hard state and its entries. The replica's thread stages, the
 * log-writer thread flushes, any thread reads:
 *
 * <pre>
 *   wal.stage(7, hardState, entries);     // in memory, visible to readers at once
 *   long durable = wal.flush();           // 7: written and synced
 *   wal.read(ids)                         // the stored bytes, ready to be sent
 * </pre>
 *
 * The files are append-only: replaced entries stay in place, and a record says where the log was
 * truncated. Invariants, checked in running code and by {@code CrashPointsTest}:
 *
 * <ul>
 *   <li>W1: records are written in the order staged, a hard state before the entries staged with
 *       it.
 *   <li>W2: what {@link #flush} confirmed survives a crash.
 *   <li>W3: a segment is durable to its last record before the next segment's header is written.
 *   <li>W4: after the last record, the newest segment has only zeros, or writes that no flush
 *       confirmed.
 *   <li>W5: a mark confirms only what a sync has confirmed.
 *   <li>W6: the term of the hard state never falls, and the vote in a term never changes; indexes
 *       have no gap, and terms never fall along the log.
 *   <li>W7: a record that is not durable stays in memory.
 *   <li>W8: segment numbers have no gap.
 * </ul>
 */
public final class Wal implements AutoCloseable {
  /**
   * The approximate limit of entries to keep when a number of bytes is requested. Each entry in the
   * log takes 32 bytes of memory, so there must not be too many short ones.
   */
  public static final int KEPT_ENTRIES = 87_381;

  /** Applied records stay in memory while the cache is this small, for followers that lag. */
  static final long KEPT_APPLIED_BYTES = 256 << 10;

  private final LogMemory memory;
  private final LogReader reader;
  private final WalWriter writer;
  private final @Nullable LogDamage damage;
  private final AtomicBoolean isDamageTold = new AtomicBoolean();
  private volatile Consumer<CorruptLogException> damageFound = damage -> {};

  private Wal(Disk disk, WalOptions options, Recovery.Recovered recovered) throws IOException {
    LogSummary written = recovered.written();
    memory =
        new LogMemory(
            recovered.table(),
            recovered.lostUpTo(),
            written.hardState(),
            written.hlcFloor(),
            options.tailCacheBytes());
    reader = new LogReader(recovered.segments());
    writer = new WalWriter(disk, options, recovered, memory);
    Recovery.Loss loss = recovered.loss();
    damage = loss == null ? null : loss.damage();
  }

  /**
   * Opens the log in this directory, or creates one if the directory is empty. It truncates a torn
   * tail. If records are damaged that were known to be durable, it drops them and everything after
   * them, and {@link #damage} and {@link #lostUpTo} say so. Afterwards everything recovered is
   * durable.
   *
   * @throws CorruptLogException if too much is damaged to know what this replica voted and
   *     acknowledged
   * @throws LogIdentityException if it is the log of another node or cluster
   * @throws LogMissingException if there is no log although the options say that there was one
   * @throws IOException if the disk fails
   */
  public static Wal open(Disk disk, WalOptions options) throws IOException {
    return new Wal(disk, options, Recovery.run(disk, options));
  }

  /** The damage that was found when the log was opened, and dropped; null if there was none. */
  public @Nullable LogDamage damage() {
    return damage;
  }

  /**
   * The last entry that was durable before the log lost its end, until the log has caught up with
   * it, staged entries included; null if nothing is missing. Others may rely on the missing
   * entries. So the replica votes only for candidates that have this entry, and does not lead
   * itself.
   */
  public @Nullable EntryId lostUpTo() {
    return memory.lostUpTo();
  }

  /** The flags, staged or durable. */
  public Set<LogFlag> flags() {
    return writer.flags();
  }

  /** The next {@link #stage} becomes durable only with these flags. Does no I/O. */
  public void stageFlags(Set<LogFlag> flags) {
    writer.stageFlags(flags);
  }

  /** The last entry of {@link #noteCommitted}, also of an earlier run; 0 if the log lacks it. */
  public long committedIndex() {
    EntryId noted = writer.committed();
    return noted != null && holds(noted) ? noted.index() : 0;
  }

  /**
   * Records that this durable entry is committed, without a sync. Only the log-writer thread may
   * call this.
   *
   * @throws LogFailedException if the disk failed, now or before: the process must stop
   */
  public void noteCommitted(long index) {
    EntryId entry = memory.idAt(index);
    if (entry != null && index > committedIndex()) {
      writer.noteCommitted(entry);
    }
  }

  /** Whether the log has an entry at this index, staged ones included, or starts after it. */
  public boolean reaches(long index) {
    return index < base().index() || memory.idAt(index) != null;
  }

  /** The newest hard state, staged or durable. */
  public HardState hardState() {
    return memory.hardState();
  }

  /** The entry before the first one in the log; {@link EntryId#ZERO} if the log is complete. */
  public EntryId base() {
    return memory.base();
  }

  /** Whether exactly this entry is in the log, staged ones included, or is its base. */
  public boolean holds(EntryId id) {
    return memory.holds(id);
  }

  /**
   * Ids of all entries of the log, staged ones included, and the configurations among them: a copy,
   * as long as the log.
   */
  public EntryIds entryIds() {
    return memory.entryIds();
  }

  /** The highest timestamp of any entry ever staged, including those replaced or removed since. */
  public long hlcFloor() {
    return memory.hlcFloor();
  }

  /** Bytes staged and not yet durable, for backpressure. */
  public long stagedBytes() {
    return memory.unconfirmedBytes();
  }

  /**
   * The chain value of the last entry, staged or not, which the next one must contain; 0 if
   * unknown.
   */
  public long chainOfLast() {
    return memory.chainOfLast();
  }

  /**
   * The first of a leader's entries that contradicts this log: the log has other content for the
   * same entry id, or for the entry before it. So replicas received different entries. Null if
   * there is no contradiction. The entry before the first must be the base that the leader names.
   *
   * @param base of the entries
   */
  public @Nullable EntryId contradicting(EntryId base, EntryBatch entries) {
    return memory.holds(base) ? memory.contradicting(entries) : null;
  }

  /**
   * Takes records into memory, to be written by the next {@link #flush}. Readers see them at once.
   * Only the replica's thread may call this; does no I/O.
   *
   * @param sequence rises from call to call; {@link #flush} returns it when this is durable
   * @param hardState null when unchanged
   * @param entries replace everything from their first index on; none replace nothing
   * @throws LogFailedException if a write has failed before
   * @throws dev.palisade.raft.Invariant.Violation if the hard state would go back, entries leave a
   *     gap, or a term falls
   */
  public void stage(long sequence, @Nullable HardState hardState, EntryBatch entries) {
    writer.checkUsable();
    memory.stage(sequence, hardState, entries);
  }

  /**
   * Writes everything staged and syncs once. Only the log-writer thread may call this; it waits for
   * the disk.
   *
   * @return the highest sequence that is durable now; 0 if nothing was staged
   * @throws LogFailedException if the disk failed, now or before: the process must stop
   */
  public long flush() {
    return flush(_ -> {});
  }

  /**
   * As {@link #flush()}.
   *
   * @param appended gets the index of the last entry between the write and the sync
   */
  public long flush(LongConsumer appended) {
    return writer.flush(appended);
  }

  /**
   * The newest configuration that was ever durable in this log and was not replaced, even if damage
   * took its entry; null if none is on record. Any thread.
   */
  public @Nullable MembershipEntry lastMembership() {
    return writer.lastMembership();
  }

  /**
   * The records of exactly these entries; empty if the log does not have them, or no longer has
   * them. Any thread; waits for the disk unless they are recent.
   *
   * @throws CorruptLogException if a record on disk is damaged
   * @throws LogFailedException if a write has failed before
   * @throws IOException if the disk fails to read
   */
  public Optional<EntryBatch> read(EntryIds wanted) throws IOException {
    writer.checkUsable();
    LogReader.Plan plan = memory.plan(wanted);
    return plan == null ? Optional.empty() : read(plan);
  }

  /**
   * Like {@link #read(EntryIds)}, but also empty if one of them is no longer in memory. Any thread;
   * does no I/O.
   */
  public Optional<EntryBatch> readRecent(EntryIds wanted) {
    writer.checkUsable();
    LogReader.Plan plan = memory.plan(wanted);
    return plan == null ? Optional.empty() : plan.inMemory();
  }

  /**
   * The entries up to and including this one are applied, so most of their records may leave the
   * cache. Records that stay for seconds survive collections of the young generation and fill the
   * old one. Any thread; does no I/O.
   */
  public void applied(long throughIndex) {
    memory.applied(throughIndex);
  }

  /**
   * The records of [from, toExclusive), up to the end of the log and up to {@code maxBytes}, but at
   * least one; empty if the log does not have entry {@code from}, or no longer has it. Any thread;
   * waits for the disk unless they are recent.
   *
   * @throws CorruptLogException if a record on disk is damaged
   * @throws LogFailedException if a write has failed before
   * @throws IOException if the disk fails to read
   */
  public Optional<EntryBatch> read(long from, long toExclusive, int maxBytes) throws IOException {
    writer.checkUsable();
    LogReader.Plan plan = memory.plan(from, toExclusive, maxBytes);
    return plan == null ? Optional.empty() : read(plan);
  }

  private Optional<EntryBatch> read(LogReader.Plan plan) throws IOException {
    try {
      return reader.read(plan);
    } catch (CorruptLogException e) {
      if (isDamageTold.compareAndSet(false, true)) {
        damageFound.accept(e);
      }
      throw e;
    }
  }

  /**
   * Sets the listener for damage that a read finds, on any thread: a link that serves a follower or
   * the applier. It is called once, on the reader's thread, and must not block. The replica must
   * then stop and open the log again, which repairs it.
   */
  public void onDamage(Consumer<CorruptLogException> listener) {
    damageFound = listener;
  }

  /**
   * Drops entries before {@code beforeIndex}, in whole segments, oldest first. Only the log-writer
   * thread may call this; it waits for the disk.
   *
   * @param beforeIndex no entry before it will be needed or replaced again
   * @throws LogFailedException if the disk failed, now or before: the process must stop
   */
  public void truncatePrefix(long beforeIndex) {
    writer.truncatePrefix(beforeIndex);
  }

  /**
   * The index from which the entries up to {@code toIndex} take at most {@code maxBytes} and are at
   * most {@link #KEPT_ENTRIES}; {@code toIndex + 1} if even the last one is too large. Any thread;
   * does no I/O.
   */
  public long firstOfNewest(long toIndex, long maxBytes) {
    return firstOfNewest(toIndex, maxBytes, KEPT_ENTRIES);
  }

  /** The same with another number of entries. */
  public long firstOfNewest(long toIndex, long maxBytes, long maxEntries) {
    return memory.firstOfNewest(toIndex, maxBytes, maxEntries);
  }

  /**
   * Empties the log, which then starts after {@code base}: a snapshot covers everything before.
   * {@link #hlcFloor} stays. The hard state stays too, unless its term is below that of {@code
   * base}: then this replica fetched the snapshot in a later term, and cannot have sent a vote in
   * that term, since none was durable. Durable when this returns; a crash before that leaves the
   * log unchanged. Only the log-writer thread may call this, and no entries may be staged in the
   * meantime.
   *
   * @return the highest sequence that became durable on the way; 0 if nothing was staged
   * @throws LogFailedException if the disk failed, now or before: the process must stop
   */
  public long reset(EntryId base) {
    return writer.reset(base);
  }

  /**
   * Drops entries on which others may rely. The log continues after {@code after}; if it does not
   * have this entry, it is empty and starts after it. From then on, {@link #lostUpTo} says what is
   * missing. Durable when this returns; a crash before that leaves the log unchanged. Only the
   * log-writer thread may call this, and no entries may be staged in the meantime.
   *
   * @throws LogFailedException if the disk failed, now or before: the process must stop
   */
  public void giveUp(EntryId after) {
    writer.giveUp(after);
  }

  /**
   * Records that a snapshot is about to replace the state. A {@link #reset} of the log to this
   * entry must follow, which removes the record. Durable when this returns. Any thread; waits for
   * the disk.
   *
   * @throws LogFailedException if the disk failed, now or before: the process must stop
   */
  public void beginInstall(EntryId lastIncluded) {
    writer.beginInstall(lastIncluded);
  }

  /**
   * The last entry of the snapshot that was being installed; null if there was none. Any thread.
   */
  public @Nullable EntryId installing() {
    return writer.installing();
  }

  /**
   * Removes the record of {@link #beginInstall}: log and state agree. Durable when this returns.
   * Any thread; waits for the disk.
   *
   * @throws LogFailedException if the disk failed, now or before: the process must stop
   */
  public void endInstall() {
    writer.endInstall();
  }

  /**
   * Flushes, marks everything as durable, and closes. After a failure it only closes. No entries
   * may be staged in the meantime.
   *
   * @throws LogFailedException if the disk fails now: the last staged records may be lost
   */
  @Override
  public void close() {
    writer.close();
  }
}
