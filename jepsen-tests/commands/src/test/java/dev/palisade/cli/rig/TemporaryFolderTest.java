package dev.palisade.cli.rig;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryFolderTest {
  @Test
  void itsUsersEndInReverseOrderBeforeItsFilesGo() throws IOException {
    List<String> ended = new ArrayList<>();
    TemporaryFolder folder = TemporaryFolder.create();
    Path file =
        Files.writeString(Files.createDirectory(folder.path().resolve("n1")).resolve("log"), "");
    folder.beforeRemoval(() -> ended.add("system " + Files.exists(file)));
    folder.beforeRemoval(() -> ended.add("nodes " + Files.exists(file)));

    folder.close();
    folder.close();

    assertThat(ended).containsExactly("nodes true", "system true");
    assertThat(folder.path()).doesNotExist();
  }

  @Test
  void whatStartsAfterTheRemovalEndsAtOnce() throws IOException {
    AtomicBoolean hasEnded = new AtomicBoolean();
    TemporaryFolder folder = TemporaryFolder.create();
    folder.close();
    Files.createDirectories(folder.path().resolve("n1"));

    folder.beforeRemoval(() -> hasEnded.set(true));

    assertThat(hasEnded).isTrue();
    assertThat(folder.path()).doesNotExist();
  }

  @Test
  void whatALinkPointsToStays(@TempDir Path elsewhere) throws IOException {
    Path kept = Files.writeString(elsewhere.resolve("kept"), "");
    try (TemporaryFolder folder = TemporaryFolder.create()) {
      Files.createSymbolicLink(folder.path().resolve("link"), elsewhere);
    }

    assertThat(kept).exists();
  }
}
