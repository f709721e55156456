package dev.palisade.kv.migration.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.migration.log.EtcdLog;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.proto.etcd.takeover.TakeoverReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutdatedFilesTest {
  private static final String FIRST = "0000000000000000-0000000000000000.wal";
  private static final String SECOND = "0000000000000001-0000000000000009.wal";

  @TempDir private Path root;

  @Test
  void theFilesMoveWholeAfterAKillAtAnyStep() throws IOException {
    for (int moved = 0; moved <= 2; moved++) {
      EtcdFolder folder = convert(new EtcdFolder(root.resolve("data" + moved), null), "old");
      Path outdated = Files.createDirectory(folder.data().resolve("outdated-etcd"));
      for (Path part : List.of(folder.snap(), folder.wal()).subList(0, moved)) {
        Files.move(part, outdated.resolve(part.getFileName()));
      }
      folder.reserveForNode();
      assertBlocked(folder);
      Files.delete(folder.own().resolve("retired"));
      folder.reserveForNode();

      assertBlocked(folder);
      assertThat(DurableFiles.names(outdated)).containsExactly("snap", "wal");
      assertThat(outdated.resolve("snap/db")).hasContent("old");
      assertThat(DurableFiles.names(outdated.resolve("wal"))).containsExactly(FIRST, SECOND);
    }
  }

  @Test
  void aSeparateLogMovesWithinItsFolderAndOnlyOnce() throws IOException {
    Path wal = root.resolve("wal");
    EtcdFolder folder = convert(new EtcdFolder(root.resolve("data"), wal), "old");
    Path other = Files.createFile(wal.resolve("other"));
    Path outdated = Files.createDirectory(wal.resolve("outdated-etcd"));
    Files.move(wal.resolve(FIRST), outdated.resolve(FIRST));
    folder.reserveForNode();

    assertBlocked(folder);
    assertThat(other).exists();
    assertThat(DurableFiles.names(outdated)).containsExactly(FIRST, SECOND);
    assertThat(new EtcdFolder(root.resolve("not mounted"), wal).wasReserved()).isTrue();

    Path ofAnotherEtcd = Files.createFile(wal.resolve(FIRST));
    folder.reserveForNode();
    assertThat(ofAnotherEtcd).exists();
  }

  @Test
  void noDatabaseStaysBehindALink() throws IOException {
    EtcdFolder folder = convert(new EtcdFolder(root.resolve("data"), null), "old");
    Path volume = Files.move(folder.snap(), root.resolve("volume"));
    Files.createSymbolicLink(folder.snap(), volume);
    folder.reserveForNode();

    assertBlocked(folder);
    assertThat(volume.resolve("outdated-etcd/db")).hasContent("old");
  }

  @Test
  void aDeletedMemberIsBlockedAgainAndNoNodeStartsEmptyBesideIt() throws IOException {
    EtcdFolder folder = convert(new EtcdFolder(root, null), "old");
    folder.reserveForNode();
    DurableFiles.delete(root.resolve("member"));
    folder.reserveForNode();
    assertBlocked(folder);

    for (String name : List.of("proxy", "takeover", "outdated-etcd")) {
      DurableFiles.delete(root.resolve(name));
    }
    assertThat(folder.wasReserved()).isTrue();
    assertThatThrownBy(folder::requireUsableByNode).hasMessageContaining("its log is missing");
  }

  @Test
  void aSecondRestoreOfTheSameDataIsNoticedAndASecondTakeoverKeepsBoth() throws IOException {
    EtcdFolder folder = convert(new EtcdFolder(root, null), "old");
    folder.reserveForNode();
    fill(folder, "old");
    assertThatThrownBy(folder::reserveForNode).hasMessageContaining("a snapshot was restored");

    convert(folder, "new").reserveForNode();
    assertThat(root.resolve("outdated-etcd/snap/db")).hasContent("old");
    assertThat(root.resolve("outdated-etcd/snap.2/db")).hasContent("new");
  }

  @Test
  void aFailedMoveStopsNoNodeAndIsRepeated() throws IOException {
    EtcdFolder folder = convert(new EtcdFolder(root, null), "old");
    Path obstacle = Files.createFile(root.resolve("outdated-etcd"));
    folder.reserveForNode();
    assertThat(folder.isBarred()).isTrue();

    Files.delete(obstacle);
    folder.reserveForNode();
    assertBlocked(folder);
  }

  private static void assertBlocked(EtcdFolder folder) throws IOException {
    assertThat(folder.hasData()).isFalse();
    assertThat(folder.wal().resolve(EtcdLog.NOTE)).content().contains("snapshot to-etcd");
    assertThatThrownBy(
            () -> Files.writeString(Files.createDirectories(folder.snap()).resolve("db"), ""))
        .isInstanceOf(IOException.class);
  }

  private static EtcdFolder convert(EtcdFolder folder, String content) throws IOException {
    fill(folder, content);
    Files.createDirectories(folder.own());
    folder.save(TakeoverReport.getDefaultInstance(), folder.stamp());
    return folder;
  }

  private static void fill(EtcdFolder folder, String content) throws IOException {
    DurableFiles.delete(folder.data().resolve("member"));
    Files.createDirectories(folder.snap());
    Files.createDirectories(folder.wal());
    for (Path file :
        List.of(folder.database(), folder.wal().resolve(FIRST), folder.wal().resolve(SECOND))) {
      Files.writeString(file, content);
    }
  }
}
