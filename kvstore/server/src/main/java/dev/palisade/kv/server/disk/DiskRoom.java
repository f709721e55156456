package dev.palisade.kv.server.disk;

import java.io.File;
import java.nio.file.Path;

/**
 * The room on a disk, as {@code df} counts it. Blocks that the file system reserves for others are
 * neither used nor available.
 */
public record DiskRoom(long usedBytes, long availableBytes) {
  /** Measures the disk of a folder; its size is 0 if the system does not tell. */
  public static DiskRoom of(Path folder) {
    // Not a FileStore: that needs the table of mounts, which a sandbox may hide.
    File file = folder.toFile();
    return of(file.getTotalSpace(), file.getFreeSpace(), file.getUsableSpace());
  }

  public static DiskRoom of(long totalBytes, long unallocatedBytes, long availableBytes) {
    return new DiskRoom(Math.max(0, totalBytes - unallocatedBytes), availableBytes);
  }

  public long sizeBytes() {
    return usedBytes + availableBytes;
  }
}
