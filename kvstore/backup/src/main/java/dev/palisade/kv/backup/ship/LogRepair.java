package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.LogPiece;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Sends the entries again that the archive has lost, while this node's log has them. */
record LogRepair(OwnLog log, Archive archive, Inventory inventory, Damage damage) {
  /** Returns false if it can do nothing more. A gap that is left then needs a new base. */
  boolean step() throws IOException {
    LogPiece lost = damage.lostPieces().peek();
    if (lost != null) {
      rewrite(lost).ifPresent(inventory::add);
      damage.lostPieces().remove();
      return true;
    }
    long last = inventory.endOfGap();
    long first = inventory.restorable().index() + 1;
    if (last < first) {
      return false;
    }
    damage.found("the log entries " + first + " to " + last + " are missing");
    List<ByteBuffer> records = log.records(first, last, OwnLog.PIECE_BYTES);
    if (records.isEmpty()) {
      return false;
    }
    inventory.add(write(records));
    return true;
  }

  /** Writes the same object again; empty if the log no longer has its entries. */
  Optional<LogPiece> rewrite(LogPiece lost) throws IOException {
    List<ByteBuffer> records = log.records(lost.first(), lost.last(), Archive.MOST_BYTES);
    return records.isEmpty() || lost.first() + records.size() <= lost.last()
        ? Optional.empty()
        : Optional.of(write(records));
  }

  private LogPiece write(List<ByteBuffer> records) throws IOException {
    LogPiece piece = LogPiece.write(archive, records);
    damage.unspoil(piece.name());
    return piece;
  }
}
