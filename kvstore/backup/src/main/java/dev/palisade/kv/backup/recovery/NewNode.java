package dev.palisade.kv.backup.recovery;

import dev.palisade.kv.backup.file.BackupFile;
import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.RocksStore;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.rocks.StateInspection;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.RevisionJump;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.HardState;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.WalOptions;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.LogIdentity;
import dev.palisade.raft.runtime.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/**
 * One node of a new cluster that starts with an existing state.
 *
 * @param membership of the new cluster
 * @param continuation how tokens, sessions and revisions continue; the same on every node
 */
public record NewNode(
    long clusterId, NodeId self, Membership membership, Continuation continuation) {
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Where a state comes from. */
  @FunctionalInterface
  public interface Source {
    StateSummary fill(StateBuilder empty) throws IOException;
  }

  /** Creates the node's folder with a state, and returns its summary. */
  public StateSummary restoreFrom(Source source, Path folder) throws IOException {
    try (FolderDraft draft = FolderDraft.begin(folder)) {
      StateBuilder state = StateBuilder.in(new DataFolder(draft.path()).state());
      StateSummary found = source.fill(state);
      finish(state, 0, draft);
      return found;
    }
  }

  /**
   * Assigns the state to this node, starts its log after it, and moves both into place.
   *
   * @param leastTerm the terms of the new cluster are later than this, and than those in the state
   */
  EntryId finish(StateBuilder state, long leastTerm, FolderDraft draft) throws IOException {
    EntryId applied = state.finish(membership, continuation).lastIncluded();
    beginLog(
        new DataFolder(draft.path()).log(),
        new LogIdentity(clusterId, self),
        Math.max(leastTerm, applied.term()),
        applied);
    draft.finish();
    return applied;
  }

  /** Creates a log in this term that starts after this entry. */
  public static void beginLog(Path folder, LogIdentity identity, long term, EntryId applied)
      throws IOException {
    try (FileDisk disk = FileDisk.open(folder);
        Wal wal = Wal.open(disk, WalOptions.ofDefaults(identity, RANDOM.nextLong()))) {
      wal.stage(1, new HardState(term, null), EntryBatch.none(1));
      wal.reset(applied);
    }
  }

  /**
   * Checks a backup: unpacks it next to the file, recomputes the hash of its state, and removes the
   * copy.
   *
   * @return a summary of the backup
   * @throws IOException if it is damaged, or there is not enough space
   */
  public static StateSummary verifyDeeply(Path file, BackupFile backup) throws IOException {
    Path folder =
        Files.createTempDirectory(file.toAbsolutePath().getParent(), file.getFileName() + ".");
    try {
      return backup.into(StateBuilder.in(folder.resolve("state")));
    } finally {
      DurableFiles.delete(folder);
    }
  }

  /** The jump that the node in this new folder will make at its first start; null for none. */
  public static @Nullable RevisionJump jumpOf(Path folder) throws IOException {
    try (RocksStore view = RocksStore.view(StateInspection.database(folder))) {
      return RevisionJump.pendingIn(view);
    }
  }
}
