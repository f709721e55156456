package dev.palisade.kv.server.memory;

/** What the heap holds when a node is at all of its limits. */
public enum HeapUse {
  REQUESTS,
  ANSWERS,
  WATCHES,
  STATE,
  CACHES,
  APPLIER,
  LOG,
  OTHER;

  public long bytes(MemoryPlan plan) {
    return switch (this) {
      case REQUESTS ->
          2 * plan.get(Budget.IN_FLIGHT_BYTES)
              + 250 * plan.get(Budget.IN_FLIGHT_OPERATIONS)
              + plan.get(Budget.WAITING_BYTES)
              + 450 * plan.get(Budget.WAITING_CALLS);
      case ANSWERS -> 2 * plan.get(Budget.ANSWER_BYTES);
      case WATCHES -> 640 * plan.get(Budget.WATCHES) + plan.get(Budget.WATCH_KEY_BYTES);
      case STATE -> 63 << 20;
      case CACHES ->
          (2 * plan.get(Budget.MEMTABLE_BYTES)
                  + plan.get(Budget.VERSION_CACHE_BYTES)
                  + plan.get(Budget.VALUE_CACHE_BYTES))
              * 9
              / 8;
      case APPLIER -> Math.max(24 << 20, 5 * plan.get(Budget.REQUEST_BYTES));
      case LOG -> 22 << 20;
      case OTHER -> 40 << 20;
    };
  }
}
