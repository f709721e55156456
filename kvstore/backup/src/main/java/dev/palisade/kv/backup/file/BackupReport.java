package dev.palisade.kv.backup.file;

import dev.palisade.kv.rocks.StateInspection;
import dev.palisade.kv.rocks.StateInspection.SnapshotReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is readable of a backup or a snapshot, and where the damage is.
 *
 * @param origin of a backup; null if it is unreadable, and for the folder of a snapshot
 */
public record BackupReport(SnapshotReport snapshot, @Nullable BackupHeader origin) {
  /**
   * Inspects the file of a backup, the folder of one snapshot, or all snapshots of a node.
   *
   * @throws IOException if there is none
   */
  public static List<BackupReport> allAt(Path path) throws IOException {
    return Files.isRegularFile(path)
        ? List.of(ofFile(path))
        : StateInspection.snapshots(path).stream()
            .map(each -> new BackupReport(each, null))
            .toList();
  }

  private static BackupReport ofFile(Path file) {
    try (BackupFile backup = BackupFile.open(file)) {
      BackupHeader header = backup.header();
      return new BackupReport(new SnapshotReport(file, header.manifest(), backup.verify()), header);
    } catch (IOException e) {
      return new BackupReport(
          new SnapshotReport(file, null, List.of(String.valueOf(e.getMessage()))), null);
    }
  }
}
