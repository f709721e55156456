package dev.palisade.kv.backup.archive;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Joins bases and a stream of pieces into the longest spans, without keeping the pieces. Not
 * thread-safe.
 */
final class Spans {
  private final ArrayDeque<Base> laterBases;
  private final TreeMap<Long, Span> byEnd = new TreeMap<>();

  /** By the end of a span: the next entry that a piece has, or that follows a base. */
  private final TreeMap<Long, Long> gapEnds = new TreeMap<>();

  /**
   * @param bases the oldest first
   */
  Spans(Collection<Base> bases) {
    laterBases = new ArrayDeque<>(bases);
  }

  /** Pieces must come in the order of their ends. */
  void add(LogPiece piece) {
    addBasesBefore(piece.last());
    Map.Entry<Long, Span> continued = byEnd.ceilingEntry(piece.first() - 1);
    if (continued != null && continued.getValue().isContinuedBy(piece)) {
      byEnd.tailMap(continued.getKey()).clear();
      gapEnds.tailMap(continued.getKey()).clear();
      byEnd.put(piece.last(), continued.getValue().through(piece));
    }
    endGapAt(piece.first());
  }

  /** After the last piece: the spans, the oldest first. */
  List<Span> all() {
    addBasesBefore(Long.MAX_VALUE);
    return List.copyOf(byEnd.values());
  }

  /**
   * After the last piece: names the entries that are missing after each span that reaches this
   * index.
   */
  List<String> gapsFrom(long index) {
    List<String> gaps = new ArrayList<>();
    for (Span span : all()) {
      Long end = gapEnds.get(span.lastIndex());
      if (end != null && span.lastIndex() >= index) {
        gaps.add(span.gapBefore(end));
      }
    }
    return gaps;
  }

  private void addBasesBefore(long index) {
    while (!laterBases.isEmpty() && laterBases.getFirst().index() < index) {
      Base base = laterBases.removeFirst();
      endGapAt(base.index() + 1);
      byEnd.putIfAbsent(base.index(), Span.of(base));
    }
  }

  private void endGapAt(long index) {
    Long before = byEnd.lowerKey(index - 1);
    if (before != null) {
      gapEnds.merge(before, index, Math::min);
    }
  }
}
