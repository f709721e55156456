package dev.palisade.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import dev.palisade.raft.log.RosterFile.Content;
import dev.palisade.raft.log.format.LogIdentity;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The roster survives crashes, damage and a full disk. */
class RosterFileTest {
  private static final Content BEFORE = new Content(ofFirst(2), null, 0);
  private static final Content AFTER = new Content(ofFirst(Roster.MOST_NODES), new NodeId(3), 16);

  private final FaultDisk disk = new FaultDisk();

  @Test
  void aFlippedByteLosesNothingAndIsRepaired() throws IOException {
    RosterFile.open(disk).write(AFTER);
    byte[] intact = disk.content(RosterFile.NAME);
    for (int at = 0; at < intact.length; at += 7) {
      disk.flip(RosterFile.NAME, at, 0x10);
      assertThat(RosterFile.open(disk).content()).isEqualTo(AFTER);
      assertThat(disk.content(RosterFile.NAME)).isEqualTo(intact);
    }
  }

  @Test
  void twoPowerLossesInARowLeaveTheOldOrTheNewContent() throws IOException {
    RosterFile.open(disk).write(BEFORE);
    for (int inWrite = 1; inWrite <= 4; inWrite++) {
      for (int inOpen = 1; inOpen <= 4; inOpen++) {
        for (long seed = 0; seed < 10; seed++) {
          FaultDisk first = disk.afterPowerLoss(Loss.nothing());
          RosterFile file = RosterFile.open(first);
          first.losePowerAt(first.operations() + inWrite);
          assertThatThrownBy(() -> file.write(AFTER)).isInstanceOf(PowerLost.class);
          FaultDisk second = first.afterPowerLoss(Loss.random(seed));
          second.losePowerAt(inOpen);
          assertThatThrownBy(() -> RosterFile.open(second)).isInstanceOf(PowerLost.class);

          assertThat(RosterFile.open(second.afterPowerLoss(Loss.random(~seed))).content())
              .isIn(List.of(BEFORE, AFTER));
        }
      }
    }
  }

  @Test
  void aFullDiskStopsNeitherAStartNorAChange() throws IOException {
    RosterFile.open(disk);
    disk.limitCapacity(0);
    RosterFile.open(disk).write(AFTER);
    assertThat(RosterFile.open(disk).content()).isEqualTo(AFTER);
  }

  @Test
  void aLogIsNotBegunAnewBesideARosterThatHasItsNode() throws IOException {
    RosterFile.open(disk).write(BEFORE);
    WalOptions options = new WalOptions(new LogIdentity(7, new NodeId(2)), 1 << 16, 0, 1);
    assertThatThrownBy(() -> Wal.open(disk, options)).isInstanceOf(LogMissingException.class);
  }

  private static Roster ofFirst(int nodes) {
    TreeMap<NodeId, Long> folders = new TreeMap<>();
    for (int id = 1; id <= nodes; id++) {
      folders.put(new NodeId(id), -100L * id);
    }
    return new Roster(folders);
  }
}
