package dev.palisade.kv.backup.recovery;

import dev.palisade.kv.rocks.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The new folder of a node while it is being created. Everything is written to a folder within it,
 * on the same file system, and moved into place once it is complete. An unfinished draft leaves no
 * files, and never touches existing ones. Not thread-safe.
 *
 * <pre>
 *   try (FolderDraft draft = FolderDraft.begin(folder)) {
 *     ... write below draft.path() ...
 *     draft.finish();
 *   }
 * </pre>
 */
final class FolderDraft implements AutoCloseable {
  /**
   * Only this program uses this name. The folder may exist at the start if an earlier process was
   * killed.
   */
  static final String NAME = ".palisade-new-node";

  /** The folder that a file system creates in its root by itself. */
  private static final String LOST_AND_FOUND = "lost+found";

  private static final String LOCK = "lock";
  private static final int NAMES_SHOWN = 5;

  private final Path folder;
  private final Path draft;
  private final FileChannel lock;

  /** The topmost folder that was created for this; null if the folder existed. */
  private final @Nullable Path made;

  private final List<Path> placed = new ArrayList<>();
  private boolean finished;

  private FolderDraft(Path folder, Path draft, FileChannel lock, @Nullable Path made) {
    this.folder = folder;
    this.draft = draft;
    this.lock = lock;
    this.made = made;
  }

  /**
   * Begins a draft. The folder may exist if it is empty, like that of a mounted volume.
   *
   * @throws IllegalArgumentException if it is not empty, is a file, or another process uses it
   */
  static FolderDraft begin(Path folder) throws IOException {
    Path absolute = folder.toAbsolutePath();
    requireEmpty(absolute);
    Path made = firstMissing(absolute);
    Path above = made == null ? absolute : made.getParent();
    if (above != null && !Files.isDirectory(above)) {
      throw new IllegalArgumentException(
          "cannot create folder %s: %s is a file; name another folder".formatted(folder, above));
    }
    Path draft = absolute.resolve(NAME);
    try {
      Files.createDirectories(draft);
      FileChannel lock = lock(draft);
      try {
        emptyBut(draft, LOCK); // Left by a process that was killed.
        return new FolderDraft(absolute, draft, lock, made);
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException | RuntimeException e) {
      if (made != null) {
        DurableFiles.delete(made);
      }
      throw e;
    }
  }

  private static void requireEmpty(Path folder) throws IOException {
    if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (!Files.isDirectory(folder)) {
      throw new IllegalArgumentException(
          folder + " is not a folder; name one that is empty, or that does not exist");
    }
    List<String> others;
    try (Stream<Path> all = Files.list(folder)) {
      others =
          all.map(each -> each.getFileName().toString())
              .filter(name -> !name.equals(LOST_AND_FOUND) && !name.equals(NAME))
              .sorted()
              .toList();
    }
    if (!others.isEmpty()) {
      String shown = String.join(", ", others.subList(0, Math.min(NAMES_SHOWN, others.size())));
      throw new IllegalArgumentException(
          "%s is not empty: it holds %s%s; name a folder that is empty, or that does not exist"
              .formatted(folder, shown, others.size() > NAMES_SHOWN ? ", …" : ""));
    }
  }

  private static @Nullable Path firstMissing(Path folder) {
    Path missing = null;
    for (Path each = folder; each != null && !Files.exists(each); each = each.getParent()) {
      missing = each;
    }
    return missing;
  }

  private static FileChannel lock(Path draft) throws IOException {
    FileChannel channel =
        FileChannel.open(draft.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock = null;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException e) {
      // This process itself holds the lock.
    }
    if (lock == null) {
      channel.close();
      throw new IllegalArgumentException(
          "another process is creating a node in "
              + draft.getParent()
              + "; wait until it has finished");
    }
    return channel;
  }

  /** Where to write, on the folder's file system. */
  Path path() {
    return draft;
  }

  /** Moves everything into place. The log comes last, since no node starts without it. */
  void finish() throws IOException {
    List<Path> parts;
    try (Stream<Path> all = Files.list(draft)) {
      parts =
          all.filter(each -> !each.endsWith(LOCK))
              .sorted(Comparator.<Path>naturalOrder().reversed())
              .toList();
    }
    for (Path part : parts) {
      Path place = folder.resolve(part.getFileName());
      if (Files.exists(place, LinkOption.NOFOLLOW_LINKS)) {
        throw new FileAlreadyExistsException(
            place.toString(), null, "another process created it in the meantime");
      }
      Files.move(part, place, StandardCopyOption.ATOMIC_MOVE);
      placed.add(place);
    }
    DurableFiles.sync(folder);
    Path parent = folder.getParent();
    if (parent != null) {
      DurableFiles.sync(parent);
    }
    finished = true;
  }

  /** Removes the draft, and everything else that was created unless it was finished. */
  @Override
  public void close() throws IOException {
    lock.close();
    if (!finished) {
      for (Path place : placed) {
        DurableFiles.delete(place);
      }
    }
    DurableFiles.delete(draft);
    if (!finished && made != null) {
      deleteIfOnlyFolders(made, folder);
    }
  }

  /** Removes the folders from the lowest up to this one, unless someone else uses them. */
  private static void deleteIfOnlyFolders(Path topmost, Path lowest) throws IOException {
    for (Path each = lowest; each != null && each.startsWith(topmost); each = each.getParent()) {
      try (Stream<Path> all = Files.list(each)) {
        if (all.findAny().isPresent()) {
          return;
        }
      }
      Files.delete(each);
    }
  }

  private static void emptyBut(Path folder, String kept) throws IOException {
    List<Path> all;
    try (Stream<Path> listed = Files.list(folder)) {
      all = listed.filter(each -> !each.endsWith(kept)).toList();
    }
    for (Path each : all) {
      DurableFiles.delete(each);
    }
  }
}
