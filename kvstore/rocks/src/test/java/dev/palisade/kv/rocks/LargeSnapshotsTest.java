package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No snapshot of a large state reads all of its files, and yet damage in them is found. */
@Tag("long")
class LargeSnapshotsTest {
  private static final int FILES = 8;

  @TempDir Path folder;

  @Test
  void theOlderFilesAreCheckedInTurn() throws Exception {
    try (Replica replica = filled()) {
      flip(replica, take(replica));

      take(replica);
      assertThatThrownBy(
              () -> {
                take(replica);
                take(replica);
              })
          .isInstanceOf(StateDamagedException.class);
    }
  }

  @Test
  void aDamagedFileIsNotSentToItsEndAndTheNextSnapshotReportsIt() throws Exception {
    try (Replica leader = filled()) {
      Snapshot taken = take(leader);
      Part part = flip(leader, taken);
      int half = (int) part.bytes() / 2;

      assertThat(leader.kept.parts(taken.reference())).isPresent();
      assertThat(leader.kept.read(taken.reference(), part.name(), 0, half)).isPresent();
      assertThat(leader.kept.read(taken.reference(), part.name(), half - 1, 2 * half)).isEmpty();
      assertThatThrownBy(() -> take(leader)).isInstanceOf(StateDamagedException.class);
      assertThat(leader.kept.parts(taken.reference())).isEmpty();
    }
  }

  @Test
  void aNodeReadsAllOfItsOwnSnapshotBeforeItRestoresIt() throws Exception {
    try (Replica replica = filled()) {
      flip(replica, take(replica));
      Snapshot unchecked = take(replica);

      assertThatThrownBy(() -> replica.kept.restore(unchecked)).hasMessageContaining("damaged");
      assertThat(replica.kept.parts(unchecked.reference())).isEmpty();
    }
  }

  private Replica filled() {
    Replica replica = new Replica(folder);
    replica.kept.store().allowBlobFiles();
    for (int file = 0; file < FILES; file++) {
      byte[] value = new byte[(int) FileChecks.AGAIN_BYTES / 4];
      new Random(file).nextBytes(value);
      Batch batch = new Batch();
      batch.put(new byte[] {Layout.TOKENS, (byte) file}, value);
      replica.kept.store().write(batch);
    }
    return replica;
  }

  private static Snapshot take(Replica replica) throws IOException {
    Entries.change(replica.state, Entries.INITIAL);
    return replica.kept.take(Entries.INITIAL, () -> () -> {});
  }

  /** The live database shares the file. */
  private Part flip(Replica replica, Snapshot snapshot) throws IOException {
    Part last =
        replica.manifest(snapshot).parts().stream()
            .filter(part -> BlobFiles.isBlob(part.name()))
            .toList()
            .getLast();
    Path file = folder.resolve("db-1").resolve(last.name());
    byte[] bytes = Files.readAllBytes(file);
    bytes[1_000] ^= 1;
    Files.write(file, bytes);
    return last;
  }
}
