package dev.palisade.kv.server.disk;

import dev.palisade.kv.rocks.SystemErrors;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.runtime.FileDisk;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a node that pauses because a write found no space. It keeps the log locked, so no
 * other process takes the folder, and nobody can unmount it. Not thread-safe.
 */
public final class FullDisk implements AutoCloseable {
  /** For the memtable that a start replays. */
  private static final long STATE_BYTES = 16L << 20;

  private final Path folder;
  private final FileDisk log;
  private final long wantedBytes;

  /** Call it once the node has closed the log in this folder. */
  public FullDisk(Path folder, long segmentBytes) throws IOException {
    this.folder = folder;
    log = FileDisk.open(folder);
    wantedBytes = Math.min(segmentBytes + STATE_BYTES, DiskRoom.of(folder).sizeBytes() / 4);
  }

  /**
   * What the system said, if a lack of space caused this failure; otherwise null. A failed sync of
   * the log never counts, because it may have lost earlier writes.
   */
  public static @Nullable String reasonOf(Throwable failure) {
    String reason = null;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SyncFailedException || cause instanceof Invariant.Violation) {
        return null;
      }
      if (SystemErrors.isNoSpace(cause)) {
        reason = String.valueOf(cause.getMessage());
      }
    }
    return reason;
  }

  /** How much must be free before the node tries again. */
  public long wantedBytes() {
    return wantedBytes;
  }

  /** It also writes a file, because the free bytes show neither a quota nor a lack of inodes. */
  public boolean hasRoom() throws IOException {
    if (DiskRoom.of(folder).availableBytes() < wantedBytes) {
      return false;
    }
    try {
      log.probe();
      return true;
    } catch (IOException e) {
      if (reasonOf(e) == null) {
        throw e;
      }
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
