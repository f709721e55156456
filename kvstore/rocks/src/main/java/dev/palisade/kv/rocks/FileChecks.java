package dev.palisade.kv.rocks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.rocksdb.RocksDBException;

/**
 * Checks the files of snapshots against the checksums within them. A new file is checked once,
 * before its first snapshot. The older ones take turns, so that a snapshot of a large state costs
 * no more than one of a small state. One thread at a time.
 */
final class FileChecks {
  /** Each snapshot checks about so many bytes again. */
  static final long AGAIN_BYTES = 32 << 20;

  private String lastAgain = "";

  /** Whether it is a table or a blob file. RocksDB writes to its other files. */
  static boolean neverChanges(String name) {
    return SstFiles.isTable(name) || BlobFiles.isBlob(name);
  }

  /**
   * Checks one such file, and returns the number of its entries.
   *
   * @throws RocksDBException if it is a damaged table
   * @throws dev.palisade.kv.state.store.StateDamagedException if it is a damaged blob file
   */
  static long verify(Path file) throws RocksDBException, IOException {
    return BlobFiles.isBlob(file.toString()) ? BlobFiles.verify(file) : SstFiles.verify(file);
  }

  /**
   * Checks the files of a checkpoint, with pauses; of those that were checked before, only the next
   * few.
   */
  void run(Path checkpoint, Set<String> checkedBefore, Runnable pause)
      throws RocksDBException, IOException {
    List<String> names =
        DurableFiles.names(checkpoint).stream()
            .filter(FileChecks::neverChanges)
            .sorted(Comparator.comparing(name -> name.compareTo(lastAgain) <= 0))
            .toList();
    long leftBytes = AGAIN_BYTES;
    for (String name : names) {
      Path file = checkpoint.resolve(name);
      if (checkedBefore.contains(name)) {
        if (leftBytes <= 0) {
          continue;
        }
        leftBytes -= Files.size(file);
        lastAgain = name;
      }
      verify(file);
      pause.run();
    }
  }
}
