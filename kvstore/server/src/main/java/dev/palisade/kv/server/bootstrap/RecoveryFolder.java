package dev.palisade.kv.server.bootstrap;

import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.rocks.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * The entries of a data folder that a {@link ForcedCluster} uses. A change needs the lock of the
 * {@link NodeFolder}.
 *
 * <pre>
 *   bootstrap/recovery/new/   state/ and log/ of the new node, while they are written
 *   bootstrap/recovery/       takes the old node; with its log/ the recovery is decided
 *   before-recovery-N/        the same folder afterwards
 *   bootstrap/force-used      the flag has had its one start
 *   bootstrap/force-refused   why the flag is refused
 * </pre>
 */
record RecoveryFolder(Path data) {
  Path draft() {
    return work().resolve("new");
  }

  Path used() {
    return data.resolve("bootstrap/force-used");
  }

  Path refused() {
    return data.resolve("bootstrap/force-refused");
  }

  /** Where the next recovery keeps the old node. */
  Path kept() {
    for (int number = 1; ; number++) {
      Path folder = data.resolve("before-recovery-" + number);
      if (!exists(folder)) {
        return folder;
      }
    }
  }

  void markUsed() throws IOException {
    DurableFiles.replace(
        used(),
        StandardCharsets.UTF_8.encode("force-new-cluster acts again after a start without it\n"));
  }

  void markRefused(String why) throws IOException {
    DurableFiles.replace(refused(), StandardCharsets.UTF_8.encode(why));
  }

  void clearMarks() throws IOException {
    for (Path mark : List.of(used(), refused())) {
      if (Files.deleteIfExists(mark)) {
        DurableFiles.sync(data.resolve("bootstrap"));
      }
    }
  }

  /** The {@link #draft} must be complete. */
  void decide() throws IOException {
    move(new DataFolder(data).log(), work());
  }

  boolean isDecided() {
    return exists(new DataFolder(work()).log());
  }

  /** Completes a recovery that is decided, and drops any other. It can be killed at any point. */
  void settle() throws IOException {
    if (!isDecided()) {
      DurableFiles.delete(work());
      return;
    }
    markUsed();
    DataFolder recovered = new DataFolder(draft());
    if (exists(recovered.state())) {
      move(new DataFolder(data).state(), work());
      move(data.resolve("bootstrap/identity"), work().resolve("bootstrap"));
      move(recovered.state(), data);
    }
    move(recovered.log(), data);
    DurableFiles.delete(draft());
    DurableFiles.rename(work(), kept());
    DurableFiles.sync(data.resolve("bootstrap"));
  }

  private Path work() {
    return data.resolve("bootstrap/recovery");
  }

  private static void move(Path entry, Path into) throws IOException {
    if (exists(entry)) {
      DurableFiles.createFolder(into);
      DurableFiles.rename(entry, into.resolve(entry.getFileName()));
      DurableFiles.sync(Objects.requireNonNull(entry.toAbsolutePath().getParent()));
    }
  }

  private static boolean exists(Path path) {
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
  }
}
