package dev.palisade.kv.backup.file;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a backup in its file, decrypted if necessary. Positions are those in the backup
 * itself, without the encryption around it. Not thread-safe.
 */
final class BackupInput implements AutoCloseable {
  /** An encrypted chunk was changed, or was encrypted with another key. */
  static final class ForgedException extends IOException {
    private static final long serialVersionUID = 1L;

    ForgedException(long chunk) {
      super(
          chunk == 0
              ? "the key is not the one of this backup, or the file was changed"
              : "chunk %,d of the encrypted file was changed, or the end of the file is missing"
                  .formatted(chunk));
    }
  }

  private final FileChannel file;
  private final byte[] header;
  private final @Nullable SecretKey key;
  private final int chunkBytes;
  private long openedNumber = -1;
  private ByteBuffer opened = ByteBuffer.allocate(0);

  private BackupInput(FileChannel file, byte[] header, int chunkBytes, @Nullable SecretKey key) {
    this.file = file;
    this.header = header;
    this.chunkBytes = chunkBytes;
    this.key = key;
  }

  /**
   * Reads a backup; the caller closes the file if this fails.
   *
   * @param secret null if there is none
   * @throws IOException if an encrypted backup comes without a key, or a plain one with a key
   */
  static BackupInput of(FileChannel file, @Nullable BackupKey secret) throws IOException {
    boolean isSealed =
        file.size() >= SealedHeader.BYTES && SealedHeader.begins(read(file, 0, SealedHeader.BYTES));
    if (isSealed && secret == null) {
      throw new IOException("it is encrypted; give its key with --key-file");
    }
    if (!isSealed && secret != null) {
      throw new IOException(
          "it is not encrypted, so anybody could have written it; leave out --key-file to use it"
              + " nevertheless");
    }
    if (secret == null) {
      return new BackupInput(file, new byte[0], 0, null);
    }
    byte[] header = read(file, 0, SealedHeader.BYTES).array();
    SealedHeader decoded = SealedHeader.decode(header);
    return new BackupInput(file, header, decoded.chunkBytes(), secret.derive(decoded.salt()));
  }

  /** The length of the backup. */
  long size() throws IOException {
    return key == null
        ? file.size()
        : file.size() - SealedHeader.BYTES - SealedHeader.TAG_BYTES * chunks();
  }

  /**
   * Reads exactly this many bytes.
   *
   * @throws EOFException if the backup has fewer
   * @throws ForgedException if they are encrypted, and somebody changed them
   */
  ByteBuffer read(long at, int count) throws IOException {
    if (key == null) {
      return read(file, at, count);
    }
    if (at < 0 || at > size() - count) { // A crafted position can overflow.
      throw new EOFException("it is cut off: " + size() + " bytes are too few");
    }
    ByteBuffer bytes = ByteBuffer.allocate(count);
    while (bytes.hasRemaining()) {
      long next = at + bytes.position();
      open(next / chunkBytes, key);
      int from = (int) (next % chunkBytes);
      bytes.put(opened.slice(from, Math.min(opened.limit() - from, bytes.remaining())));
    }
    return bytes.flip();
  }

  private long chunks() throws IOException {
    long sealedBytes = chunkBytes + SealedHeader.TAG_BYTES;
    return (file.size() - SealedHeader.BYTES + sealedBytes - 1) / sealedBytes;
  }

  private void open(long number, SecretKey with) throws IOException {
    if (number == openedNumber) {
      return;
    }
    long sealedBytes = chunkBytes + SealedHeader.TAG_BYTES;
    long at = SealedHeader.BYTES + number * sealedBytes;
    byte[] sealed = read(file, at, (int) Math.min(sealedBytes, file.size() - at)).array();
    boolean isLast = number == chunks() - 1;
    try {
      opened =
          ByteBuffer.wrap(
              BackupKey.cipher(Cipher.DECRYPT_MODE, with, number, isLast, header).doFinal(sealed));
      openedNumber = number;
    } catch (GeneralSecurityException forged) {
      throw new ForgedException(number);
    }
  }

  private static ByteBuffer read(FileChannel file, long at, int count) throws IOException {
    if (at < 0 || at > file.size() - count) {
      throw new EOFException("it is cut off: " + file.size() + " bytes are too few");
    }
    ByteBuffer bytes = ByteBuffer.allocate(count);
    while (bytes.hasRemaining()) {
      if (file.read(bytes, at + bytes.position()) < 0) {
        throw new EOFException("it ends at byte " + (at + bytes.position()));
      }
    }
    return bytes.flip();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
