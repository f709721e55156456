package dev.palisade.cli.rig;

import dev.palisade.kv.rocks.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A temporary folder, and the processes that work in it. Both are removed when it is closed, and
 * when this process ends by Ctrl-C or an error. Thread-safe.
 */
public final class TemporaryFolder implements AutoCloseable {
  private final Path path;
  private final Thread atExit = new Thread(this::remove, "remove-folder");
  private final Deque<Runnable> ends = new ArrayDeque<>();
  private boolean isRemoved;

  private TemporaryFolder(Path path) {
    this.path = path;
  }

  /** An empty folder. */
  public static TemporaryFolder create() throws IOException {
    TemporaryFolder created = new TemporaryFolder(Files.createTempDirectory("palisade-"));
    try {
      Runtime.getRuntime().addShutdownHook(created.atExit);
    } catch (IllegalStateException exiting) {
      created.remove();
      throw exiting;
    }
    return created;
  }

  public Path path() {
    return path;
  }

  /**
   * Registers how to end something that uses the folder. The last one registered ends first; if the
   * folder was removed already, it ends at once.
   */
  public synchronized void beforeRemoval(Runnable end) {
    ends.push(end);
    if (isRemoved) {
      remove();
    }
  }

  @Override
  public void close() {
    remove();
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException exiting) {
      return; // The hook runs anyway and finds nothing to do.
    }
  }

  private synchronized void remove() {
    isRemoved = true;
    while (!ends.isEmpty()) {
      ends.pop().run();
    }
    try {
      DurableFiles.delete(path);
    } catch (IOException e) {
      throw new UncheckedIOException("could not remove " + path, e);
    }
  }
}
