package dev.palisade.kv.backup.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;

/**
 * The beginning of an encrypted backup. Chunks follow, each encrypted with AES-GCM and with a tag
 * of 16 bytes after it; together they contain a backup as {@link BackupHeader} begins it.
 * docs/internals/formats.md describes it byte by byte.
 *
 * @param chunkBytes of the content of each chunk but the last, which is not empty and at most as
 *     long
 * @param salt random, for the key of this backup
 */
record SealedHeader(int chunkBytes, byte[] salt) {
  static final int BYTES = 32;
  static final int TAG_BYTES = 16;

  private static final long MAGIC = 0x50414c495345414cL; // "PALISEAL"
  private static final int VERSION = 1;
  private static final int SALT_BYTES = 16;
  private static final int CHUNK_BYTES = 1 << 16;
  private static final int MOST_CHUNK_BYTES = 1 << 24;

  /** For a new backup. */
  static SealedHeader create() {
    byte[] salt = new byte[SALT_BYTES];
    new SecureRandom().nextBytes(salt);
    return new SealedHeader(CHUNK_BYTES, salt);
  }

  /** Whether a file that starts with these bytes is an encrypted backup. */
  static boolean begins(ByteBuffer file) {
    return file.remaining() >= Long.BYTES && file.getLong(file.position()) == MAGIC;
  }

  byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .putLong(MAGIC)
        .putInt(VERSION)
        .putInt(chunkBytes)
        .put(salt)
        .array();
  }

  static SealedHeader decode(byte[] bytes) throws IOException {
    ByteBuffer fields = ByteBuffer.wrap(bytes).position(Long.BYTES);
    int version = fields.getInt();
    if (version != VERSION) {
      throw new IOException(
          "its encryption has format %d, and this program reads %d; use a newer version"
              .formatted(version, VERSION));
    }
    int chunkBytes = fields.getInt();
    if (chunkBytes < 1 || chunkBytes > MOST_CHUNK_BYTES) {
      throw new IOException("its header is damaged: chunks of " + chunkBytes + " bytes");
    }
    byte[] salt = new byte[SALT_BYTES];
    fields.get(salt);
    return new SealedHeader(chunkBytes, salt);
  }
}
