package dev.palisade.kv.backup.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/** The bytes of a backup on their way to its file, as they are or encrypted. Not thread-safe. */
final class BackupOutput {
  private final FileChannel file;
  private final byte[] header;

  /** Null if the backup is not encrypted; then {@link #chunk} is empty. */
  private final @Nullable SecretKey key;

  private final ByteBuffer chunk;
  private long chunks;

  /** Begins the file; encrypts with this key, unless it is null. */
  BackupOutput(FileChannel file, @Nullable BackupKey secret) throws IOException {
    this.file = file;
    if (secret == null) {
      key = null;
      header = new byte[0];
      chunk = ByteBuffer.allocate(0);
    } else {
      SealedHeader created = SealedHeader.create();
      key = secret.derive(created.salt());
      header = created.encode();
      chunk = ByteBuffer.allocate(created.chunkBytes());
      writeFully(ByteBuffer.wrap(header));
    }
  }

  void write(ByteBuffer bytes) throws IOException {
    if (key == null) {
      writeFully(bytes);
      return;
    }
    while (bytes.hasRemaining()) {
      if (!chunk.hasRemaining()) { // Only now is it certain that it is not the last one.
        seal(key, false);
      }
      int count = Math.min(chunk.remaining(), bytes.remaining());
      chunk.put(bytes.slice(bytes.position(), count));
      bytes.position(bytes.position() + count);
    }
  }

  /** Writes what is left; nothing may follow. */
  void finish() throws IOException {
    if (key != null) {
      seal(key, true);
    }
  }

  private void seal(SecretKey with, boolean isLast) throws IOException {
    Cipher cipher = BackupKey.cipher(Cipher.ENCRYPT_MODE, with, chunks, isLast, header);
    try {
      writeFully(ByteBuffer.wrap(cipher.doFinal(chunk.array(), 0, chunk.position())));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot encrypt the backup: " + e.getMessage(), e);
    }
    chunk.clear();
    chunks++;
  }

  private void writeFully(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      file.write(bytes);
    }
  }
}
