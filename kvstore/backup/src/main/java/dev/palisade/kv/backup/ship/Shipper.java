package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.ClockMarks;
import dev.palisade.kv.backup.archive.Listing;
import dev.palisade.kv.backup.archive.LogPiece;
import dev.palisade.kv.state.store.ClockFault;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.log.format.EntryCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the log of a leader to the archive, and does nothing else, so that no snapshot and no check
 * can delay it. A node that has lost its leader also sends what it has applied. A passive actor
 * whose turns wait for the archive; nothing waits for it.
 *
 * <p>S1: it sends only applied entries, so whatever a deposed leader sends is true. S4: the mark of
 * a term is written before the first piece that ends in it; see {@link Ownership}.
 */
public final class Shipper {
  private static final long PIECE_MILLIS = 1_000;

  /** After a longer pause, a copy of the cluster may have continued the archive. */
  private static final long TRUSTED_MILLIS = 3_000;

  /**
   * Or it begins in the same instant, so the end is looked up until so many pieces were on time.
   */
  private static final int WARY_PIECES = 3;

  private final Source source;
  private final Archive archive;
  private final Policy policy;
  private final Keeper keeper;
  private final OwnLog log;
  private final Ownership ownership;
  private final Attempts attempts;
  private final Timer nextPiece;

  /** For entries that change nothing. */
  private final Timer nextIdlePiece;

  private final Timer nextLook;
  private final Timer leaderless;
  private final Timer nextClockMarks;
  private long term;
  private int waryPieces;
  private String mark = "";
  private List<ClockFault> markedFaults = List.of();
  private boolean hasKey;
  private volatile boolean isOwner;
  private volatile long sentIndex;
  private volatile long wantedIndex;
  private volatile long skippedIndex;

  Shipper(Source source, Archive archive, TimeSource time, Policy policy, Keeper keeper) {
    this.source = source;
    this.archive = archive;
    this.policy = policy;
    this.keeper = keeper;
    log = new OwnLog(source);
    ownership = new Ownership(source, archive);
    attempts = new Attempts(time);
    nextPiece = new Timer(time);
    nextIdlePiece = new Timer(time);
    nextLook = new Timer(time);
    nextClockMarks = new Timer(time);
    leaderless = new Timer(time);
    leaderless.set(TRUSTED_MILLIS);
  }

  /** Runs a turn, and returns whether the next is due at once. Call it several times a second. */
  public boolean runOnce() {
    long leading = source.leadingTerm();
    if (leading != term) {
      term = leading;
      attempts.reset();
      lookAgain();
      nextPiece.ring();
    }
    if (source.knowsLeader()) {
      leaderless.set(PIECE_MILLIS);
    }
    if (term != 0) {
      return attempts.run(this::lead);
    }
    if (leaderless.isDue()) {
      return attempts.run(this::sendRest);
    }
    attempts.reset();
    return false;
  }

  /** The last turn of a node that stops, in any role: sends the log that the archive lacks. */
  public void finish() throws IOException {
    lookAgain();
    for (boolean hasMore = true; hasMore; ) {
      hasMore = sendRest();
    }
  }

  /** Whether the archive ended in this history at the last look. Any thread. */
  boolean isOwner() {
    return isOwner;
  }

  /** The last entry in the archive, as far as it knows. Any thread. */
  long sentIndex() {
    return sentIndex;
  }

  /** Has the entries up to this one sent at once. Any thread. */
  void hurryTo(long index) {
    wantedIndex = index;
  }

  /** Has the end of the archive found anew. Any thread. */
  void lookAgain() {
    isOwner = false;
  }

  /** The last entry that it left out, which only a base can bring. Any thread. */
  long skippedIndex() {
    return skippedIndex;
  }

  Attempts attempts() {
    return attempts;
  }

  private boolean lead() throws IOException {
    boolean isUrgent = !isOwner || attempts.hasFailed() || sentIndex < wantedIndex;
    if (!isUrgent && !nextPiece.isDue()) {
      return false;
    }
    nextPiece.set(PIECE_MILLIS);
    long applied = source.appliedIndex();
    long after = sentIndex;
    List<ByteBuffer> records = log.records(after + 1, applied, OwnLog.PIECE_BYTES);
    boolean isIdle =
        after + records.size() == applied && records.stream().noneMatch(OwnLog::isWrite);
    if (!isUrgent && isIdle && (records.isEmpty() || !nextIdlePiece.isDue())) {
      return false;
    }
    if (!isOwner || nextLook.isDue() || !hasMark()) {
      waryPieces = WARY_PIECES;
    }
    if (waryPieces > 0) {
      String objection = locate();
      if (objection != null) {
        throw new Ownership.RefusedException(objection);
      }
    }
    if (sentIndex != after) {
      keeper.inspectSoon();
      applied = source.appliedIndex();
      records = log.records(sentIndex + 1, applied, OwnLog.PIECE_BYTES);
    }
    if (sentIndex < applied && (sentIndex == 0 || records.isEmpty())) {
      // The archive is new, or the log no longer has what it lacks. A base will follow.
      skippedIndex = applied - 1;
      records = log.records(applied, applied, OwnLog.PIECE_BYTES);
    }
    if (send(records) && sentIndex < applied) {
      nextPiece.ring();
    } else if (waryPieces > 0) {
      waryPieces--;
    }
    return nextPiece.isDue();
  }

  /** Only a leader begins an archive, leaves a gap, or complains about another writer. */
  private boolean sendRest() throws IOException {
    long applied = source.appliedIndex();
    if (sentIndex >= applied) {
      return false;
    }
    if (locate() == null
        && sentIndex > 0
        && send(log.records(sentIndex + 1, applied, OwnLog.PIECE_BYTES))) {
      return true;
    }
    leaderless.set(policy.inspectMillis());
    return false;
  }

  /** Returns false if there are no records. Keeps S4. */
  private boolean send(List<ByteBuffer> records) throws IOException {
    if (records.isEmpty()) {
      return false;
    }
    nextLook.ring(); // A put that fails may still take effect.
    ByteBuffer last = records.getLast();
    markTermOf(EntryCodec.index(last, last.position()));
    markClockFaults();
    LogPiece piece = LogPiece.write(archive, records);
    keeper.sent(piece);
    sentIndex = piece.last();
    nextLook.set(TRUSTED_MILLIS);
    nextIdlePiece.set(policy.inspectMillis());
    return true;
  }

  private void markTermOf(long index) throws IOException {
    String needed = ownership.markOf(index).orElse(mark);
    if (!needed.equals(mark)) {
      archive.put(needed, new byte[0]);
      mark = needed;
    }
  }

  /** Also looks at times whether the target has lost one. */
  private void markClockFaults() throws IOException {
    List<ClockFault> faults = source.clockFaults();
    if (!faults.equals(markedFaults) || nextClockMarks.isDue()) {
      ClockMarks.write(archive, faults);
      markedFaults = faults;
      nextClockMarks.set(policy.inspectMillis());
    }
  }

  /** False if the target has lost the mark, or is another one now, as after a mount. */
  private boolean hasMark() throws IOException {
    if (mark.isEmpty() || isReadable(mark)) {
      return true;
    }
    mark = "";
    return false;
  }

  /** Finds the end of the archive; returns why this node may not continue it, or null. */
  private @Nullable String locate() throws IOException {
    hasMark();
    long known = Math.max(sentIndex, keeper.restorableIndex());
    LogPiece piece = known == 0 ? null : lastPieceFrom(known);
    Base base = null;
    if (piece == null) {
      List<Base> bases = Base.list(archive);
      base = bases.isEmpty() ? null : bases.getLast();
      piece = lastPieceFrom(base == null ? 0 : base.index());
    }
    String name = piece != null ? piece.name() : base != null ? base.name() : null;
    hasKey = hasKey || (name != null && isReadable(name)); // With another key, reading fails.
    String objection = ownership.objection(base, piece);
    sentIndex = piece != null ? piece.last() : base != null ? base.index() : 0;
    isOwner = objection == null;
    return objection;
  }

  private @Nullable LogPiece lastPieceFrom(long index) throws IOException {
    Listing<LogPiece> pieces = Listing.ofPieces(archive, index);
    LogPiece last = null;
    for (LogPiece next = pieces.next(); next != null; next = pieces.next()) {
      last = next;
    }
    return last;
  }

  private boolean isReadable(String name) throws IOException {
    try {
      archive.get(name);
      return true;
    } catch (Archive.DamagedException e) {
      return false;
    }
  }
}
