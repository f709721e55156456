package dev.palisade.kv.backup.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups that are encrypted with a key. */
class SealedBackupTest {
  private static final Membership OTHERS = Membership.ofVoters(List.of(new NodeId(9)));

  @TempDir Path temporary;

  private Path file = Path.of("");
  private String hash = "";

  @BeforeEach
  void save() throws IOException {
    file = temporary.resolve("a.backup");
    try (SourceState replica = new SourceState(temporary.resolve("replica"))) {
      replica.put(100);
      hash = replica.hash();
      write(replica, file, key("1"));
      write(replica, temporary.resolve("plain.backup"), null);
    }
  }

  private static void write(SourceState replica, Path to, @Nullable BackupKey key)
      throws IOException {
    Snapshot taken = replica.take();
    BackupHeader header = new BackupHeader(77, 3, 1_000_000, replica.manifest(taken));
    try (BackupWriter writer = BackupWriter.begin(to, header, key)) {
      for (Part part : header.manifest().parts()) {
        int bytes = (int) part.bytes();
        writer.write(replica.kept.read(taken.reference(), part.name(), 0, bytes).orElseThrow());
      }
      writer.finish();
    }
  }

  private BackupKey key(String digit) throws IOException {
    return BackupKey.read(
        Files.writeString(temporary.resolve("key-" + digit), digit.repeat(64) + "\n"));
  }

  @Test
  void whoHasTheKeyRestoresItAndNobodyElseReadsAnything() throws IOException {
    StateBuilder fresh = StateBuilder.in(temporary.resolve("new"));
    try (BackupFile backup = BackupFile.open(file, key("1"))) {
      assertThat(backup.verify()).isEmpty();
      assertThat(backup.into(fresh).stateHash()).isEqualTo(hash);
    }
    assertThat(fresh.finish(OTHERS, Continuation.NEW_EPOCH).membership()).isEqualTo(OTHERS);

    String plain = Files.readString(temporary.resolve("plain.backup"), StandardCharsets.ISO_8859_1);
    String sealed = Files.readString(file, StandardCharsets.ISO_8859_1);
    assertThat(plain).contains("PALISBAK", "MANIFEST");
    assertThat(sealed).startsWith("PALISEAL").doesNotContain("PALISBAK", "MANIFEST", "PALISEND");
  }

  @Test
  void aWrongKeyOrNoneIsRefusedAndSoIsAKeyForABackupThatAnybodyCouldHaveWritten() {
    assertThatThrownBy(() -> BackupFile.open(file, key("2")))
        .hasMessageContaining("the key is not the one of this backup");
    assertThatThrownBy(() -> BackupFile.open(file))
        .hasMessageContaining("it is encrypted; give its key with --key-file");
    assertThatThrownBy(() -> BackupFile.open(temporary.resolve("plain.backup"), key("1")))
        .hasMessageContaining("it is not encrypted");
  }

  /** An attacker without the key could recompute plain checksums, but not these. */
  @Test
  void everyChangeIsFound() throws IOException {
    byte[] whole = Files.readAllBytes(file);
    int chunk = (1 << 16) + SealedHeader.TAG_BYTES;
    assertThat(whole.length).as("several chunks").isGreaterThan(SealedHeader.BYTES + chunk);
    Random random = new Random(20_261_224);
    for (int i = 0; i < 20; i++) {
      int place = random.nextInt(i % 4 == 0 ? SealedHeader.BYTES : whole.length);
      byte[] flipped = whole.clone();
      flipped[place] ^= (byte) (1 << random.nextInt(8));
      assertThat(defects(flipped)).as("byte " + place).isNotEmpty();
    }
    for (int length :
        new int[] {0, 7, 32, 40, SealedHeader.BYTES + chunk, whole.length - 17, whole.length - 1}) {
      assertThat(defects(Arrays.copyOf(whole, length))).as(length + " bytes").isNotEmpty();
    }
    assertThat(defects(Arrays.copyOf(whole, whole.length + 1))).isNotEmpty();
    assertThat(defects(whole)).isEmpty();
  }

  @Test
  void aFileThatIsNoKeyIsRefusedWithoutShowingIt() throws IOException {
    Path wrong = Files.writeString(temporary.resolve("wrong"), "planted-secret");
    assertThatThrownBy(() -> BackupKey.read(wrong))
        .hasMessageContaining("expected 64 hexadecimal digits")
        .hasMessageNotContaining("planted");
  }

  @Test
  void twoBackupsOfTheSameStateHaveNothingInCommon() throws IOException {
    try (SourceState replica = new SourceState(temporary.resolve("replica"))) {
      write(replica, temporary.resolve("one"), key("1"));
      write(replica, temporary.resolve("two"), key("1"));
    }
    ByteBuffer one = ByteBuffer.wrap(Files.readAllBytes(temporary.resolve("one")));
    ByteBuffer two = ByteBuffer.wrap(Files.readAllBytes(temporary.resolve("two")));
    assertThat(one.slice(SealedHeader.BYTES, 64)).isNotEqualTo(two.slice(SealedHeader.BYTES, 64));
  }

  private List<String> defects(byte[] bytes) throws IOException {
    Path other = Files.write(temporary.resolve("b.backup"), bytes);
    try (BackupFile backup = BackupFile.open(other, key("1"))) {
      return backup.verify();
    } catch (IOException e) {
      return List.of(String.valueOf(e.getMessage()));
    }
  }
}
