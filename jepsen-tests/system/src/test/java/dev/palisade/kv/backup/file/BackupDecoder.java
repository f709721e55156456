package dev.palisade.kv.backup.file;

import dev.palisade.fuzz.Decoder;
import dev.palisade.fuzz.InputFile;
import dev.palisade.kv.rocks.ManifestDecoder;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Opens a backup and checks it. The first byte of the input says how: with a key, or without one
 * and with right checksums in the header.
 */
public final class BackupDecoder implements Decoder {
  private static final byte PLAIN = 0;
  private static final byte ENCRYPTED = 1;
  private static final int MANIFEST_BYTES_AT = 36;

  private final InputFile file = new InputFile();
  private final BackupKey key = key();

  @Override
  public boolean accepts(byte[] input) throws IOException {
    if (input.length == 0) {
      return false;
    }
    byte[] content = Arrays.copyOfRange(input, 1, input.length);
    boolean isEncrypted = (input[0] & 1) == ENCRYPTED;
    if (!isEncrypted) {
      correct(ByteBuffer.wrap(content));
    }
    Path path = file.with(content);
    BackupFile backup;
    try {
      backup = BackupFile.open(path, isEncrypted ? key : null);
    } catch (IOException refused) {
      return false;
    }
    try (backup) {
      ManifestDecoder.requireParts(backup.header().manifest());
      return backup.verify().isEmpty();
    }
  }

  private static void correct(ByteBuffer content) {
    if (content.remaining() < BackupHeader.FIXED_BYTES) {
      return;
    }
    int manifestBytes = content.getInt(MANIFEST_BYTES_AT);
    if (manifestBytes >= 0 && manifestBytes <= content.remaining() - BackupHeader.FIXED_BYTES) {
      ByteBuffer header = content.slice(0, BackupHeader.FIXED_BYTES + manifestBytes);
      ManifestDecoder.correct(header.position(BackupHeader.FIXED_BYTES));
      ManifestDecoder.correct(header.position(0));
    }
  }

  @Override
  public List<byte[]> examples() throws IOException {
    return List.of(example(PLAIN, null), example(ENCRYPTED, key));
  }

  private byte[] example(byte kind, @Nullable BackupKey with) throws IOException {
    byte[] content = "the content of a part".getBytes(StandardCharsets.UTF_8);
    CRC32C crc = new CRC32C();
    crc.update(content);
    Part part = new Part("000012.sst", content.length, (int) crc.getValue());
    SnapshotManifest manifest = ManifestDecoder.manifest(List.of(part));
    Path backup = Files.createTempFile("palisade-fuzz", ".backup");
    try (BackupWriter writer =
        BackupWriter.begin(backup, new BackupHeader(77, 3, 1_000_000, manifest), with)) {
      writer.write(ByteBuffer.wrap(content));
      writer.finish();
    }
    byte[] bytes = Files.readAllBytes(backup);
    Files.delete(backup);
    return ByteBuffer.allocate(1 + bytes.length).put(kind).put(bytes).array();
  }

  private static BackupKey key() {
    try {
      byte[] secret = "0f".repeat(32).getBytes(StandardCharsets.UTF_8);
      return BackupKey.read(new InputFile().with(secret));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
