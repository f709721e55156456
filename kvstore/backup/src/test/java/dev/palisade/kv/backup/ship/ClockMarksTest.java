package dev.palisade.kv.backup.ship;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.backup.archive.ClockMarks;
import dev.palisade.kv.backup.archive.Names;
import dev.palisade.kv.state.store.ClockFault;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The archive learns of wrong clocks. */
class ClockMarksTest extends BackupRig {
  @Test
  void aFaultGoesWithTheNextPieceAndAgainIfItIsLost() throws IOException {
    ClockFault fault = new ClockFault(10, 20);
    leader.clockFaults = List.of(fault);
    write(1, leader);
    assertThat(ClockMarks.covering(15, target)).contains(fault);

    target.delete(Names.of(Names.CLOCK, 10, 20));
    write(40, leader);
    assertThat(ClockMarks.covering(15, target)).contains(fault);
  }
}
