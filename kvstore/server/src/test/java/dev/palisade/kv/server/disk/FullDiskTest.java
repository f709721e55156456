package dev.palisade.kv.server.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.raft.runtime.FileDisk;
import java.io.IOException;
import java.io.SyncFailedException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which failures pause a node, and what it holds meanwhile. */
class FullDiskTest {
  private static final String NO_SPACE = "No space left on device";

  @Test
  void onlyAWriteWithoutSpaceCounts() {
    assertThat(FullDisk.reasonOf(new UncheckedIOException(new IOException(NO_SPACE))))
        .isEqualTo(NO_SPACE);
    assertThat(FullDisk.reasonOf(new IOException("Disk quota exceeded"))).isNotNull();
    assertThat(FullDisk.reasonOf(new IOException("Input/output error"))).isNull();
    assertThat(FullDisk.reasonOf(new UncheckedIOException(new SyncFailedException(NO_SPACE))))
        .isNull();
  }

  @Test
  void theLogStaysLockedAndAProbeLeavesNothing(@TempDir Path folder) throws IOException {
    try (FullDisk disk = new FullDisk(folder, 1 << 20)) {
      assertThat(disk.hasRoom()).isTrue();
      assertThat(folder.toFile().list()).containsExactly("lock");
      assertThatThrownBy(() -> FileDisk.open(folder)).hasMessageContaining("in use");
    }
  }
}
