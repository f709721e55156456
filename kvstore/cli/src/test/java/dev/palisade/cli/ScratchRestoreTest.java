package dev.palisade.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.RestorePoint;
import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.kv.backup.rehearsal.RehearsingNode.Result;
import dev.palisade.kv.backup.restore.ArchiveRestore;
import dev.palisade.kv.backup.restore.ScratchRestore;
import dev.palisade.kv.backup.targets.ArchiveTarget;
import dev.palisade.kv.backup.targets.ClusterArchive;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.StateSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore within a node, of an archive that a node wrote. It never leaves its folder behind. */
class ScratchRestoreTest {
  private static final long NEWEST = 0x48;

  @TempDir Path folder;
  private long diskBytes = 1 << 30;
  private long heapBytes = 1 << 30;

  @BeforeEach
  void copy() throws IOException {
    Path fixture = Repository.root().resolve("kvstore/cli/src/test/resources/archive-1");
    try (Stream<Path> all = Files.walk(fixture)) {
      for (Path each : all.toList()) {
        Files.copy(each, folder.resolve("target").resolve(fixture.relativize(each)));
      }
    }
    Files.writeString(folder.resolve("key"), "ab".repeat(32));
  }

  @AfterEach
  void nothingIsLeft() {
    assertThat(scratch()).doesNotExist();
  }

  @Test
  void itGivesTheHashOfAnOrdinaryRestore() throws IOException {
    StateSummary expected =
        ArchiveRestore.into(
            StateBuilder.in(folder.resolve("other")),
            archive(),
            RestorePoint.atIndex(NEWEST),
            _ -> {});
    assertThat(restore(() -> {})).isEqualTo(new Result.Restored(expected.stateHash()));
  }

  @Test
  void withoutRoomItWritesNothing() throws IOException {
    diskBytes = 32 << 20;
    assertThat(restore(this::nothingIsLeft))
        .isInstanceOf(Result.Failed.class)
        .asString()
        .contains("no room for it; free at least 1 MiB");
  }

  @Test
  void itGivesUpWhenTheDiskFills() throws IOException {
    assertThat(restore(whileReplaying(() -> diskBytes = 0)))
        .isInstanceOf(Result.Failed.class)
        .asString()
        .contains("the disk of");
  }

  @Test
  void itGivesUpWhenTheHeapFills() throws IOException {
    assertThat(restore(whileReplaying(() -> heapBytes = 50 << 20)))
        .isInstanceOf(Result.Failed.class)
        .asString()
        .contains("the heap");
  }

  @Test
  void itEndsWithItsNode() {
    Runnable stop =
        () -> {
          throw new ScratchRestore.StoppedException();
        };
    assertThatThrownBy(() -> restore(whileReplaying(stop)))
        .isInstanceOf(ScratchRestore.StoppedException.class);
  }

  @Test
  void aSnapshotWithTheFilesOfAnotherIsUnusableAlthoughEachObjectIsIntact() throws IOException {
    Archive archive = archive();
    List<Base> bases = Base.list(archive);
    bases
        .getLast()
        .write(
            archive,
            new Base.Contents(
                bases.getLast().read(archive).description(),
                bases.getFirst().read(archive).files()));
    assertThat(restore(() -> {})).isInstanceOf(Result.Unusable.class);
  }

  /** Runs the action once the database is open for writing. */
  private Runnable whileReplaying(Runnable action) throws IOException {
    Path database = StateBuilder.in(scratch()).database();
    return () -> {
      if (Files.exists(database.resolve("LOCK"))) {
        action.run();
      }
    };
  }

  private Result restore(Runnable progress) throws IOException {
    return new ScratchRestore(
            archive(),
            scratch(),
            new ScratchRestore.Room(() -> diskBytes, () -> heapBytes),
            progress)
        .to(NEWEST);
  }

  private Path scratch() {
    return folder.resolve("scratch");
  }

  private Archive archive() throws IOException {
    return ClusterArchive.find(
        ArchiveTarget.open(folder.resolve("target").toString(), Map.of()),
        BackupKey.read(folder.resolve("key")));
  }
}
