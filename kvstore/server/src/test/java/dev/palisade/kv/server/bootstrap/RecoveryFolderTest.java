package dev.palisade.kv.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.rocks.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveryFolderTest {
  private static final List<List<String>> MOVES =
      List.of(
          List.of("log", "bootstrap/recovery/log"),
          List.of("state", "bootstrap/recovery/state"),
          List.of("bootstrap/identity", "bootstrap/recovery/bootstrap/identity"),
          List.of("bootstrap/recovery/new/state", "state"),
          List.of("bootstrap/recovery/new/log", "log"));

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void aKillAfterAnyMoveLeavesOneWholeNodeAndAllOldData(int moves, @TempDir Path data)
      throws IOException {
    RecoveryFolder folder = new RecoveryFolder(data);
    for (String part : List.of("log", "state")) {
      Files.createDirectories(data.resolve(part + "/old"));
      Files.createDirectories(folder.draft().resolve(part + "/new"));
    }
    Files.createFile(data.resolve("bootstrap/identity"));
    Files.createDirectories(data.resolve("bootstrap/recovery/bootstrap"));
    for (List<String> move : MOVES.subList(0, moves)) {
      Files.move(data.resolve(move.getFirst()), data.resolve(move.getLast()));
    }

    folder.settle();
    folder.settle();

    Path old = moves == 0 ? data : data.resolve("before-recovery-1");
    for (String part : List.of("log", "state")) {
      assertThat(DurableFiles.names(data.resolve(part)))
          .containsExactly(moves == 0 ? "old" : "new");
      assertThat(DurableFiles.names(old.resolve(part))).containsExactly("old");
    }
    assertThat(old.resolve("bootstrap/identity")).exists();
    assertThat(DurableFiles.names(data.resolve("bootstrap")))
        .containsExactly(moves == 0 ? "identity" : "force-used");
  }
}
