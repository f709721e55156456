package dev.palisade.kv.rocks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The empty file {@value #NAME}. It says that all rows of the state next to it were checked, and
 * that its store has not failed or been replaced since. Without it, a node checks them before it
 * serves. Thread-safe.
 *
 * <p>Releases up to 0.4.0 could store a position without its rows. They remove every {@code *.tmp}
 * when they open a state, so the mark does not survive a downgrade.
 */
final class CheckedMark {
  static final String NAME = "CHECKED.tmp";

  private static final Logger LOG = LoggerFactory.getLogger("palisade.state");

  private final Path folder;
  private long removals;

  CheckedMark(Path folder) {
    this.folder = folder;
  }

  boolean exists() {
    return Files.exists(folder.resolve(NAME));
  }

  /** Read it before a check begins, for {@link #set}. */
  synchronized long removals() {
    return removals;
  }

  /** A check has passed. It counts only if nothing has called the rows into doubt meanwhile. */
  synchronized void set(long removalsBefore) {
    try {
      if (removals == removalsBefore && !exists()) {
        Files.createFile(folder.resolve(NAME));
      }
    } catch (IOException e) {
      LOG.info("the next start checks the state in {} again: {}", folder, e.toString());
    }
  }

  /** The caller mostly has a failure of the same disk to report, so this throws none. */
  synchronized void remove() {
    removals++;
    try {
      if (Files.deleteIfExists(folder.resolve(NAME))) {
        DurableFiles.sync(folder);
      }
    } catch (IOException e) {
      LOG.info("the next start may not check the state in {}: {}", folder, e.toString());
    }
  }
}
