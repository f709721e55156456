package dev.palisade.kv.admin;

import dev.palisade.kv.rocks.RocksFigures;
import dev.palisade.raft.DurationCounts;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The figures of a node's state and its disk.
 *
 * @param counts null if the state was too busy to be asked
 * @param rocks null once the store is closed
 * @param snapshots how long it took to take snapshots
 * @param disk the file system of the data folder
 */
public record StateReadings(
    @Nullable Counts counts, @Nullable RocksFigures rocks, DurationCounts snapshots, Disk disk) {
  /**
   * What the state contains.
   *
   * @param lockHolders clients that hold a lock, counted once for each lock
   * @param lockWaiters clients that wait for one
   * @param keys empty while they are being counted
   */
  public record Counts(
      long revision,
      long compactedRevision,
      long sessions,
      long fences,
      long leases,
      long lockHolders,
      long lockWaiters,
      long puts,
      long deletions,
      OptionalLong keys) {}

  /**
   * The size of a file system, and how much of it this process can still use.
   *
   * @param stateBytes the size of the state, as its limit counts it
   * @param quotaBytes the size at which puts stop
   */
  public record Disk(long bytes, long freeBytes, long stateBytes, long quotaBytes) {}
}
