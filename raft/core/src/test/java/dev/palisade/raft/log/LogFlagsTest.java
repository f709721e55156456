package dev.palisade.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.HardState;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.log.format.EntryBatch;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a log remembers about itself, beside its records. */
class LogFlagsTest {
  private static final HardState LATER = new HardState(2, null);

  @Test
  void noRecordIsDurableWithoutTheFlagThatWasStagedBeforeIt() throws IOException {
    FaultDisk whole = new FaultDisk();
    raise(whole);
    for (int at = 1; at <= whole.operations(); at++) {
      FaultDisk disk = new FaultDisk();
      disk.losePowerAt(at);
      try {
        raise(disk);
      } catch (PowerLost expected) {
        // As ordered.
      }
      for (Loss loss : List.of(Loss.everything(), Loss.nothing(), Loss.random(at))) {
        try (Wal wal = Wal.open(disk.afterPowerLoss(loss), LogRun.OPTIONS)) {
          if (wal.hardState().equals(LATER)) {
            assertThat(wal.flags()).as("operation %d, %s", at, loss).contains(LogFlag.OUTDATED);
          }
        }
      }
    }
    try (Wal wal = Wal.open(whole.afterPowerLoss(Loss.everything()), LogRun.OPTIONS)) {
      assertThat(wal.flags()).containsExactly(LogFlag.OUTDATED);
    }
  }

  @Test
  void aLoweredFlagStaysLowered() throws IOException {
    FaultDisk disk = new FaultDisk();
    Wal wal = raise(disk);

    wal.stageFlags(Set.of(LogFlag.DIVERGED));
    wal.stage(2, LATER, EntryBatch.none(1));
    wal.flush();

    try (Wal again = Wal.open(disk.afterPowerLoss(Loss.everything()), LogRun.OPTIONS)) {
      assertThat(again.flags()).containsExactly(LogFlag.DIVERGED);
    }
  }

  private static Wal raise(FaultDisk disk) throws IOException {
    Wal wal = Wal.open(disk, LogRun.OPTIONS);
    wal.stageFlags(Set.of(LogFlag.OUTDATED));
    wal.stage(1, LATER, EntryBatch.none(1));
    wal.flush();
    return wal;
  }
}
