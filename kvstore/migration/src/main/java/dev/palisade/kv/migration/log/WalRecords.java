package dev.palisade.kv.migration.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The records in consecutive files of etcd's log, one at a time in memory.
 *
 * <pre>
 * file   = frame* zeros
 * frame  = length (7 bytes, little-endian), 0x80 + padding or 0, record, padding to 8 bytes
 * record = protobuf { 1: type, 2: CRC32C of the data of all records so far, 3: data }
 * </pre>
 */
final class WalRecords {
  static final int IDENTITY = 1;
  static final int ENTRY = 2;
  static final int STATE = 3;
  static final int CHECKSUM = 4;
  static final int SNAPSHOT = 5;

  /** Above the largest request that Palisade takes. */
  static final int MOST_BYTES = 16 << 20;

  private static final int SECTOR_BYTES = 512;
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int FILE_BITS = 40;
  private static final int CASTAGNOLI = 0x82F63B78;

  @FunctionalInterface
  interface Visitor {
    /**
     * @param position rises with every record, and is the same in every reading
     */
    void visit(long position, int type, ByteString data) throws IOException;
  }

  /** {@code isWhole} says whether the fields fill the frame. */
  private record Fields(int type, int crc, ByteString data, boolean isWhole) {}

  private final Visitor visitor;
  private @Nullable CRC32C crc;

  private WalRecords(Visitor visitor) {
    this.visitor = visitor;
  }

  /** Reads from this file on. Only the last record of the last file may be torn. */
  static void read(List<Path> files, int first, Visitor visitor) throws IOException {
    WalRecords records = new WalRecords(visitor);
    for (int i = first; i < files.size(); i++) {
      try (InputStream in =
          new BufferedInputStream(Files.newInputStream(files.get(i)), BUFFER_BYTES)) {
        records.read(files.get(i), in, (long) i << FILE_BITS, i == files.size() - 1);
      }
    }
  }

  private void read(Path file, InputStream in, long position, boolean isLast) throws IOException {
    long offset = 0;
    while (true) {
      byte[] word = Arrays.copyOf(in.readNBytes(Long.BYTES), Long.BYTES);
      long head = ByteBuffer.wrap(word).order(ByteOrder.LITTLE_ENDIAN).getLong();
      if (head == 0) {
        require(offset > 0 && hasOnlyZeros(in), file, offset, "a record is missing");
        return;
      }
      long length = head << Byte.SIZE >>> Byte.SIZE;
      long padded = length + (head < 0 ? word[7] & 7 : 0);
      if (length == 0 || padded > MOST_BYTES || padded % Long.BYTES != 0) {
        throw damaged(file, offset, "a record claims " + length + " bytes");
      }
      byte[] frame = in.readNBytes((int) padded);
      long end = offset + Long.BYTES + padded;
      Fields record = fieldsOf(frame, (int) length);
      if (record == null || !continues(record)) {
        boolean isTorn =
            isLast && offset > 0 && (frame.length < padded || endsUnwritten(frame, end));
        require(isTorn && hasOnlyZeros(in), file, offset, "the checksum does not match");
        return;
      }
      require(record.isWhole(), file, offset, "a record has a wrong length");
      require(
          record.type() >= IDENTITY && record.type() <= SNAPSHOT,
          file,
          offset,
          "a record has an unknown type");
      visitor.visit(position + offset, record.type(), record.data());
      offset = end;
    }
  }

  /** Null if they are incomplete. Bytes may follow, so a wrong length never passes for a tear. */
  private static @Nullable Fields fieldsOf(byte[] frame, int length) {
    CodedInputStream in = CodedInputStream.newInstance(frame, 0, Math.min(length, frame.length));
    try {
      int type = in.readTag() == 0x08 ? in.readInt32() : 0;
      if (in.readTag() != 0x10) {
        return null;
      }
      int crc = in.readUInt32();
      ByteString data = in.readTag() == 0x1A ? in.readBytes() : ByteString.EMPTY;
      return new Fields(type, crc, data, in.getTotalBytesRead() == length);
    } catch (IOException incomplete) {
      return null;
    }
  }

  private boolean continues(Fields record) {
    if (crc == null) {
      crc = resumed(record.crc());
      return record.type() == CHECKSUM;
    }
    crc.update(record.data().asReadOnlyByteBuffer());
    return (int) crc.getValue() == record.crc()
        && (record.type() != CHECKSUM || record.data().isEmpty());
  }

  /** The JDK's checksum takes no initial value, so this feeds it four bytes that lead there. */
  private static CRC32C resumed(int value) {
    int register = ~value;
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      register = register < 0 ? ((register ^ CASTAGNOLI) << 1) | 1 : register << 1;
    }
    CRC32C crc = new CRC32C();
    crc.update(
        ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN).putInt(0, ~register));
    return crc;
  }

  private static boolean endsUnwritten(byte[] frame, long end) {
    int inLastSector = (int) Math.min(frame.length, (end - 1) % SECTOR_BYTES + 1);
    return Arrays.equals(
        frame, frame.length - inLastSector, frame.length, new byte[inLastSector], 0, inLastSector);
  }

  private static boolean hasOnlyZeros(InputStream in) throws IOException {
    byte[] zeros = new byte[BUFFER_BYTES];
    byte[] chunk = new byte[BUFFER_BYTES];
    while (in.read(chunk) >= 0) {
      if (!Arrays.equals(chunk, zeros)) {
        return false;
      }
    }
    return true;
  }

  private static void require(boolean holds, Path file, long offset, String otherwise)
      throws IOException {
    if (!holds) {
      throw damaged(file, offset, otherwise);
    }
  }

  private static IOException damaged(Path file, long offset, String why) {
    return new IOException("%s is damaged at byte %d: %s".formatted(file, offset, why));
  }
}
