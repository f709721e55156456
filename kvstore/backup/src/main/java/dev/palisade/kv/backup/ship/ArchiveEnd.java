package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.LogPiece;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How far an archive reaches, as one node last found or made it. Not thread-safe. */
final class ArchiveEnd {
  /** A new leader lists the pieces since the last base. */
  private static final int MOST_PIECES = 3_600;

  private final List<Base> bases;

  /** The archive needs no entry up to this one. */
  private long index;

  private long hlc;
  private @Nullable LogPiece lastPiece;

  /** Only a base at or after this index makes the newest log usable; -1 if it is usable. */
  private long gapIndex;

  private long restorableHlc;
  private long baseBytes;
  private long bytesSinceBase;
  private long piecesSinceBase;

  /** Reads the newest base, which also proves that this node has the archive's key. */
  ArchiveEnd(Archive archive) throws IOException {
    bases = new ArrayList<>(Base.list(archive));
    while (!bases.isEmpty() && lacksBase()) {
      try {
        baseBytes = bases.getLast().read(archive).bytes();
        gapIndex = -1;
      } catch (Archive.DamagedException e) {
        bases.removeLast();
      }
    }
    if (!bases.isEmpty()) {
      index = bases.getLast().index();
      hlc = bases.getLast().hlc();
      restorableHlc = hlc;
      List<LogPiece> pieces = LogPiece.listFrom(archive, index, 16 * MOST_PIECES);
      lastPiece = pieces.stream().filter(each -> each.last() == index).findFirst().orElse(null);
      LogPiece.following(index, pieces).forEach(this::add);
    }
  }

  long index() {
    return index;
  }

  long restorableHlc() {
    return restorableHlc;
  }

  @Nullable LogPiece lastPiece() {
    return lastPiece;
  }

  boolean lacksBase() {
    return gapIndex >= 0;
  }

  long baseIndex() {
    return bases.isEmpty() ? 0 : bases.getLast().index();
  }

  /** The entries up to this one will never reach the archive. */
  void skipTo(long skipped) {
    index = skipped;
    gapIndex = skipped;
  }

  void add(LogPiece piece) {
    lastPiece = piece;
    index = piece.last();
    hlc = piece.hlc();
    bytesSinceBase += piece.bytes();
    piecesSinceBase++;
    restorableHlc = lacksBase() ? restorableHlc : hlc;
  }

  void add(Base base, long bytes) {
    bases.add(base);
    baseBytes = bytes;
    bytesSinceBase = 0;
    piecesSinceBase = 0;
    if (base.index() >= gapIndex) {
      gapIndex = -1;
      hlc = Math.max(hlc, base.hlc());
      restorableHlc = hlc;
    }
  }

  /** A base shortens a restore, and lets the log before it expire. */
  boolean needsBase(Shipper.Options options) {
    return lacksBase()
        || piecesSinceBase >= MOST_PIECES
        || bytesSinceBase >= Math.max(baseBytes, options.baseLogBytes())
        || ageMillis(bases.getLast()) >= options.keepMillis() / 2;
  }

  /** Forgets the bases that are no longer needed; returns the oldest one that is, if any were. */
  @Nullable Base expire(long keepMillis) {
    Base oldestKept = null;
    while (bases.size() > 1 && ageMillis(bases.get(1)) >= keepMillis) {
      bases.removeFirst();
      oldestKept = bases.getFirst();
    }
    return oldestKept;
  }

  /** By the time of the log, so that an archive that gets nothing new loses nothing. */
  private long ageMillis(Base base) {
    return (restorableHlc - base.hlc()) >> 16;
  }
}
