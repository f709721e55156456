package dev.palisade.kv.server.bootstrap;

import dev.palisade.kv.migration.folder.EtcdFolder;
import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.raft.log.RosterFile;
import dev.palisade.raft.runtime.ReadOnlyDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Refuses a {@link NodeFolder} that has lost its log. A new log would begin with the first members,
 * and this node may have been the only one. It only reads, so a dry run can ask too.
 */
public final class LostParts {
  private LostParts() {}

  /**
   * @throws BootstrapException if a member must not start on what is left
   */
  public static void requireNone(EtcdFolder etcd, InitialCluster initial) throws IOException {
    Path data = etcd.data();
    if (new DataFolder(data.resolve("bootstrap/draft")).hasNode()
        || new RecoveryFolder(data).isDecided()) {
      return; // The start first settles what a killed process has left.
    }
    boolean hadNode = Files.exists(data.resolve("bootstrap/identity")) || etcd.wasReserved();
    if (!hadNode) {
      return;
    }
    requireLog(data);
    // The peers of a node that joins know whether it has run.
    if (!initial.isExisting() && !etcd.node().hasNode() && !etcd.hasData()) {
      throw new BootstrapException(
          "a member has run here, but its 'log' and 'state' are missing, so it would serve an empty store. %s, and empty the whole data folder%s"
              .formatted(
                  InitialCluster.AFTER_REFUSAL,
                  etcd.walDir() == null ? "" : " and " + etcd.walDir()));
    }
  }

  /** A folder with neither a log nor a state passes. */
  static void requireLog(Path data) throws IOException {
    DataFolder folder = new DataFolder(data);
    Path log = folder.log();
    if (!folder.hasNode() && folder.hasState()) {
      throw new BootstrapException(
          "it has a state, but its log is missing. " + InitialCluster.AFTER_REFUSAL);
    }
    if (folder.hasNode() && RosterFile.isLogLost(new ReadOnlyDisk(log))) {
      throw new BootstrapException(
          "it belongs to a member, but the files of its log are missing. "
              + InitialCluster.AFTER_REFUSAL);
    }
  }
}
