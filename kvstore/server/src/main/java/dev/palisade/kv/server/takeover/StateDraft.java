package dev.palisade.kv.server.takeover;

import dev.palisade.kv.backup.file.BackupFile;
import dev.palisade.kv.migration.folder.DataDigests;
import dev.palisade.kv.migration.folder.EtcdFolder;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.rocks.StoreSizes;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.StateSize;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.etcd.takeover.DataDigest;
import dev.palisade.proto.etcd.takeover.TakeoverReport;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.jobs.Jobs;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The finished state of the node, which only has to move into place. Each start builds it again.
 *
 * @param leaseBytes to record the ends of all leases
 * @param digest at the revision of the member's own data; null if there is nothing to compare
 */
record StateDraft(EntryId applied, StateSize size, long leaseBytes, @Nullable DataDigest digest) {
  static Path pathIn(EtcdFolder folder) {
    return folder.own().resolve("draft");
  }

  static StateDraft build(
      EtcdFolder folder, TakeoverReport report, Membership members, StoreSizes sizes)
      throws IOException {
    DurableFiles.delete(pathIn(folder));
    StateBuilder builder = StateBuilder.in(pathIn(folder));
    try (BackupFile file = BackupFile.open(folder.copy())) {
      file.into(builder);
    }
    DataDigest digest = null;
    if (report.getOwn().hasDigest()) {
      try (Store store = builder.open()) {
        digest = DataDigests.of(store, report.getOwn().getDigest().getRevision());
      }
    }
    Continuation continuation =
        report.getCopy().getNewEpoch() ? Continuation.NEW_EPOCH : Continuation.SAME_EPOCH;
    EntryId applied = builder.finish(members, continuation).lastIncluded();
    try (RocksState state = RocksState.open(pathIn(folder), sizes, Jobs.withoutNode())) {
      long leaseBytes =
          KvStateMachine.withSmallCaches(state.store()).ownership().leases().diskBytesToEnd();
      return new StateDraft(applied, state.size(), leaseBytes, digest);
    }
  }
}
