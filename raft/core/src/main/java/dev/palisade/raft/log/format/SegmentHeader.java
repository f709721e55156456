package dev.palisade.raft.log.format;

import dev.palisade.raft.NodeId;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The beginning of a segment. It contains a summary of all earlier segments, so that they can be
 * deleted. Like a {@link SyncMark}, it confirms that they are durable to their end. It has a block
 * of its own and is stored there twice: no later write shares a sector with it, and records begin
 * after the block.
 *
 * @param number of the segment; a log starts with 1
 * @param salt random, never 0; see {@link SyncMark}
 * @param state the summary of everything before this segment
 * @param previousEnd where the records of the previous segment end; 0 in segment 1
 */
public record SegmentHeader(
    LogIdentity identity, long number, long salt, LogSummary state, long previousEnd) {
  public static final String SUFFIX = ".log";
  public static final int BLOCK_BYTES = 4096;
  static final int VERSION = 2;

  private static final long MAGIC = 0x50414c49534c4f47L; // "PALISLOG"
  private static final int BYTES = 112;

  /** The offset of the second copy. */
  private static final int COPY_AT = 2048;

  private static final int CRC_AT = 8;
  private static final int VERSION_AT = 12;
  private static final int CLUSTER_AT = 16;
  private static final int NODE_AT = 24;
  private static final int NUMBER_AT = 32;
  private static final int SALT_AT = 40;
  private static final int PREVIOUS_END_AT = 48;
  private static final int STATE_AT = 56;

  /** The whole block. */
  public ByteBuffer encode() {
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    block.putLong(0, MAGIC);
    block.putInt(VERSION_AT, VERSION);
    block.putLong(CLUSTER_AT, identity.clusterId());
    block.putInt(NODE_AT, identity.node().value());
    block.putLong(NUMBER_AT, number);
    block.putLong(SALT_AT, salt);
    block.putLong(PREVIOUS_END_AT, previousEnd);
    state.encode(block, STATE_AT);
    block.putInt(CRC_AT, RecordFormat.crc(block, VERSION_AT, BYTES));
    block.put(COPY_AT, block, 0, BYTES);
    return block;
  }

  /** One copy; both have the same bytes. */
  public ByteBuffer encodeCopy() {
    return encode().limit(BYTES);
  }

  /** Why {@code block} is not the header of segment {@code number}; null if it is. */
  public static @Nullable String defect(ByteBuffer block, long number) {
    if (block.limit() < BLOCK_BYTES) {
      return "the file ends within the segment header, after " + block.limit() + " bytes";
    }
    String defect = defectAt(block, 0, number);
    return defect == null || defectAt(block, COPY_AT, number) == null ? null : defect;
  }

  private static @Nullable String defectAt(ByteBuffer block, int at, long number) {
    if (block.getLong(at) != MAGIC) {
      return "%016x instead of a segment's magic number".formatted(block.getLong(at));
    }
    if (block.getInt(at + VERSION_AT) != VERSION) {
      return "segment format %d, this program reads %d"
          .formatted(block.getInt(at + VERSION_AT), VERSION);
    }
    int crc = RecordFormat.crc(block, at + VERSION_AT, at + BYTES);
    if (block.getInt(at + CRC_AT) != crc) {
      return "segment header with checksum %08x, expected %08x"
          .formatted(crc, block.getInt(at + CRC_AT));
    }
    if (block.getLong(at + NUMBER_AT) != number) {
      return "the header of segment " + block.getLong(at + NUMBER_AT);
    }
    return block.getInt(at + NODE_AT) > 0
        ? LogSummary.defect(block, at + STATE_AT)
        : "the header of a log of node " + block.getInt(at + NODE_AT);
  }

  /** The offset of the damaged copy in a block without defect; -1 if both copies are intact. */
  public static int damagedCopyAt(ByteBuffer block, long number) {
    if (defectAt(block, 0, number) != null) {
      return 0;
    }
    return defectAt(block, COPY_AT, number) != null ? COPY_AT : -1;
  }

  /** The header of segment {@code number} in a block without defect. */
  public static SegmentHeader decode(ByteBuffer block, long number) {
    int at = defectAt(block, 0, number) == null ? 0 : COPY_AT;
    LogIdentity identity =
        new LogIdentity(block.getLong(at + CLUSTER_AT), new NodeId(block.getInt(at + NODE_AT)));
    return new SegmentHeader(
        identity,
        number,
        block.getLong(at + SALT_AT),
        LogSummary.decode(block, at + STATE_AT),
        block.getLong(at + PREVIOUS_END_AT));
  }

  /**
   * The salt of a segment: the seed and the number, well mixed (SplitMix64, Steele et al. 2014).
   */
  public static long saltOf(long seed, long number) {
    long mixed = seed + number * 0x9e3779b97f4a7c15L;
    mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    mixed ^= mixed >>> 31;
    return mixed == 0 ? 1 : mixed;
  }

  /** The name of the file of the segment with this number. */
  public static String fileName(long number) {
    return "%016d%s".formatted(number, SUFFIX);
  }
}
