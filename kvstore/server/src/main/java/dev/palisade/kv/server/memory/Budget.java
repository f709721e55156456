package dev.palisade.kv.server.memory;

import java.util.function.LongUnaryOperator;

/** A limit of the {@link MemoryPlan}, and how it grows with the MiB that a node has beyond 640. */
public enum Budget {
  /** A restart replays what the memtables held, so they do not grow without end. */
  MEMTABLE_BYTES(more -> Math.min(12 + more / 32, 64) << 20),
  VERSION_CACHE_BYTES(more -> Math.min(12 + more / 16, 1_012) << 20),
  VALUE_CACHE_BYTES(more -> Math.min(more / 32, 500) << 20),
  /** It also gets what all others leave of the size. */
  BLOCK_CACHE_BYTES(_ -> 24 << 20),
  IN_FLIGHT_OPERATIONS(_ -> 20_000),
  IN_FLIGHT_BYTES(more -> Math.min(16 + more / 20, 4_096) << 20),
  WAITING_CALLS(_ -> 10_000),
  WAITING_BYTES(_ -> 2 << 20),
  ANSWER_BYTES(more -> Math.min(32 + more / 15, 4_096) << 20),

  REQUEST_BYTES(_ -> 3 << 19),
  OPEN_REQUEST_BYTES(more -> Math.min(32 + more / 32, 1_024) << 20),
  TXN_OPS(_ -> 128),
  CONNECTIONS(more -> 2_000 + more * 10_000 / 1_408),
  CALLS(more -> 12_288 + more * 17),
  WATCHES(more -> 10_000 + more * 171),
  WATCH_KEY_BYTES(more -> (1 + more / 29) << 20);

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final LongUnaryOperator growth;

  Budget(LongUnaryOperator growth) {
    this.growth = growth;
  }

  public long at(long moreMib) {
    return growth.applyAsLong(moreMib);
  }
}
