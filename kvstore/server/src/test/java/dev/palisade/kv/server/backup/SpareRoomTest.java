package dev.palisade.kv.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.admission.Space;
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
        long state = used / 3;
        DiskRoom disk = new DiskRoom(used, size - used);
        long spare = Math.max(0, SpareRoom.diskBytes(disk, disk, state) - 1);
        Space before = measured(used, size, state);
        Space after = measured(used + spare, size, state);
        assertThat(after.level()).isEqualTo(before.level());
        assertThat(after.used() < Space.SHORT_HISTORY_FROM)
            .isEqualTo(before.used() < Space.SHORT_HISTORY_FROM);
      }
    }
  }

  @Test
  void theThresholdIsThatOfItsBeginning() {
    DiskRoom now = new DiskRoom(750, 250);
    assertThat(SpareRoom.diskBytes(now, now, 0)).isEqualTo(50);
    assertThat(SpareRoom.diskBytes(new DiskRoom(600, 400), now, 0)).isEqualTo(-50);
  }

  private static Space measured(long used, long size, long state) {
    Space space = new Space();
    space.observe(List.of(Space.Usage.ofDisk(used, size, state)));
    return space;
  }
}
