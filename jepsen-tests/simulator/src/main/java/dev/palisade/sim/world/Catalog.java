package dev.palisade.sim.world;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.LogPiece;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * What an archive holds, by the names of its objects. It lists them all, which only an oracle can
 * afford.
 *
 * @param bases the oldest first
 * @param pieces by their ends
 */
record Catalog(List<Base> bases, List<LogPiece> pieces) {
  /** Every moment from a base to the end of the log that follows it can be restored. */
  record Span(Base base, List<LogPiece> log) {
    long lastIndex() {
      return log.isEmpty() ? base.index() : log.getLast().last();
    }

    long lastHlc() {
      return log.isEmpty() ? base.hlc() : log.getLast().hlc();
    }
  }

  static Catalog of(Archive archive) throws IOException {
    return new Catalog(Base.list(archive), LogPiece.listFrom(archive, 0, Integer.MAX_VALUE));
  }

  Span from(Base base) {
    return new Span(base, LogPiece.following(base.index(), pieces));
  }

  /** The longest spans, the oldest first. */
  List<Span> spans() {
    List<Span> spans = new ArrayList<>();
    for (Base base : bases) {
      if (spans.isEmpty() || base.index() > spans.getLast().lastIndex()) {
        spans.add(from(base));
      }
    }
    return spans;
  }

  /** Names the entries that are missing after each span. */
  List<String> gaps() {
    List<String> gaps = new ArrayList<>();
    for (Span span : spans()) {
      long first = span.lastIndex() + 1;
      LongStream.concat(
              pieces.stream().mapToLong(piece -> piece.first() - 1),
              bases.stream().mapToLong(Base::index))
          .filter(last -> last >= first)
          .min()
          .ifPresent(last -> gaps.add("the log entries " + first + " to " + last + " are missing"));
    }
    return gaps;
  }
}
