package dev.palisade.kv.backup.targets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.raft.jobs.Jobs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderTargetTest {
  @TempDir Path root;

  @Test
  void aFileThatIsGoneIsNotListedAndTheNextTakesItsPlace() throws IOException {
    FolderTarget target = new FolderTarget(root, Jobs.withoutNode());
    for (String name : List.of("log/a", "log/c", "log/d")) {
      target.put(name, new byte[1]);
    }
    Files.createSymbolicLink(root.resolve("log/b"), root.resolve("gone"));

    assertThat(target.list("log/", "log/", 2))
        .containsExactly(new Archive.Item("log/a", 1), new Archive.Item("log/c", 1));
  }

  @Test
  void draftsAreNotListedAndAWriterDeletesTheOldOnes() throws IOException {
    Path log = Files.createDirectory(root.resolve("log"));
    Path old = Files.createFile(log.resolve("a." + UUID.randomUUID() + ".tmp"));
    Path inUse = Files.createFile(log.resolve("b." + UUID.randomUUID() + ".tmp"));
    Files.setLastModifiedTime(old, FileTime.from(Instant.now().minusSeconds(3_600)));
    FolderTarget target = new FolderTarget(root, Jobs.withoutNode());
    assertThat(target.list("log/", "log/", 9)).isEmpty();
    assertThat(old).exists();

    target.put("log/c", new byte[1]);

    await().atMost(Duration.ofSeconds(60)).until(() -> Files.notExists(old));
    assertThat(inUse).exists();
  }

  @Test
  void aFullVolumeIsKnownByTheErrorOrByItsRoom() {
    FolderTarget target = new FolderTarget(root, Jobs.withoutNode());

    assertThat(target.isFull(new IOException("No space left on device"), 1)).isTrue();
    assertThat(target.isFull(new IOException("a (Disk quota exceeded)"), 1)).isTrue();
    assertThat(target.isFull(new IOException("kein Speicherplatz"), Long.MAX_VALUE)).isTrue();
    assertThat(target.isFull(new IOException("Permission denied"), 1)).isFalse();
  }

  @Test
  void threeThreadsShareAnEncryptedArchive() throws Exception {
    BackupKey key = BackupKey.read(Files.writeString(root.resolve("key"), "ab".repeat(32)));
    Archive archive = ClusterArchive.of(new FolderTarget(root, Jobs.withoutNode()), 1, 1, key);
    try (ExecutorService threads = Executors.newFixedThreadPool(3)) {
      List<Future<?>> all = new ArrayList<>();
      for (int size : new int[] {0, 1, 15, 1_023, 1_024, 1_025, 2_048, 70_001, 300_000}) {
        all.add(
            threads.submit(
                () -> {
                  byte[] content = new byte[size];
                  new Random(size).nextBytes(content);
                  archive.put("log/" + size, content);
                  assertThat(archive.get("log/" + size)).isEqualTo(content);
                  assertThat(archive.list("log/", "log/", 99))
                      .contains(new Archive.Item("log/" + size, size))
                      .allMatch(item -> item.name().equals("log/" + item.bytes()));
                  archive.delete("log/" + size);
                  return size;
                }));
      }
      for (Future<?> each : all) {
        each.get();
      }
    }
  }
}
