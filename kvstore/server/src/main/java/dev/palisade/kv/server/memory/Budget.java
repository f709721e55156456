package dev.palisade.kv.server.memory;

import dev.palisade.raft.replica.snapshot.SnapshotOptions;
import java.util.function.LongUnaryOperator;

/**
 * A limit of the {@link MemoryPlan}: its value on the smallest node, and how it grows with the MiB
 * that a node has beyond the standard size. Between these two sizes it grows evenly.
 */
public enum Budget {
  /** A restart replays what the memtables held, so they do not grow without end. */
  MEMTABLE_BYTES(4 << 20, more -> Math.min(12 + more / 32, 64) << 20),
  VERSION_CACHE_BYTES(2 << 20, more -> Math.min(12 + more / 16, 1_012) << 20),
  VALUE_CACHE_BYTES(0, more -> Math.min(more / 32, 500) << 20),
  /** It also gets what all others leave of the size. */
  BLOCK_CACHE_BYTES(4 << 20, _ -> 24 << 20),
  IN_FLIGHT_OPERATIONS(4_000, _ -> 20_000),
  IN_FLIGHT_BYTES(8 << 20, more -> Math.min(16 + more / 20, 4_096) << 20),
  WAITING_CALLS(1_000, _ -> 10_000),
  WAITING_BYTES(256 << 10, _ -> 2 << 20),
  /** A connection gets a quarter, which must hold the largest answer. */
  ANSWER_BYTES(18 << 20, more -> Math.min(32 + more / 15, 4_096) << 20),

  REQUEST_BYTES(3 << 19, _ -> 3 << 19),
  OPEN_REQUEST_BYTES(7 << 20, more -> Math.min(32 + more / 32, 1_024) << 20),
  /** Calls of other nodes that wait for the thread that serves clients. */
  FORWARDED_BYTES(6 << 20, _ -> 18 << 20),
  /** Between two snapshots. */
  LOG_ENTRIES(100_000, _ -> SnapshotOptions.DEFAULT.logEntries()),
  TXN_OPS(128, _ -> 128),
  CONNECTIONS(500, more -> 2_000 + more * 10_000 / 1_408),
  CALLS(2_048, more -> 12_288 + more * 17),
  WATCHES(1_600, more -> 10_000 + more * 171),
  WATCH_KEY_BYTES(256 << 10, more -> (1 + more / 29) << 20);

  static final long LEAST_MIB = 384;
  static final long STANDARD_MIB = 640;

  private final long least;

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final LongUnaryOperator growth;

  Budget(long least, LongUnaryOperator growth) {
    this.least = least;
    this.growth = growth;
  }

  /**
   * @param moreMib negative below the standard size
   */
  public long at(long moreMib) {
    long grown = growth.applyAsLong(Math.max(0, moreMib));
    return grown + Math.floorDiv((grown - least) * Math.min(0, moreMib), STANDARD_MIB - LEAST_MIB);
  }
}
