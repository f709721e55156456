package dev.palisade.raft.log.format;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.log.FaultDisk;
import dev.palisade.raft.log.LogInspection;
import dev.palisade.raft.log.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Bytes with a right checksum that this program never writes. */
class ImpossibleRecordsTest {
  private static final int SUMMARY_OF_MARK_AT = 48;
  private static final int NODE_AT = 24;

  @Test
  void aMarkWithANegativeNumberIsADefect() {
    ByteBuffer mark = SyncMark.encode(42, 4096, new LogPosition(1, 4096), LogSummary.NOTHING);
    assertThat(RecordFormat.defect(mark, 0)).isNull();
    for (int at = 0; at < LogSummary.BYTES; at += Long.BYTES) {
      ByteBuffer wrong = ByteBuffer.allocate(SyncMark.BYTES).put(0, mark, 0, SyncMark.BYTES);
      wrong.putLong(SUMMARY_OF_MARK_AT + at, -1);
      RecordFormat.seal(wrong, RecordFormat.MARK, 0, SyncMark.BYTES);
      assertThat(RecordFormat.defect(wrong, 0)).as("byte %d", at).contains("a negative number");
    }
  }

  @Test
  void aHeaderOfAnImpossibleNodeIsADefect() {
    LogIdentity identity = new LogIdentity(7, new NodeId(1));
    ByteBuffer block = new SegmentHeader(identity, 1, 42, LogSummary.NOTHING, 0).encode();
    assertThat(SegmentHeader.defect(block, 1)).isNull();
    for (int copyAt = 0; copyAt <= 2048; copyAt += 2048) {
      block.putInt(copyAt + NODE_AT, -3);
      block.putInt(copyAt + 8, RecordFormat.crc(block, copyAt + 12, copyAt + 112));
    }
    assertThat(SegmentHeader.defect(block, 1)).isEqualTo("the header of a log of node -3");
  }

  @Test
  void aFileWithAStrangeNumberDoesNotFillTheReport() throws IOException {
    FaultDisk disk = new FaultDisk();
    disk.create(Segment.name(1), 8192).close();
    disk.create(Segment.name(4), 8192).close();
    disk.create("9999999999999999.log", 8192).close();
    assertThat(LogInspection.run(disk, item -> {}).missing())
        .containsExactly(
            "0000000000000002.log",
            "0000000000000003.log",
            "0000000000000005.log to 9999999999999998.log");
  }
}
