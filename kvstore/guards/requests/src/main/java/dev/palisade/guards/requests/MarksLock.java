package dev.palisade.guards.requests;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reserves a file of marks for one {@link TokenMarks}, until it is closed or its process ends.
 *
 * <p>It takes two locks. On POSIX, a process loses its lock when it closes any descriptor of the
 * file, as a refused second instance in the same JVM would. The first lock stops that instance
 * before it opens the second file: the JVM remembers its own locks, across class loaders. The files
 * are never deleted, because two processes could then lock two files of one name.
 */
final class MarksLock implements Closeable {
  private final FileChannel inJvm;
  private final FileChannel amongProcesses;

  /**
   * Locks two empty files beside the marks.
   *
   * @throws IOException at once, if another instance has them
   */
  MarksLock(Path marks) throws IOException {
    inJvm = lock(marks, ".jvm.lock");
    try {
      amongProcesses = lock(marks, ".lock");
    } catch (IOException | RuntimeException failure) {
      inJvm.close();
      throw failure;
    }
  }

  private static FileChannel lock(Path marks, String suffix) throws IOException {
    Path path = marks.resolveSibling(marks.getFileName() + suffix);
    FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    boolean isLocked = false;
    try {
      isLocked = file.tryLock() != null;
    } catch (OverlappingFileLockException inThisJvm) {
      throw new IOException(
          "the token marks in %s are already open in this process; share one TokenMarks, or close the other first"
              .formatted(marks),
          inThisJvm);
    } finally {
      if (!isLocked) {
        file.close();
      }
    }
    if (!isLocked) {
      throw new IOException(
          "the token marks in %s are in use by another process; stop that process first"
              .formatted(marks));
    }
    return file;
  }

  @Override
  public void close() throws IOException {
    try (inJvm) {
      amongProcesses.close();
    }
  }
}
