package dev.palisade.kv.backup.archive;

import dev.palisade.raft.log.format.BadRecordException;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * An object with adjacent committed entries, as the log stores them. Pieces of different nodes may
 * overlap.
 *
 * @param hlc the timestamp of the last entry
 * @param chain the chain value of the last entry
 */
public record LogPiece(long first, long last, long hlc, long chain, long bytes) {
  /** The pieces that end at or after this index, by their ends. */
  public static List<LogPiece> listFrom(Archive archive, long index, int most) throws IOException {
    List<LogPiece> pieces = new ArrayList<>();
    for (Archive.Item item : archive.list(Names.LOG, Names.of(Names.LOG, index), most)) {
      long[] numbers = Names.numbers(item.name());
      if (numbers.length == 4) {
        pieces.add(new LogPiece(numbers[1], numbers[0], numbers[2], numbers[3], item.bytes()));
      }
    }
    return pieces;
  }

  /** Writes these records, of which there is at least one. */
  public static LogPiece write(Archive archive, List<ByteBuffer> records) throws IOException {
    ByteBuffer all = ByteBuffer.allocate(records.stream().mapToInt(ByteBuffer::remaining).sum());
    records.forEach(each -> all.put(each.duplicate()));
    int lastAt = all.limit() - records.getLast().remaining();
    LogPiece piece =
        new LogPiece(
            EntryCodec.index(all, 0),
            EntryCodec.index(all, lastAt),
            EntryCodec.hlc(all, lastAt),
            EntryCodec.chainOf(all, lastAt),
            all.limit());
    archive.put(piece.name(), all.array());
    return piece;
  }

  /** Those of the pieces that continue the log after this index without a gap. */
  public static List<LogPiece> following(long index, List<LogPiece> byEnds) {
    List<LogPiece> run = new ArrayList<>();
    long end = index;
    for (LogPiece piece : byEnds) {
      if (piece.first <= end + 1 && piece.last > end) {
        run.add(piece);
        end = piece.last;
      }
    }
    return run;
  }

  public String name() {
    return Names.of(Names.LOG, last, first, hlc, chain);
  }

  /** Reads its entries, and checks them. */
  public EntryBatch read(Archive archive) throws IOException {
    try {
      EntryBatch all = EntryCodec.split(ByteBuffer.wrap(archive.get(name())), first);
      if (all.ids().isEmpty()
          || all.ids().lastIndex() != last
          || EntryCodec.chainOf(all.records().getLast()) != chain) {
        throw new Archive.DamagedException(name(), "does not end with the entry that it names");
      }
      return all;
    } catch (BadRecordException e) {
      throw new Archive.DamagedException(name(), "is damaged: " + e.getMessage());
    }
  }
}
