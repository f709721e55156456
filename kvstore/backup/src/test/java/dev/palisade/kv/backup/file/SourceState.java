package dev.palisade.kv.backup.file;

import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Request;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/** A state in RocksDB, from which tests take backups. */
final class SourceState implements AutoCloseable {
  private static final Membership MEMBERS = Membership.ofVoters(List.of(new NodeId(1)));

  final RocksState kept;
  final KvStateMachine machine;

  SourceState(Path folder) {
    kept = RocksState.open(folder);
    machine = new KvStateMachine(kept.store());
  }

  /** Puts this many values that do not compress. */
  void put(int count) {
    for (int i = 0; i < count; i++) {
      long index = machine.appliedIndex() + 1;
      byte[] value = new byte[1_000];
      new Random(index).nextBytes(value);
      Command put =
          new Command.Put(TestMachine.bytes("key-" + index % 97), value, List.of(), false);
      machine.apply(List.of(TestMachine.entry(index, index * 1_000, new Request(null, put))));
    }
  }

  /** Applies a membership with this feature level. */
  void atLevel(int level) {
    long index = machine.appliedIndex() + 1;
    machine.apply(List.of(TestMachine.membership(index, index * 1_000, level)));
  }

  Snapshot take() throws IOException {
    return kept.take(MEMBERS);
  }

  SnapshotManifest manifest(Snapshot snapshot) throws IOException {
    return SnapshotManifest.decode(kept.manifest(snapshot.reference()).orElseThrow());
  }

  String hash() {
    return HexFormat.of().formatHex(machine.stateHash());
  }

  String recomputedHash() {
    return HexFormat.of().formatHex(machine.recomputeHash());
  }

  @Override
  public void close() {
    kept.close();
  }
}
