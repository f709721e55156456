package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.LogPiece;
import dev.palisade.kv.backup.archive.Names;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An archive belongs to the copy of a cluster whose history has its last entry. The log tells that
 * while it has the entry. After that, the marks of terms do: a copy of a disk begins a term of its
 * own, and the state remembers where each term began. Thread-safe.
 */
record Ownership(Source source, Archive archive) {
  private static final int LISTED = 1_000;

  /** This node may not continue the archive. */
  static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    RefusedException(String objection) {
      super(objection);
    }
  }

  /** Why this node may not continue an archive that ends with these; null if it may. */
  @Nullable String objection(@Nullable Base base, @Nullable LogPiece piece) throws IOException {
    if (piece != null && (base == null || piece.last() >= base.index())) {
      return objection(piece.last(), isOwn(piece));
    }
    return base == null ? null : objection(base.index(), isOwn(base));
  }

  private @Nullable String objection(long index, Optional<Boolean> isInLog) throws IOException {
    if (index > source.appliedIndex()) {
      return "the archive has entry "
          + index
          + ", which this leader has not applied; if that lasts, it belongs to a copy of this cluster, and this one needs another target";
    }
    boolean isOwn = isInLog.isPresent() ? isInLog.get() : hasOwnTermAt(index);
    return isOwn
        ? null
        : "the archive has another entry "
            + index
            + ": it belongs to a copy of this cluster, and this one needs another target";
  }

  /** Empty if the log cannot tell. */
  Optional<Boolean> isOwn(LogPiece piece) throws IOException {
    return new OwnLog(source).chainAt(piece.last()).map(chain -> chain == piece.chain());
  }

  /** Empty if the log cannot tell. */
  Optional<Boolean> isOwn(Base base) throws IOException {
    return new OwnLog(source).hlcAt(base.index()).map(hlc -> hlc == base.hlc());
  }

  /** The name of the mark of this entry's term; empty below the feature level that has them. */
  Optional<String> markOf(long index) {
    return source.termStarts().reversed().stream()
        .filter(start -> start.index() <= index)
        .findFirst()
        .map(start -> Names.of(Names.TERMS, start.index(), start.term(), start.hlc()));
  }

  /** The marks of other copies, among those of the terms from the first entry to the last. */
  List<String> foreignMarks(long first, long last) throws IOException {
    long from = markOf(first).map(Ownership::indexOf).orElse(first);
    return marks(from, last).stream()
        .filter(name -> !markOf(indexOf(name)).orElse(name).equals(name))
        .toList();
  }

  /** Without any mark, as below the feature level that has them, nothing speaks against it. */
  private boolean hasOwnTermAt(long index) throws IOException {
    Optional<String> own = markOf(index);
    return marks(own.map(Ownership::indexOf).orElse(0L), index).equals(own.stream().toList())
        || marks(0, index).isEmpty();
  }

  private List<String> marks(long first, long last) throws IOException {
    return archive.list(Names.TERMS, Names.of(Names.TERMS, first), LISTED).stream()
        .map(Archive.Item::name)
        .filter(name -> Names.numbers(name).length == 3 && indexOf(name) <= last)
        .toList();
  }

  private static long indexOf(String mark) {
    return Names.numbers(mark)[0];
  }
}
