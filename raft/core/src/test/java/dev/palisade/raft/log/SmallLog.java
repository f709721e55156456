package dev.palisade.raft.log;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.log.format.LogIdentity;
import java.io.IOException;

/** A log with small segments. Opening one of the default size writes and reads 64 MiB. */
public final class SmallLog {
  private static final int SEGMENT_BYTES = 64 << 10;

  private SmallLog() {}

  public static Wal open(Disk disk, long cluster, NodeId node) throws IOException {
    LogIdentity identity = new LogIdentity(cluster, node);
    return Wal.open(
        disk, new WalOptions(identity, SEGMENT_BYTES, WalOptions.DEFAULT_TAIL_CACHE_BYTES, 1));
  }
}
