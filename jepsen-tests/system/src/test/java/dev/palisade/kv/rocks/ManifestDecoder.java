package dev.palisade.kv.rocks;

import dev.palisade.fuzz.Decoder;
import dev.palisade.kv.rocks.SnapshotManifest.State;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

/** Decodes the description of a snapshot. Its parts are files in the folder of the snapshot. */
public final class ManifestDecoder implements Decoder {
  private static final int CRC_AT = 8;
  private static final int CHECKED_FROM = 12;
  private static final Path FOLDER = Path.of("/snapshots/7-3");

  @Override
  public boolean accepts(byte[] input) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(input.clone());
    correct(bytes);
    SnapshotManifest manifest;
    try {
      manifest = SnapshotManifest.decode(bytes);
    } catch (IOException refused) {
      return false;
    }
    requireParts(manifest);
    SnapshotManifest again = SnapshotManifest.decode(manifest.encode());
    Decoder.check(again.equals(manifest), manifest + " is decoded as " + again);
    return true;
  }

  public static void requireParts(SnapshotManifest manifest) {
    for (Part part : manifest.parts()) {
      Path file = FOLDER.resolve(part.name()).normalize();
      Decoder.check(FOLDER.equals(file.getParent()), "a part stays in its folder: " + part);
    }
    Decoder.check(manifest.totalBytes() >= 0, "the length of all parts is known");
  }

  /** Gives the bytes from the buffer's position on the right checksum. */
  public static void correct(ByteBuffer bytes) {
    ByteBuffer all = bytes.slice();
    if (all.remaining() >= CHECKED_FROM) {
      CRC32C crc = new CRC32C();
      crc.update(all.duplicate().position(CHECKED_FROM));
      all.putInt(CRC_AT, (int) crc.getValue());
    }
  }

  public static SnapshotManifest manifest(List<Part> parts) {
    Membership membership = Membership.ofVoters(List.of(new NodeId(1), new NodeId(2)));
    return new SnapshotManifest(
        new Snapshot(new EntryId(7, 3), membership, "7-3"),
        new State(9, 1_000, "0123456789abcdef".repeat(2)),
        parts);
  }

  @Override
  public List<byte[]> examples() {
    List<Part> parts = List.of(new Part("000012.sst", 9_000, 77), new Part("CURRENT", 16, 5));
    return List.of(manifest(parts).encode().array(), manifest(List.of()).encode().array());
  }
}
