package dev.palisade.kv.backup.archive;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Follows the log after a base, through pieces that may overlap. Not thread-safe. */
final class LogWalk {
  /** No piece has more entries, so one that ends further after a gap cannot fill it. */
  private static final int MOST_ENTRIES = 1 << 16;

  private final Listing<LogPiece> pieces;
  private Span reached;

  /** The lowest first entry of the pieces that were listed since the last advance. */
  private long nextListed = Long.MAX_VALUE;

  LogWalk(Archive archive, Base base) {
    pieces = Listing.ofPieces(archive, base.index() + 1);
    reached = Span.of(base);
  }

  Span reached() {
    return reached;
  }

  /**
   * A piece with the next entry, or null. Without an {@link #advance}, the next call looks for
   * another one.
   */
  @Nullable LogPiece next() throws IOException {
    long end = reached.lastIndex();
    while (pieces.next() instanceof LogPiece piece) {
      if (piece.last() > end) {
        nextListed = Math.min(nextListed, piece.first());
      }
      if (reached.isContinuedBy(piece)) {
        return piece;
      }
      if (piece.last() - end > MOST_ENTRIES) {
        break;
      }
    }
    return null;
  }

  void advance(LogPiece piece) {
    reached = reached.through(piece);
    nextListed = Long.MAX_VALUE;
  }

  /** The error after {@link #next} has found no piece. */
  OutOfReachException ended(String why) {
    long end = reached.lastIndex();
    boolean isGap = nextListed > end + 1 && nextListed != Long.MAX_VALUE;
    return new OutOfReachException(why, end, isGap ? reached.gapBefore(nextListed) : null);
  }
}
