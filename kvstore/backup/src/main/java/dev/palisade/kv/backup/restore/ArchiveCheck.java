package dev.palisade.kv.backup.restore;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.Catalog;
import dev.palisade.kv.backup.archive.LogPiece;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The result of reading every object that a restore could need.
 *
 * @param intact the archive without what is damaged
 * @param defects names what is missing or damaged
 */
public record ArchiveCheck(Catalog intact, List<String> defects) {
  public static ArchiveCheck of(Archive archive) throws IOException {
    Catalog all = Catalog.of(archive);
    Map<String, Long> defects = new LinkedHashMap<>();
    Set<String> readChunks = new HashSet<>();
    List<Base> bases = new ArrayList<>();
    for (Base base : all.bases()) {
      try {
        readFiles(base, archive, readChunks);
        bases.add(base);
      } catch (Archive.DamagedException e) {
        defects.put(String.valueOf(e.getMessage()), base.index());
      }
    }
    List<LogPiece> pieces = new ArrayList<>();
    for (LogPiece piece : all.pieces()) {
      try {
        piece.read(archive);
        pieces.add(piece);
      } catch (Archive.DamagedException e) {
        defects.put(String.valueOf(e.getMessage()), piece.last());
      }
    }
    Catalog now = Catalog.of(archive); // A running cluster may have dropped the oldest meanwhile.
    long oldest = now.bases().isEmpty() ? 0 : now.bases().getFirst().index();
    defects.values().removeIf(index -> index < oldest);
    bases.removeIf(base -> base.index() < oldest);
    return new ArchiveCheck(
        new Catalog(bases, pieces),
        Stream.concat(defects.keySet().stream(), now.gaps().stream()).toList());
  }

  private static void readFiles(Base base, Archive archive, Set<String> read) throws IOException {
    for (Base.StoredFile file : base.read(archive).files()) {
      for (String chunk : file.chunks()) {
        if (!read.contains(chunk)) {
          archive.get(chunk);
          read.add(chunk);
        }
      }
    }
  }
}
