package dev.palisade.kv.backup.rollback;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.Listing;
import dev.palisade.kv.backup.archive.LogPiece;
import dev.palisade.raft.clock.Hlc;
import dev.palisade.raft.log.format.EntryCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last entry of an archive, as the name of an object gives it.
 *
 * <p>Index and term do not identify it, because a cluster that has gone back in time reuses them.
 * So a node compares the chain value too.
 *
 * @param chain 0 if only a base has the entry
 */
public record ArchiveEnd(long index, long hlc, long chain) {
  /** Null if the archive is empty. */
  public static @Nullable ArchiveEnd of(Archive archive) throws IOException {
    List<Base> bases = Base.list(archive);
    ArchiveEnd end =
        bases.isEmpty() ? null : new ArchiveEnd(bases.getLast().index(), bases.getLast().hlc(), 0);
    Listing<LogPiece> pieces = Listing.ofPieces(archive, end == null ? 0 : end.index);
    for (LogPiece next = pieces.next(); next != null; next = pieces.next()) {
      end = new ArchiveEnd(next.last(), next.hlc(), next.chain());
    }
    return end;
  }

  /** A base has the state's timestamp, whose counter may be above that of the entry. */
  boolean is(ByteBuffer record) {
    return chain != 0
        ? EntryCodec.chainOf(record) == chain
        : Hlc.millis(EntryCodec.hlc(record, record.position())) == Hlc.millis(hlc);
  }
}
