package dev.palisade.kv.edge.watch;

import dev.palisade.kv.edge.read.RefusedReads;
import dev.palisade.kv.state.ChangeReader.StoredRevision;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.keys.ChangeRow;
import dev.palisade.kv.state.keys.Revision;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.WatchRevision;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Reads the next piece of a wide revision for some watches. Those that need the same piece share
 * it, and the scan skips what lies between the pieces.
 */
final class PieceReading extends RevisionScan {
  /** About the heap that the objects of an event take. */
  private static final int EVENT_BYTES = 320;

  /** Successive events of an extent; all of them if they are short. */
  final class Piece {
    final List<Watch> watches = new ArrayList<>(1);
    private final Cursor start;
    private final boolean isWhole;
    private WatchRevision.@Nullable Builder message;
    private int toExclusive;
    private long bytes;

    private Piece(Cursor start) {
      this.start = start;
      isWhole = sizes.isShort(start.extent.events(), start.extent.bytesIn(EventEncoding.NATIVE));
    }

    WatchRevision message() {
      return Objects.requireNonNull(message).setFragment(rest() != null).build();
    }

    /** What follows it; null if nothing does. */
    @Nullable Cursor rest() {
      return toExclusive == start.extent.toExclusive()
          ? null
          : new Cursor(start.extent, toExclusive);
    }

    private long plannedBytes() {
      return isWhole
          ? start.extent.bytesIn(EventEncoding.NATIVE) + (long) start.extent.events() * EVENT_BYTES
          : sizes.pieceBytes();
    }

    boolean isComplete() {
      return toExclusive == start.extent.toExclusive() || (!isWhole && bytes >= sizes.pieceBytes());
    }

    private boolean takes(ChangeRow.Change change) {
      return sub >= start.sub
          && !isComplete()
          && start.extent.interest().includes(change.isTombstone());
    }

    private void add(Revision head, Revision.Change change) {
      message = message == null ? WireWatches.head(head) : message;
      message.addEvents(start.extent.eventOf(sub, change));
      toExclusive = sub + 1;
      bytes += change.bytes();
    }
  }

  /** A watch lacks the changes of its extent from this sub-number on. */
  record Cursor(Extent extent, int sub) {}

  private final RefusedReads refusedReads;
  private final List<Piece> pieces = new ArrayList<>();
  private final PriorityQueue<Piece> incomplete =
      new PriorityQueue<>(Comparator.comparingInt(piece -> piece.start.sub));
  private final LinkedHashMap<Watch, Error> refusals = new LinkedHashMap<>();
  private InterestTree<Piece> byInterest;
  private long plannedBytes;
  private long readBytes;
  private int sub;

  PieceReading(long revision, WatchSizes sizes, RefusedReads refusedReads, long seed) {
    super(revision, sizes);
    this.refusedReads = refusedReads;
    byInterest = new InterestTree<>(seed);
  }

  /** Adds a watch before the read; false if it must wait for another one. */
  boolean add(Watch watch) {
    if (watch.next() != revision) {
      return false;
    }
    Piece piece = byInterest.get(watch.interest());
    if (piece == null && plannedBytes < sizes.readBytes()) {
      piece = new Piece(watch.cursor());
      byInterest = byInterest.with(watch.interest(), piece);
      pieces.add(piece);
      incomplete.add(piece);
      plannedBytes += piece.plannedBytes();
    }
    return piece != null && piece.start.equals(watch.cursor()) && piece.watches.add(watch);
  }

  @Override
  public boolean prepare(KvStateMachine machine) {
    if (!super.prepare(machine)) {
      return false;
    }
    for (Piece piece : pieces) {
      for (Watch watch : piece.watches) {
        refusals.computeIfAbsent(
            watch, _ -> WatchAdmission.refusalOfToken(refusedReads, machine, watch));
      }
    }
    return true;
  }

  /** A large value makes a piece longer than planned; then the others may have to wait. */
  @Override
  boolean hasNext(StoredRevision stored) {
    while (!incomplete.isEmpty() && incomplete.element().isComplete()) {
      incomplete.remove();
    }
    boolean isFull =
        readBytes > plannedBytes + sizes.readBytes() && pieces.stream().anyMatch(Piece::isComplete);
    return !incomplete.isEmpty() && !isFull;
  }

  @Override
  long next(StoredRevision stored) {
    sub = Math.max(sub, incomplete.element().start.sub);
    ChangeRow.Change change = stored.peek(sub);
    List<Piece> takers = byInterest.containing(change.key());
    takers.removeIf(piece -> !piece.takes(change));
    long bytes = 0;
    if (!takers.isEmpty()) {
      Revision.Change read =
          stored.read(sub, takers.stream().anyMatch(piece -> piece.start.extent.hasPrevious(sub)));
      takers.forEach(piece -> piece.add(stored.head(), read));
      bytes = read.bytes();
    }
    sub++;
    readBytes += bytes;
    return bytes;
  }

  List<Piece> pieces() {
    return pieces;
  }

  /** Why a watch cannot continue; null if it can. */
  @Nullable Error refusalOf(Watch watch) {
    Error compaction = compaction();
    return compaction != null ? compaction : refusals.get(watch);
  }
}
