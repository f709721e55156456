package dev.palisade.kv.backup.archive;

/** Every moment from a base to a later entry can be restored. */
public record Span(Base base, long lastIndex, long lastHlc) {
  static Span of(Base base) {
    return new Span(base, base.index(), base.hlc());
  }

  boolean isContinuedBy(LogPiece piece) {
    return piece.first() <= lastIndex + 1 && piece.last() > lastIndex;
  }

  Span through(LogPiece piece) {
    return new Span(base, piece.last(), piece.hlc());
  }

  String gapBefore(long index) {
    return "the log entries " + (lastIndex + 1) + " to " + (index - 1) + " are missing";
  }
}
