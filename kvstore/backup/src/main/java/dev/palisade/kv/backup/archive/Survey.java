package dev.palisade.kv.backup.archive;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Which moments an archive restores. A survey of all of it keeps a few numbers for each base, and
 * nothing for a piece.
 *
 * @param spans the oldest first
 * @param defects names what is missing or damaged
 */
public record Survey(List<Span> spans, List<String> defects) {
  /** How far {@link #around} follows the log after a base; a leader sends the next base sooner. */
  private static final int PIECES_AROUND = 5_000;

  /** Is shown each whole base, the oldest first. */
  public interface BaseVisitor {
    void visit(Base base, Base.Contents contents) throws IOException;
  }

  /** Judges all pieces and chunks by the listings. */
  public static Survey listed(Archive archive, BaseVisitor visitor) throws IOException {
    return new FullSurvey(archive, false).run(visitor);
  }

  /** Reads every object that a restore could need. */
  public static Survey verified(Archive archive) throws IOException {
    return new FullSurvey(archive, true).run((_, _) -> {});
  }

  /** The newest base that the listings show whole, and the log after it. */
  public static Optional<Span> newest(Archive archive, Consumer<Archive.DamagedException> damaged)
      throws IOException {
    Base base = wholeBefore(Long.MAX_VALUE, archive, new Defects(), damaged);
    if (base == null) {
      return Optional.empty();
    }
    LogWalk log = new LogWalk(archive, base);
    while (log.next() instanceof LogPiece piece) {
      log.advance(piece);
    }
    return Optional.of(log.reached());
  }

  /**
   * A sample with few requests, to advise after a failed restore: the oldest moments, those on both
   * sides of an entry, and the newest.
   *
   * @param known what the restore found damaged; this adds to it
   */
  public static Survey around(long index, Archive archive, Defects known) throws IOException {
    TreeSet<Long> places = new TreeSet<>(List.of(index + 1, Long.MAX_VALUE));
    for (long from : new long[] {0, index + 1}) {
      if (Listing.ofBases(archive, from).next() instanceof Base next) {
        places.add(next.index() + 1);
      }
    }
    TreeMap<Long, Base> bases = new TreeMap<>();
    for (Long place = places.last();
        place != null && wholeBefore(place, archive, known, known) instanceof Base base;
        place = places.floor(base.index())) {
      bases.put(base.index(), base);
    }
    Spans spans = new Spans(bases.values());
    long listed = 0;
    for (long from : bases.keySet()) {
      Listing<LogPiece> pieces = Listing.ofPieces(archive, Math.max(from, listed));
      long left = from == bases.lastKey() ? Listing.LARGEST_PAGE : PIECES_AROUND;
      while (left-- > 0 && pieces.next() instanceof LogPiece piece) {
        listed = piece.last();
        if (!known.has(piece.name())) {
          spans.add(piece);
        }
      }
    }
    return new Survey(spans.all(), known.texts());
  }

  private static @Nullable Base wholeBefore(
      long index, Archive archive, Defects known, Consumer<Archive.DamagedException> damaged)
      throws IOException {
    BaseSearch search = new BaseSearch(archive, damaged);
    for (Base base = search.before(index); base != null; ) {
      try {
        Base.Contents contents = base.read(archive);
        Optional<String> spoiled =
            contents.files().stream()
                .flatMap(file -> file.chunks().stream())
                .filter(known::has)
                .findFirst();
        if (spoiled.isPresent()) {
          throw new Archive.DamagedException(spoiled.get(), "is damaged");
        }
        Chunks.requireListed(archive, contents);
        return base;
      } catch (Archive.DamagedException e) {
        damaged.accept(e);
        base = search.without(e, base);
      }
    }
    return null;
  }
}
