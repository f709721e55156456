package dev.palisade.raft.replica;

import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.Membership;
import dev.palisade.raft.MembershipEntry;
import dev.palisade.raft.clock.HybridClock;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.log.format.MembershipCodec;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Makes a leader's entries: the core assigns their ids, this stamps and encodes them. It keeps the
 * bytes of the current event, created here or sent by a leader, until the core asks to persist
 * them.
 */
final class EntryMaker {
  static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

  private final Wal wal;
  private final HybridClock clock;
  private final boolean writesWallClock;
  private EntryBatch brought = EntryBatch.none(1);
  private long lastStamped;

  EntryMaker(Wal wal, HybridClock clock, boolean writesWallClock) {
    this.wal = wal;
    this.clock = clock;
    this.writesWallClock = writesWallClock;
  }

  /** The timestamp of the last entry that this leader made; 0 for none. */
  long lastStamped() {
    return lastStamped;
  }

  /** A new leadership begins, so earlier timestamps do not count. */
  void leadershipLost() {
    lastStamped = 0;
  }

  /** Keeps the entries that a leader sent. */
  void received(EntryBatch entries) {
    brought = entries;
  }

  /** The bytes of these entries, which the core asks to persist. */
  EntryBatch bytesOf(EntryIds entries) {
    if (entries.isEmpty()) {
      return EntryBatch.none(entries.firstIndex());
    }
    Invariant.check(
        entries.firstIndex() >= brought.ids().firstIndex(),
        "a step persists from %d on only what it brought from %d on",
        entries.firstIndex(),
        brought.ids().firstIndex());
    Invariant.check(
        entries.toExclusive() <= brought.ids().toExclusive(),
        "a step persists up to %d only what it brought up to %d",
        entries.toExclusive(),
        brought.ids().toExclusive());
    return brought.range(entries.firstIndex(), entries.toExclusive());
  }

  /** Creates an entry for each call, from {@code firstIndex} on. */
  void make(long firstIndex, long term, List<? extends PendingProposal<?>> calls) {
    int count = calls.size();
    long hlc = clock.next(count);
    Invariant.check(
        Long.compareUnsigned(hlc, lastStamped) > 0,
        "a leader's timestamps rise: %d after %d",
        hlc,
        lastStamped);
    lastStamped = hlc + count - 1;
    ByteBuffer[] records = new ByteBuffer[count];
    int[] storedBytes = new int[count];
    long chain = wal.chainOfLast();
    for (int i = 0; i < count; i++) {
      EntryId id = new EntryId(firstIndex + i, term);
      PendingProposal<?> call = calls.get(i);
      Entry entry = new Entry(id, call.kind(), hlc + i, call.payload(), call.origin());
      records[i] = EntryCodec.encode(entry, chain);
      chain = EntryCodec.chainOf(records[i]);
      storedBytes[i] = records[i].remaining();
    }
    brought = new EntryBatch(EntryIds.ofTerm(firstIndex, term, storedBytes), List.of(records));
  }

  /** Creates the first entry of a leader. */
  void makeNoOp(EntryId id) {
    make(id, EntryKind.NO_OP, writesWallClock ? wallClock() : NOTHING, List.of());
  }

  /** The payload for {@link Entry#wallMillis}. */
  ByteBuffer wallClock() {
    return ByteBuffer.allocate(Long.BYTES).putLong(0, clock.wallMillis());
  }

  /** Creates the entry of a new configuration. */
  void makeMembership(EntryId id, Membership membership) {
    List<MembershipEntry> entry = List.of(new MembershipEntry(id.index(), membership));
    make(id, EntryKind.MEMBERSHIP, MembershipCodec.encode(membership), entry);
  }

  private void make(
      EntryId id, EntryKind kind, ByteBuffer payload, List<MembershipEntry> memberships) {
    lastStamped = clock.now();
    ByteBuffer record = EntryCodec.encode(id, kind, lastStamped, wal.chainOfLast(), payload);
    int[] storedBytes = {record.remaining()};
    EntryIds ids = EntryIds.ofTerm(id.index(), id.term(), storedBytes);
    brought = new EntryBatch(ids.withMemberships(memberships), List.of(record));
  }
}
