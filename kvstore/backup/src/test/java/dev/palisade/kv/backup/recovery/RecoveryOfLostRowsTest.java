package dev.palisade.kv.backup.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.HardState;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.WalOptions;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.log.format.LogIdentity;
import dev.palisade.raft.runtime.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recovery does not carry a state with missing rows into the new cluster. */
class RecoveryOfLostRowsTest {
  private static final NodeId SELF = new NodeId(1);
  private static final Membership ALONE = Membership.ofVoters(List.of(SELF));

  @TempDir Path old;
  @TempDir Path fresh;

  @Test
  void theSnapshotAndTheLogBringThemBack() throws IOException {
    assertRecovered(true, "state/snapshots/1-1");
  }

  @Test
  void soDoesAWholeLogAlone() throws IOException {
    assertRecovered(false, "log");
  }

  private void assertRecovered(boolean hasSnapshot, String source) throws IOException {
    byte[] lost = Layout.key(Layout.LATEST, new byte[] {2});
    WalOptions options = new WalOptions(new LogIdentity(7, SELF), 64 << 10, 0, 1);
    try (RocksState state = RocksState.open(old.resolve("state"));
        FileDisk disk = FileDisk.open(old.resolve("log"));
        Wal wal = Wal.open(disk, options)) {
      KvStateMachine machine = new KvStateMachine(state.store());
      put(1, wal, machine);
      if (hasSnapshot) {
        state.take(ALONE);
      }
      put(2, wal, machine);
      Batch loss = new Batch();
      loss.delete(lost);
      state.store().write(loss);
    }

    NewNode node = new NewNode(8, SELF, ALONE, Continuation.NEW_EPOCH);
    assertThat(DisasterRecovery.recover(old, fresh, node).source()).isEqualTo(source);

    try (RocksState state = RocksState.open(fresh.resolve("state"))) {
      assertThat(state.store().get(lost)).isNotNull();
    }
  }

  private static void put(int index, Wal wal, KvStateMachine machine) {
    Command put = new Command.Put(new byte[] {(byte) index}, new byte[1], List.of(), false);
    ByteBuffer payload = RequestCodec.encode(new Request(null, put));
    ByteBuffer record = EntryCodec.encode(new EntryId(index, 1), EntryKind.COMMAND, index, payload);
    EntryIds ids = EntryIds.ofTerm(index, 1, new int[] {record.remaining()});
    machine.apply(List.of(EntryCodec.decode(record.duplicate())));
    wal.stage(index, new HardState(1, SELF), new EntryBatch(ids, List.of(record)));
    wal.flush();
  }
}
