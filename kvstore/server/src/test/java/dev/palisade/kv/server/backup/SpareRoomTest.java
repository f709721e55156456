package dev.palisade.kv.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.admission.DiskBudget;
import dev.palisade.kv.server.disk.DiskRoom;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A rehearsal takes a disk across none of the thresholds that clients notice. */
class SpareRoomTest {
  private static final long MIB = 1 << 20;

  @Test
  void whatIsSpareCanBeFilledWithoutRefusingPutsOrCuttingTheHistory() {
    for (long size : List.of(512 * MIB, 4_000 * MIB, 1_000_000 * MIB)) {
      for (long used = 0; used < size; used += size / 97) {
        DiskBudget before = measured(used, size, used / 3);
        long spare = Math.max(0, SpareRoom.diskBytes(new DiskRoom(used, size - used), before) - 1);
        DiskBudget after = measured(used + spare, size, used / 3);
        assertThat(after.roomBytes() > 0).isEqualTo(before.roomBytes() > 0);
        assertThat(after.needsShorterHistory()).isEqualTo(before.needsShorterHistory());
      }
    }
  }

  @Test
  void theFilesOfOtherProgramsDoNotCount() {
    DiskRoom now = new DiskRoom(195_000 * MIB, 5_000 * MIB);
    assertThat(SpareRoom.diskBytes(now, measured(0, now.sizeBytes(), 0))).isEqualTo(4_760 * MIB);
  }

  private static DiskBudget measured(long used, long size, long state) {
    return new DiskBudget(size, size - used, 64 * MIB, state, 0);
  }
}
