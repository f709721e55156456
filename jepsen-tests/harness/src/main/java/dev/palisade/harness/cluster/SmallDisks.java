package dev.palisade.harness.cluster;

import dev.palisade.harness.internal.programs.Programs;
import dev.palisade.harness.net.Commands;
import dev.palisade.harness.net.NetException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gives nodes disks that clients can really fill: each is an ext4 image, mounted as the directory
 * {@code data} of its node. The images are removed with the cluster. Thread-safe.
 */
public final class SmallDisks implements AutoCloseable {
  private static final String MOUNT =
      "mkdir -p \"$1\" && truncate -s \"$2\"M \"$1.img\" && \"$3\" -q -m 0"
          + " -E lazy_journal_init=1 \"$1.img\" && mount -o loop,noinit_itable \"$1.img\" \"$1\"";

  private final Reaper reaper;
  private final Map<Integer, Path> mounted = new HashMap<>();
  private final List<String> cleanup = new ArrayList<>();

  SmallDisks(Reaper reaper) {
    this.reaper = reaper;
  }

  /** Why this process cannot make such disks, and what to do; empty if it can. */
  public static Optional<String> unavailableReason() {
    if (!Files.isWritable(Path.of("/dev/loop-control"))) {
      return Optional.of("small disks need loop devices; run it as root on Linux");
    }
    return Programs.find("mkfs.ext4").isPresent()
        ? Optional.empty()
        : Optional.of("small disks need mkfs.ext4; on Debian, install e2fsprogs");
  }

  /**
   * Mounts a new disk for a node that has not started yet.
   *
   * @throws ClusterException if that fails
   */
  synchronized void mount(NodePlan node, int mib) {
    String data = node.directory().resolve("data").toString();
    String quoted = "'" + data.replace("'", "'\\''") + "'";
    String remove = "umount -l %s; rm -f %s.img".formatted(quoted, quoted);
    cleanup.add(remove);
    reaper.run(remove);
    String mkfs = Programs.find("mkfs.ext4").map(Path::toString).orElse("mkfs.ext4");
    try {
      Commands.run(List.of("/bin/sh", "-c", MOUNT, "mount", data, Integer.toString(mib), mkfs), "");
      mounted.put(node.number(), Path.of(data));
    } catch (NetException e) {
      throw new ClusterException(
          "could not mount a disk of %d MiB at %s: %s".formatted(mib, data, e.getMessage()), e);
    }
  }

  /** Reserves blocks without writing them, so the image stays sparse. */
  synchronized Path fill(int node, long freeBytes) throws IOException {
    Path disk = mounted.get(node);
    if (disk == null) {
      throw new ClusterException("n" + node + " has no disk of its own to fill");
    }
    Path file = disk.resolve("other-files");
    long bytes = Files.getFileStore(disk).getUsableSpace() - freeBytes;
    Commands.run(List.of("fallocate", "-l", Long.toString(bytes), file.toString()), "");
    return file;
  }

  @Override
  public synchronized void close() {
    mounted.clear();
    cleanup.forEach(remove -> Commands.run(List.of("/bin/sh", "-c", remove), ""));
    cleanup.clear();
  }
}
