package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.Names;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Deletes the objects between two indexes that nobody will need again, one at a time. */
final class Pruning {
  private static final int LISTED = 1_000;

  private final ArrayDeque<String> folders;
  private final long fromIndex;
  private final long toIndexExclusive;
  private final TreeSet<String> used = new TreeSet<>();
  private final ArrayDeque<String> doomed = new ArrayDeque<>();
  private String after = "";

  private Pruning(List<String> folders, long fromIndex, long toIndexExclusive) {
    this.folders = new ArrayDeque<>(folders);
    this.fromIndex = fromIndex;
    this.toIndexExclusive = toIndexExclusive;
  }

  /**
   * Of what only the moments before this base need. A later base uses an older file only if this
   * one does. That is why a deposed leader, or a request that arrives late, does no harm. The bases
   * go first, so that none is listed without its files.
   *
   * @param mark that of the base's term
   */
  static Pruning before(Base oldestKept, Base.Contents contents, Optional<String> mark) {
    Pruning pruning =
        new Pruning(
            List.of(Names.BASES, Names.LOG, Names.FILES, Names.TERMS), 0, oldestKept.index());
    contents.files().forEach(file -> pruning.used.addAll(file.chunks()));
    mark.ifPresent(pruning.used::add);
    return pruning;
  }

  /** Of the files of bases that were begun between these entries, and never finished. */
  static Pruning between(long newestIndex, long nextIndex) {
    return new Pruning(List.of(Names.FILES), newestIndex + 1, nextIndex);
  }

  /** Returns false when nothing is left to do. */
  boolean step(Archive archive) throws IOException {
    if (!doomed.isEmpty()) {
      archive.delete(doomed.getFirst());
      doomed.removeFirst();
      return true;
    }
    String folder = folders.peekFirst();
    if (folder == null) {
      return false;
    }
    String end = Names.of(folder, toIndexExclusive);
    List<String> older =
        archive.list(folder, after.isEmpty() ? Names.of(folder, fromIndex) : after, LISTED).stream()
            .map(Archive.Item::name)
            .filter(name -> name.compareTo(end) < 0)
            .toList();
    older.stream().filter(name -> !used.contains(name)).forEach(doomed::add);
    after = older.size() < LISTED ? "" : older.getLast();
    if (after.isEmpty()) {
      folders.removeFirst();
    }
    return true;
  }
}
