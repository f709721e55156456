package dev.palisade.kv.server.bootstrap;

import dev.palisade.kv.rocks.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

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
    move("log", data, work());
  }

  boolean isDecided() {
    return exists(work().resolve("log"));
  }

  /** Completes a recovery that is decided, and drops any other. It can be killed at any point. */
  void settle() throws IOException {
    if (!isDecided()) {
      DurableFiles.delete(work());
      return;
    }
    markUsed();
    if (exists(draft().resolve("state"))) {
      move("state", data, work());
      move("identity", data.resolve("bootstrap"), work().resolve("bootstrap"));
      move("state", draft(), data);
    }
    move("log", draft(), data);
    DurableFiles.delete(draft());
    DurableFiles.rename(work(), kept());
    DurableFiles.sync(data.resolve("bootstrap"));
  }

  private Path work() {
    return data.resolve("bootstrap/recovery");
  }

  private static void move(String name, Path from, Path to) throws IOException {
    if (exists(from.resolve(name))) {
      DurableFiles.createFolder(to);
      DurableFiles.rename(from.resolve(name), to.resolve(name));
      DurableFiles.sync(from);
    }
  }

  private static boolean exists(Path path) {
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
  }
}
