package dev.palisade.kv.server.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("a process that starts holds the sockets of other tests for a moment")
class DiskRoomTest {
  @Test
  void reservedBlocksAreNeitherUsedNorAvailable() {
    DiskRoom room = DiskRoom.of(252, 221, 69);

    assertThat(room.usedBytes()).isEqualTo(31);
    assertThat(room.sizeBytes()).isEqualTo(100);
  }

  @Test
  void theShareIsThatOfDf(@TempDir Path folder) throws IOException {
    Process df = new ProcessBuilder("df", "-P", folder.toString()).start();
    String line = df.inputReader().lines().toList().getLast();
    DiskRoom room = DiskRoom.of(folder);

    assertThat(100.0 * room.usedBytes() / room.sizeBytes())
        .isCloseTo(Double.parseDouble(line.replaceAll(".* (\\d+)% .*", "$1")), within(3.0));
  }
}
