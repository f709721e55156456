package dev.palisade.kv.server.backup;

import dev.palisade.kv.backup.archive.Defects;
import dev.palisade.kv.backup.archive.Listing;
import dev.palisade.kv.backup.archive.RestorePoint;
import dev.palisade.kv.backup.archive.Span;
import dev.palisade.kv.backup.archive.Survey;
import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.kv.backup.restore.ArchiveRestore;
import dev.palisade.kv.backup.targets.ArchiveTarget;
import dev.palisade.kv.backup.targets.ClusterArchive;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.server.config.BackupSettings;
import dev.palisade.kv.state.StateSummary;
import java.io.IOException;
import java.util.List;

/** What earlier clusters have left in the target of the backup. */
public record FormerArchives(BackupSettings settings) {
  /** The newest last. */
  public List<String> names() throws IOException {
    try (ArchiveTarget target = open()) {
      return ClusterArchive.homesIn(target);
    }
  }

  /** Fills an empty state with the newest moment of one. Only an operator may settle for less. */
  public StateSummary restore(String name, StateBuilder state) throws IOException {
    BackupKey key =
        settings.keyFile() == null ? null : ContinuousBackup.readKey(settings.keyFile());
    try (ClusterArchive archive = ClusterArchive.at(open(), name, key)) {
      Defects defects = new Defects();
      Span newest = Survey.newest(archive, defects).orElse(null);
      if (newest == null || Listing.ofPieces(archive, newest.lastIndex() + 1).next() != null) {
        throw new IOException(
            "the newest moment of %s is incomplete; see 'palisade snapshot list', and restore another with 'palisade snapshot restore'"
                .formatted(name));
      }
      return ArchiveRestore.into(state, archive, RestorePoint.atIndex(newest.lastIndex()), defects);
    }
  }

  private ArchiveTarget open() throws IOException {
    return ArchiveTarget.open(settings.target(), System.getenv());
  }
}
