package dev.palisade.raft.core;

import dev.palisade.raft.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Which part of this replica's log and hard state is durable, and which writes are pending.
 *
 * <p>Each write has a last index that it makes durable. If entries are truncated while a write that
 * contains them is pending, that last index falls with them: an entry is durable only once a write
 * has finished that was issued after the entry was appended. (Example: a write up to index 9 is
 * pending, then 8 and 9 are replaced. When this write finishes, only 7 is durable, although an
 * entry 8 exists.)
 */
final class Durability {
  private record Pending(long sequence, long lastIndex, long issuedNanos) {}

  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private long issuedSequence;
  private long doneSequence;
  private long hardStateSequence;
  private long durableIndex;
  private long doneNanos = Long.MIN_VALUE;
  private long lastSyncNanos = Long.MAX_VALUE;
  private long usualSyncNanos;
  private long hardStateNanos = Long.MIN_VALUE;

  Durability(long durableIndex) {
    this.durableIndex = durableIndex;
  }

  /** Everything up to here is durable with its current content. */
  long durableIndex() {
    return durableIndex;
  }

  /** The sequence number of the next write; it contains the changes of the current step. */
  long nextSequence() {
    return issuedSequence + 1;
  }

  boolean isDone(long sequence) {
    return doneSequence >= sequence;
  }

  /** Whether the current term and vote are durable. */
  boolean isHardStateDurable() {
    return isDone(hardStateSequence);
  }

  /** When the term and vote became durable; Long.MIN_VALUE if that was before the start. */
  long hardStateNanos() {
    return hardStateNanos;
  }

  /** Term or vote changed: the write at the end of this step contains them. */
  void hardStateChanges() {
    hardStateSequence = nextSequence();
  }

  /** Registers a write and returns its sequence. */
  long issue(long lastIndex, long nowNanos) {
    Invariant.check(
        lastIndex >= durableIndex,
        "R7: a write ends at or after what is durable: %d, durable %d",
        lastIndex,
        durableIndex);
    issuedSequence++;
    pending.add(new Pending(issuedSequence, lastIndex, nowNanos));
    return issuedSequence;
  }

  /** Everything up to and including {@code sequence} is written and synced. */
  void done(long sequence, long nowNanos) {
    Invariant.check(
        sequence <= issuedSequence,
        "R7: only issued writes are done: %d of %d",
        sequence,
        issuedSequence);
    Invariant.check(
        sequence >= doneSequence,
        "R7: writes are done in order: %d after %d",
        sequence,
        doneSequence);
    if (sequence > doneSequence) {
      long tookNanos = nowNanos - Math.max(doneNanos, oldestIssuedNanos());
      usualSyncNanos = Math.min(lastSyncNanos, tookNanos);
      lastSyncNanos = tookNanos;
      doneNanos = nowNanos;
      hardStateNanos = isHardStateDurable() ? hardStateNanos : nowNanos;
    }
    doneSequence = sequence;
    while (!pending.isEmpty() && pending.getFirst().sequence() <= sequence) {
      durableIndex = Math.max(durableIndex, pending.removeFirst().lastIndex());
    }
  }

  /** The entries from {@code index} on were replaced. */
  void truncateFrom(long index) {
    durableIndex = Math.min(durableIndex, index - 1);
    List<Pending> claims = new ArrayList<>(pending);
    pending.clear();
    for (Pending claim : claims) {
      long lastIndex = Math.min(claim.lastIndex(), index - 1);
      pending.add(new Pending(claim.sequence(), lastIndex, claim.issuedNanos()));
    }
  }

  /** A snapshot covers everything up to {@code index}, and the log is empty. */
  void reset(long index) {
    truncateFrom(index + 1);
    durableIndex = index;
  }

  /** The shorter of the last two syncs, since a single stall says nothing about the next one. */
  long usualSyncNanos() {
    return usualSyncNanos;
  }

  /** When the oldest unfinished write was issued; Long.MAX_VALUE if there is none. */
  long oldestIssuedNanos() {
    return pending.isEmpty() ? Long.MAX_VALUE : pending.getFirst().issuedNanos();
  }
}
