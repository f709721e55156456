package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.Names;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeSet;

/**
 * Deletes what only moments before one base need, an object at a time. A later base uses an older
 * file only if this base does, so nobody will ever need these objects again. That is why a deposed
 * leader, or a request that arrives late, does no harm.
 */
final class Pruning {
  private static final int LISTED = 10_000;

  private final Base oldestKept;
  private final TreeSet<String> used = new TreeSet<>();

  /** The bases go first, so that none is listed without its files. */
  private final ArrayDeque<String> folders =
      new ArrayDeque<>(List.of(Names.BASES, Names.LOG, Names.FILES));

  private final ArrayDeque<String> doomed = new ArrayDeque<>();
  private String after = "";

  Pruning(Archive archive, Base oldestKept) throws IOException {
    this.oldestKept = oldestKept;
    oldestKept.read(archive).files().forEach(file -> used.addAll(file.chunks()));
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
    String end = Names.of(folder, oldestKept.index());
    List<String> older =
        archive.list(folder, after.isEmpty() ? Names.of(folder, 0) : after, LISTED).stream()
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
