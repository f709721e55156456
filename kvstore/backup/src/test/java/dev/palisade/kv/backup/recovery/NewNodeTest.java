package dev.palisade.kv.backup.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.palisade.kv.backup.file.BackupFile;
import dev.palisade.kv.backup.file.BackupHeader;
import dev.palisade.kv.backup.file.BackupWriter;
import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creates the folders of a new cluster's nodes from a backup; each is complete or missing. */
class NewNodeTest {
  private static final Membership MEMBERS =
      Membership.ofVoters(List.of(new NodeId(1), new NodeId(2), new NodeId(3)));

  private static final long HLC = 1_767_225_600_000L << 16;

  @TempDir Path temporary;

  private Path file = Path.of("");
  private long token;

  @BeforeEach
  void save() throws IOException {
    file = temporary.resolve("a.backup");
    try (RocksState state = RocksState.open(temporary.resolve("old"))) {
      KvStateMachine machine = new KvStateMachine(state.store());
      token = grant(machine, HLC);
      Snapshot taken = state.take(Membership.ofVoters(List.of(new NodeId(1))));
      SnapshotManifest manifest =
          SnapshotManifest.decode(state.manifest(taken.reference()).orElseThrow());
      BackupHeader header = new BackupHeader(77, 1, 1_000_000, manifest);
      try (BackupWriter writer = BackupWriter.begin(file, header)) {
        for (Part part : manifest.parts()) {
          writer.write(
              state.read(taken.reference(), part.name(), 0, (int) part.bytes()).orElseThrow());
        }
        writer.finish();
      }
    }
  }

  @Test
  void nodesThatAreRestoredOneByOneGoOnAsOneFarAboveTheOldTokens() throws IOException {
    List<String> hashes = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      Path folder = temporary.resolve("new-" + node);
      restore(node, folder, Continuation.NEW_EPOCH);
      assertThat(folder.resolve("log")).isNotEmptyDirectory();
      try (RocksState state = RocksState.open(folder.resolve("state"))) {
        KvStateMachine machine = new KvStateMachine(state.store());
        assertThat(grant(machine, HLC + (60_000L << 16))).isGreaterThan(token + 1_000_000_000_000L);
        hashes.add(HexFormat.of().formatHex(machine.stateHash()));
        assertThat(machine.recomputeHash()).isEqualTo(machine.stateHash());
      }
    }
    assertThat(hashes.stream().distinct()).hasSize(1);
  }

  @Test
  void onRequestRevisionsGoOnWhereTheBackupEnds() throws IOException {
    Path folder = temporary.resolve("new");
    restore(1, folder, Continuation.SAME_EPOCH);
    try (RocksState state = RocksState.open(folder.resolve("state"))) {
      assertThat(grant(new KvStateMachine(state.store()), HLC + 1)).isEqualTo(token + 1);
    }
  }

  @Test
  void aDamagedBackupLeavesNothingBehind() throws IOException {
    Path there = Files.createDirectory(temporary.resolve("there"));
    Files.createDirectory(there.resolve("lost+found"));
    byte[] whole = Files.readAllBytes(file);
    for (int place = whole.length - 1; place >= 0; place -= whole.length / 12 - 1) {
      byte[] flipped = whole.clone();
      flipped[place] ^= 4;
      Files.write(file, flipped);
      for (Path folder : List.of(there, temporary.resolve("fresh/data"))) {
        assertThatExceptionOfType(IOException.class)
            .as("byte %d", place)
            .isThrownBy(() -> restore(1, folder, Continuation.NEW_EPOCH));
      }
      assertThat(Files.list(there)).containsExactly(there.resolve("lost+found"));
      assertThat(temporary.resolve("fresh")).doesNotExist();
    }
  }

  private void restore(int node, Path folder, Continuation continuation) throws IOException {
    try (BackupFile backup = BackupFile.open(file)) {
      new NewNode(78, new NodeId(node), MEMBERS, continuation).restoreFrom(backup::into, folder);
    }
  }

  private static long grant(KvStateMachine machine, long hlc) {
    Request request = new Request(null, new Command.Grant("f", "someone", false));
    ByteBuffer payload = RequestCodec.encode(request).asReadOnlyBuffer();
    EntryId id = new EntryId(machine.appliedIndex() + 1, 1);
    Outcome outcome =
        machine.apply(List.of(new Entry(id, EntryKind.COMMAND, hlc, payload))).getFirst();
    return ((Outcome.Granted) outcome).token();
  }
}
