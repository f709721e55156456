package dev.palisade.kv.backup.file;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A backup in the form that etcd's clients save: after its end mark come zeros up to a multiple of
 * 512 bytes, and the SHA-256 of all bytes before it. They refuse a file of another length. Not
 * thread-safe.
 */
public final class PaddedBackup {
  private static final int BLOCK_BYTES = 512;
  private static final int DIGEST_BYTES = 32;
  private static final int READ_BYTES = 1 << 20;

  private final Hasher digest = Hashing.sha256().newHasher();
  private final ByteBuffer header;
  private final long endMarkAt;

  public PaddedBackup(BackupHeader of) {
    header = of.encode();
    endMarkAt = header.remaining() + of.manifest().parts().stream().mapToLong(Part::bytes).sum();
    digest.putBytes(header.duplicate());
  }

  /** The length of the whole file. */
  public long bytes() {
    return bytes(endMarkAt);
  }

  /** What comes before the parts. */
  public ByteBuffer beginning() {
    return header.duplicate();
  }

  /** Notes the next bytes of the parts. */
  public void passed(ByteBuffer bytes) {
    digest.putBytes(bytes);
  }

  /** What comes after the parts. */
  public ByteBuffer end() {
    ByteBuffer end = ByteBuffer.allocate((int) (bytes() - endMarkAt)).putLong(0, BackupHeader.END);
    int digestAt = end.limit() - DIGEST_BYTES;
    digest.putBytes(end.slice(0, digestAt));
    return end.put(digestAt, digest.hash().asBytes());
  }

  static boolean matchesItsDigest(BackupInput input) throws IOException {
    Hasher digest = Hashing.sha256().newHasher();
    long digestAt = input.size() - DIGEST_BYTES;
    for (long at = 0; at < digestAt; at += READ_BYTES) {
      digest.putBytes(input.read(at, (int) Math.min(READ_BYTES, digestAt - at)));
    }
    return input.read(digestAt, DIGEST_BYTES).equals(ByteBuffer.wrap(digest.hash().asBytes()));
  }

  /** The length of such a file whose end mark is at this position. */
  static long bytes(long endMarkAt) {
    return Math.ceilDiv(endMarkAt + Long.BYTES, BLOCK_BYTES) * BLOCK_BYTES + DIGEST_BYTES;
  }
}
