package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.LogPiece;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads a base, its files, and the log after it up to an index, an object at a time. */
final class SpanCheck {
  private static final int LISTED = 1_000;

  private final Base base;
  private final long lastIndex;
  private final List<Base.StoredFile> known;
  private final LogRepair repair;
  private final Archive archive;
  private final Damage damage;
  private final ArrayDeque<Base.StoredFile> files = new ArrayDeque<>();
  private final ArrayDeque<LogPiece> pieces = new ArrayDeque<>();
  private final CRC32C crc = new CRC32C();
  private Base.@Nullable Contents contents;
  private int chunk;
  private boolean isBaseBroken;
  private long reachedIndex;
  private long listedIndex;
  private boolean isDone;

  /**
   * @param known files that were just read
   */
  SpanCheck(Base base, long lastIndex, List<Base.StoredFile> known, LogRepair repair) {
    this.base = base;
    this.lastIndex = lastIndex;
    this.known = known;
    this.repair = repair;
    archive = repair.archive();
    damage = repair.damage();
    reachedIndex = base.index();
    listedIndex = base.index();
  }

  Base base() {
    return base;
  }

  boolean isDone() {
    return isDone;
  }

  boolean hasWholeLog() {
    return reachedIndex >= lastIndex;
  }

  /** Empty if the base is not whole. */
  Optional<List<Base.StoredFile>> wholeFiles() {
    return contents == null || isBaseBroken ? Optional.empty() : Optional.of(contents.files());
  }

  /** Returns how many bytes it has read. */
  long step() throws IOException {
    if (isBaseBroken || (contents != null && files.isEmpty())) {
      return readLog();
    }
    try {
      if (contents != null) {
        return readChunk();
      }
      contents = base.read(archive);
      contents.files().stream()
          .filter(file -> file.part().bytes() > 0 && !known.contains(file))
          .forEach(files::add);
      // It can be read, but its state is wrong. A restore would use it, so its span is lost.
      isBaseBroken = damage.isSpoiled(base.name());
      isDone = isBaseBroken;
    } catch (Archive.DamagedException e) {
      damage.spoil(e.object());
      isBaseBroken = true;
    }
    return 0;
  }

  private long readChunk() throws IOException {
    List<String> names = files.getFirst().chunks();
    byte[] bytes = archive.get(names.get(chunk));
    crc.update(bytes);
    if (++chunk == names.size()) {
      if ((int) crc.getValue() != files.removeFirst().part().crc32c()) {
        throw new Archive.DamagedException(names.getLast(), "ends a file with another checksum");
      }
      names.forEach(damage::unspoil);
      chunk = 0;
      crc.reset();
    }
    return bytes.length;
  }

  private long readLog() throws IOException {
    if (pieces.isEmpty() && !hasWholeLog()) {
      LogPiece.listFrom(archive, listedIndex + 1, LISTED).stream()
          .filter(piece -> piece.first() <= lastIndex)
          .forEach(pieces::add);
      listedIndex = pieces.isEmpty() ? listedIndex : pieces.getLast().last();
    }
    if (pieces.isEmpty()) {
      isDone = true;
      return 0;
    }
    LogPiece piece = pieces.getFirst();
    if (isWhole(piece) && piece.first() <= reachedIndex + 1) {
      reachedIndex = Math.max(reachedIndex, piece.last());
    }
    return pieces.removeFirst().bytes();
  }

  private boolean isWhole(LogPiece piece) throws IOException {
    try {
      piece.read(archive);
      damage.unspoil(piece.name());
      return true;
    } catch (Archive.DamagedException e) {
      damage.spoil(piece.name());
      if (repair.rewrite(piece).isEmpty()) {
        repair.inventory().remove(List.of(piece));
        return false;
      }
      damage.found(String.valueOf(e.getMessage()));
      return true;
    }
  }
}
