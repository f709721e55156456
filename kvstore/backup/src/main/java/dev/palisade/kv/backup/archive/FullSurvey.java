package dev.palisade.kv.backup.archive;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** One pass over an archive, whose oldest objects a running cluster may delete meanwhile. */
final class FullSurvey {
  private final Archive archive;
  private final boolean readsAll;
  private final Defects defects = new Defects();

  /** The files of the current base that were found whole. */
  private final List<Base.StoredFile> checked = new ArrayList<>();

  private long oldestIndex;

  FullSurvey(Archive archive, boolean readsAll) {
    this.archive = archive;
    this.readsAll = readsAll;
  }

  Survey run(Survey.BaseVisitor visitor) throws IOException {
    List<Base> bases = new ArrayList<>();
    TreeMap<Long, Base> whole = new TreeMap<>();
    for (var listing = Listing.ofBases(archive, 0); listing.next() instanceof Base base; ) {
      bases.add(base);
      try {
        visitor.visit(base, check(base));
        whole.put(base.index(), base);
      } catch (Archive.DamagedException e) {
        noteUnlessExpired(e, base.index());
      }
    }
    if (bases.isEmpty()) {
      return new Survey(List.of(), List.of());
    }
    Spans named = new Spans(bases);
    Spans intact = new Spans(whole.values());
    for (var listing = Listing.ofPieces(archive, bases.getFirst().index());
        listing.next() instanceof LogPiece piece; ) {
      named.add(piece);
      if (!readsAll || isIntact(piece)) {
        intact.add(piece);
      }
    }
    findOldest();
    return new Survey(
        unexpired(intact.all(), whole),
        Stream.concat(defects.texts().stream(), named.gapsFrom(oldestIndex).stream()).toList());
  }

  private Base.Contents check(Base base) throws IOException {
    Base.Contents contents = base.read(archive);
    checked.retainAll(contents.files());
    List<Base.StoredFile> fresh =
        contents.files().stream().filter(file -> !checked.contains(file)).toList();
    if (!readsAll) {
      Chunks.requireListed(archive, new Base.Contents(contents.description(), fresh));
    }
    for (Base.StoredFile file : fresh) {
      if (readsAll) {
        Chunks.copy(archive, file, OutputStream.nullOutputStream());
      }
      checked.add(file);
    }
    return contents;
  }

  private boolean isIntact(LogPiece piece) throws IOException {
    try {
      piece.read(archive);
      return true;
    } catch (Archive.DamagedException e) {
      noteUnlessExpired(e, piece.last());
      return false;
    }
  }

  /** A cluster deletes a base before the objects that only this base needs. */
  private void noteUnlessExpired(Archive.DamagedException damage, long index) throws IOException {
    if (index >= oldestIndex) {
      findOldest();
    }
    if (index >= oldestIndex) {
      defects.accept(damage);
    }
  }

  private void findOldest() throws IOException {
    if (Listing.ofBases(archive, 0).next() instanceof Base oldest) {
      oldestIndex = oldest.index();
    }
  }

  private List<Span> unexpired(List<Span> spans, TreeMap<Long, Base> whole) {
    List<Span> kept = new ArrayList<>();
    for (Span span : spans) {
      var first = whole.ceilingEntry(Math.max(oldestIndex, span.base().index()));
      if (first != null && first.getKey() <= span.lastIndex()) {
        kept.add(new Span(first.getValue(), span.lastIndex(), span.lastHlc()));
      }
    }
    return kept;
  }
}
