package dev.palisade.kv.backup.recovery;

import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.log.format.LogIdentity;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Creates the first node of a new cluster from the data of one node of a lost cluster. It only
 * reads that data.
 */
public final class DisasterRecovery {
  /**
   * The result of a recovery.
   *
   * @param old the node whose data it was
   * @param source the folder of the recovered state within the node's folder
   * @param replayed the number of log entries that were not in the state yet
   */
  public record Recovered(
      LogIdentity old, String source, long replayed, EntryId applied, long revision) {}

  private DisasterRecovery() {}

  /**
   * Creates a new node with everything that can be recovered.
   *
   * @param data the folder of the old node, which must be stopped
   * @param target the folder of the new one, which must be empty or missing
   * @throws IllegalArgumentException if one of the folders or the new cluster's id cannot be used
   * @throws IOException if no state can be recovered; the message says why
   */
  public static Recovered recover(Path data, Path target, NewNode node) throws IOException {
    try (StoppedNode old = StoppedNode.open(data)) {
      if (old.identity().clusterId() == node.clusterId()) {
        throw new IllegalArgumentException(
            "--cluster-id "
                + node.clusterId()
                + " is the id of the old cluster; choose another one for the new cluster, so that"
                + " old nodes can never join it");
      }
      try (FolderDraft draft = FolderDraft.begin(target)) {
        StateBuilder state = StateBuilder.in(new DataFolder(draft.path()).state());
        StoppedNode.Rebuilt rebuilt = old.rebuild(state, draft);
        node.finish(state, rebuilt.end().term(), draft);
        return new Recovered(
            old.identity(),
            rebuilt.source(),
            rebuilt.replayed(),
            rebuilt.summary().applied(),
            rebuilt.summary().revision());
      }
    }
  }
}
