package dev.palisade.raft.log;

import dev.palisade.fuzz.Decoder;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.HardState;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.MembershipEntry;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.log.format.LogIdentity;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.log.format.RecordFormat;
import dev.palisade.raft.log.format.SegmentHeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Opens the log in a folder with any files. It is refused as documented, or what was recovered can
 * be read, and a second start finds the same without damage.
 *
 * <p>The input is a list of files, each a byte for its kind, two for its length, and its content
 * without the zeros at its end and within the block of its header.
 */
public final class LogDecoder implements Decoder {
  private static final NodeId SELF = new NodeId(1);
  private static final int SEGMENT_BYTES = 2 * SegmentHeader.BLOCK_BYTES;
  private static final WalOptions OPTIONS =
      new WalOptions(new LogIdentity(2_748, SELF), SEGMENT_BYTES, 0, 1);

  /** Set in the kind of a file whose checksums stay as they are. */
  private static final int AS_IT_IS = 4;

  private static final int SEGMENT = 0;
  private static final List<String> OTHERS =
      List.of("MEMBERS.0", "MEMBERS.1", EntryIdFile.INSTALLING.name());

  private static final int HEADER_BYTES = 112;
  private static final int COPY_AT = 2_048;
  private static final int SALT_AT = 40;

  /** What a log has after it was opened. */
  private record Content(
      HardState hardState,
      EntryId base,
      EntryIds entries,
      long hlcFloor,
      @Nullable EntryId lostUpTo,
      @Nullable MembershipEntry membership) {
    static Content of(Wal wal) throws IOException {
      EntryIds ids = wal.entryIds();
      check(ids.isEmpty() || wal.read(ids).isPresent(), "recovered entries are readable");
      return new Content(
          wal.hardState(), wal.base(), ids, wal.hlcFloor(), wal.lostUpTo(), wal.lastMembership());
    }
  }

  private static void check(boolean holds, String promise) {
    Decoder.check(holds, promise);
  }

  @Override
  public boolean accepts(byte[] input) throws IOException {
    MemoryDisk disk = disk(ByteBuffer.wrap(input));
    LogInspection.run(disk, item -> {});
    Content recovered;
    try (Wal wal = Wal.open(disk, OPTIONS)) {
      recovered = Content.of(wal);
    } catch (CorruptLogException | LogIdentityException refused) {
      return false;
    }
    try (Wal wal = Wal.open(disk, OPTIONS)) {
      check(wal.damage() == null, "damage is repaired once: " + wal.damage());
      Content again = Content.of(wal);
      check(again.equals(recovered), again + " after " + recovered);
    }
    return true;
  }

  private static MemoryDisk disk(ByteBuffer input) {
    MemoryDisk disk = new MemoryDisk();
    int segments = 0;
    while (input.remaining() >= 3) {
      int kind = input.get();
      byte[] content = new byte[Math.min(Short.toUnsignedInt(input.getShort()), input.remaining())];
      input.get(content);
      boolean isCorrected = (kind & AS_IT_IS) == 0;
      if ((kind & 3) == SEGMENT) {
        disk.put(Segment.name(++segments), segment(content, isCorrected));
      } else {
        disk.put(OTHERS.get((kind & 3) - 1), isCorrected ? otherFile(content) : content);
      }
    }
    return disk;
  }

  private static byte[] segment(byte[] content, boolean isCorrected) {
    int records = Math.max(0, content.length - HEADER_BYTES);
    int block = SegmentHeader.BLOCK_BYTES;
    int bytes = Math.max(SEGMENT_BYTES, block + (records + block - 1) / block * block);
    ByteBuffer file = ByteBuffer.allocate(bytes);
    file.put(0, content, 0, Math.min(content.length, HEADER_BYTES));
    if (records > 0) {
      file.put(block, content, HEADER_BYTES, records);
    }
    if (isCorrected) {
      file.putInt(8, RecordFormat.crc(file, 12, HEADER_BYTES));
      Checksums.correct(file, block, file.getLong(SALT_AT));
    }
    file.put(COPY_AT, file, 0, HEADER_BYTES);
    return file.array();
  }

  /** All of them have the checksum of what follows byte 16 at byte 12. */
  private static byte[] otherFile(byte[] content) {
    if (content.length >= 32) {
      ByteBuffer file = ByteBuffer.wrap(content);
      file.putInt(12, RecordFormat.crc(file, 16, content.length));
    }
    return content;
  }

  @Override
  public List<byte[]> examples() throws IOException {
    MemoryDisk small = new MemoryDisk();
    try (Wal wal = Wal.open(small, OPTIONS)) {
      wal.stage(1, new HardState(3, new NodeId(2)), batch(1, 3, 4, 10));
      wal.stage(2, null, membership(5));
      wal.flush();
      wal.stage(3, new HardState(4, null), batch(4, 4, 2, 10));
    }
    MemoryDisk large = new MemoryDisk();
    try (Wal wal = Wal.open(large, OPTIONS)) {
      wal.stage(1, new HardState(1, SELF), batch(1, 1, 6, 500));
      wal.flush();
      wal.stage(2, null, batch(7, 1, 6, 500));
      wal.flush();
      wal.giveUp(new EntryId(9, 1));
      wal.beginInstall(new EntryId(12, 2));
      wal.reset(new EntryId(12, 2));
      wal.stage(3, null, batch(13, 2, 1, 8));
      wal.beginInstall(new EntryId(20, 2));
    }
    return List.of(packed(small, 0), packed(small, AS_IT_IS), packed(large, 0));
  }

  private static EntryBatch batch(long firstIndex, long term, int count, int payloadBytes) {
    ByteBuffer records = ByteBuffer.allocate(count * EntryCodec.storedBytes(payloadBytes));
    for (int i = 0; i < count; i++) {
      ByteBuffer payload = ByteBuffer.allocate(payloadBytes).put(0, (byte) i);
      EntryId id = new EntryId(firstIndex + i, term);
      records.put(EntryCodec.encode(id, EntryKind.COMMAND, 700 + i, payload));
    }
    return EntryCodec.split(records.flip(), firstIndex);
  }

  private static EntryBatch membership(long index) {
    Membership membership =
        new Membership(
            List.of(SELF, new NodeId(2)),
            List.of(SELF),
            List.of(new NodeId(3)),
            List.of(new NodeId(4)),
            new TreeMap<>(
                Map.of(
                    SELF,
                    new MemberAddress("h:10", "h:11"),
                    new NodeId(3),
                    MemberAddress.of(
                        new MemberProfile("m", List.of("http://m:1"), List.of("u"), true)))));
    ByteBuffer payload = MembershipCodec.encode(membership);
    EntryId id = new EntryId(index, 3);
    return EntryCodec.split(EntryCodec.encode(id, EntryKind.MEMBERSHIP, 800, payload), id.index());
  }

  private static byte[] packed(MemoryDisk disk, int flag) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (String name : disk.list()) {
      byte[] bytes = disk.bytes(name);
      int kind = OTHERS.indexOf(name) + 1;
      int length = bytes.length;
      while (length > 0 && bytes[length - 1] == 0) {
        length--;
      }
      int skipped = kind == SEGMENT ? SegmentHeader.BLOCK_BYTES - HEADER_BYTES : 0;
      length = Math.max(length - skipped, kind == SEGMENT ? HEADER_BYTES : length);
      all.write(kind | flag);
      all.write(length >> 8);
      all.write(length);
      int head = kind == SEGMENT ? HEADER_BYTES : length;
      all.write(bytes, 0, head);
      all.write(bytes, head + skipped, length - head);
    }
    return all.toByteArray();
  }
}
