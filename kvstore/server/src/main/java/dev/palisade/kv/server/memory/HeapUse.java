package dev.palisade.kv.server.memory;

/**
 * What the heap holds when a node is at all of its limits. {@code AllLimitsAtOnceIT} measures a
 * real node against these figures.
 */
public enum HeapUse {
  /**
   * Leases 24 MiB, sessions and their answers 15, locks 8, prefixes and quotas 5 each, fences and
   * roles 3 each.
   */
  STATE,
  /** Two memtables, the newest versions and short values, with their indexes. */
  CACHES,
  /**
   * Its index, 32 bytes for each entry since the last snapshot and for 220,000 before it, and 4 MiB
   * of its newest records. Those that wait for the disk count as {@link #MESSAGES} at a leader, and
   * as {@link #FORWARDED} at a follower.
   */
  LOG,
  /** With TLS; without it, one takes two thirds. */
  CONNECTIONS,
  /** Open calls, and those that wait for locks. */
  CALLS,
  WATCHES,
  /** Libraries and buffers 12 MiB, a debug bundle 8, the newest revisions 4. */
  OTHER,
  /** Requests in flight or waiting for room, and unread answers. */
  MESSAGES,
  /** Frames of other nodes, and answers for two followers or entries that wait for the disk. */
  FORWARDED,
  /** One turn: five copies of the largest request, or a wide deletion and its scratch store. */
  APPLIER,
  /**
   * The rest of the collector's regions behind large values. It is as much again at worst, but an
   * unread answer leaves the heap once its connection has taken it.
   */
  UNUSED;

  public long bytes(MemoryPlan plan) {
    return switch (this) {
      case STATE -> 63 << 20;
      case CACHES ->
          (2 * plan.get(Budget.MEMTABLE_BYTES)
                  + plan.get(Budget.VERSION_CACHE_BYTES)
                  + plan.get(Budget.VALUE_CACHE_BYTES))
              * 9
              / 8;
      case LOG -> 32 * (plan.get(Budget.LOG_ENTRIES) + 220_000) + (4 << 20);
      case CONNECTIONS -> 17_500 * plan.get(Budget.CONNECTIONS);
      case CALLS ->
          3_500 * plan.get(Budget.CALLS)
              + 450 * plan.get(Budget.WAITING_CALLS)
              + plan.get(Budget.WAITING_BYTES);
      case WATCHES -> 640 * plan.get(Budget.WATCHES) + plan.get(Budget.WATCH_KEY_BYTES);
      case OTHER -> 24 << 20;
      case MESSAGES ->
          requestBytes(plan)
              + 250 * plan.get(Budget.IN_FLIGHT_OPERATIONS)
              + plan.get(Budget.ANSWER_BYTES);
      case FORWARDED -> plan.get(Budget.FORWARDED_BYTES) + (8 << 20);
      case APPLIER -> Math.max(24 << 20, 5 * plan.get(Budget.REQUEST_BYTES));
      case UNUSED -> requestBytes(plan) + plan.get(Budget.ANSWER_BYTES) / 3;
    };
  }

  /** Beyond this, open requests borrow the room of connections and calls that nobody uses. */
  private static long requestBytes(MemoryPlan plan) {
    return plan.get(Budget.IN_FLIGHT_BYTES) + plan.clientLimits().requests().openBytesAt(1);
  }
}
