package dev.palisade.kv.rocks;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Operations on files and folders that survive a power failure in the order in which they were
 * done.
 */
public final class DurableFiles {
  private static final int CHUNK_BYTES = 1 << 20;

  /** Writes the bytes of a file, and leaves the stream open. */
  public interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  private DurableFiles() {}

  /** Makes the content of a file, or the names in a folder, durable. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Creates a folder and its parents; their names survive a crash. */
  public static void createFolder(Path folder) throws IOException {
    Path parent = folder.toAbsolutePath().getParent();
    if (Files.isDirectory(folder)) {
      return;
    }
    if (parent != null) {
      createFolder(parent);
    }
    Files.createDirectories(folder);
    if (parent != null) {
      sync(parent);
    }
  }

  /** Writes a small file: a reader finds either the old or the new content, even after a crash. */
  public static void replace(Path file, ByteBuffer content) throws IOException {
    Path draft = file.resolveSibling(file.getFileName() + ".tmp");
    replace(file, draft, out -> Channels.newChannel(out).write(content));
  }

  /** The same for any size, through a draft in the same file system. A failure leaves no draft. */
  public static void replace(Path file, Path draft, Content content) throws IOException {
    try {
      try (FileChannel channel =
          FileChannel.open(
              draft,
              StandardOpenOption.CREATE,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.WRITE)) {
        OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16);
        content.writeTo(out);
        out.flush();
        channel.force(true); // NFS reports a quota only here.
      }
      rename(draft, file);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** Gives a file or a folder its final name in one step; its content must be durable already. */
  public static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    sync(parentOf(to));
  }

  /**
   * Creates the same content under another name in the same file system: as a hard link if the file
   * never changes and the system supports it, otherwise as a copy.
   */
  static void linkOrCopy(Path from, Path to) throws IOException {
    try {
      Files.createLink(to, from);
    } catch (UnsupportedOperationException | FileSystemException e) {
      copy(from, to);
    }
  }

  /** Copies a file; the content is durable, but the name may not be. */
  static void copy(Path from, Path to) throws IOException {
    Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
    sync(to);
  }

  /** Removes a file, or a folder with its content; does not follow links. */
  public static void delete(Path path) throws IOException {
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try (Stream<Path> all = Files.walk(path)) {
      for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(each);
      }
    }
  }

  /** The names in a folder, ascending; none if the folder does not exist. */
  public static List<String> names(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.map(each -> each.getFileName().toString()).sorted().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  /**
   * Like {@link #delete}, but with pauses between files, because freeing much space at once keeps
   * the disk busy for long.
   */
  static void deleteSlowly(Path folder) throws IOException {
    BackgroundThrottle pace = new BackgroundThrottle();
    for (String name : names(folder)) {
      delete(folder.resolve(name));
      pace.rest();
    }
    delete(folder);
  }

  /** CRC32C of a file, read from its beginning to its end. */
  public static int crc32c(Path file) throws IOException {
    return crc32c(file, () -> {});
  }

  /**
   * CRC32C of a file, read from its beginning to its end.
   *
   * @param betweenChunks runs after each MiB
   */
  static int crc32c(Path file, Runnable betweenChunks) throws IOException {
    CRC32C crc = new CRC32C();
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        Arena memory = Arena.ofConfined()) {
      ByteBuffer chunk = memory.allocate(CHUNK_BYTES).asByteBuffer();
      while (channel.read(chunk.clear()) >= 0) {
        crc.update(chunk.flip());
        betweenChunks.run();
      }
    }
    return (int) crc.getValue();
  }

  private static Path parentOf(Path path) {
    Path parent = path.toAbsolutePath().getParent();
    if (parent == null) {
      throw new IllegalArgumentException(path + " has no parent folder");
    }
    return parent;
  }
}
