package dev.palisade.cli.local;

import dev.palisade.kv.server.memory.Budget;
import dev.palisade.kv.server.memory.HeapUse;
import dev.palisade.kv.server.memory.MemoryPlan;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rows of the manual's tables of sizes, with one column for each plan. */
final class MemoryTables {
  private final List<MemoryPlan> plans;

  private MemoryTables(List<MemoryPlan> plans) {
    this.plans = plans;
  }

  static List<String> of(List<MemoryPlan> plans) {
    MemoryTables tables = new MemoryTables(plans);
    return List.of(tables.limits(), tables.process(), tables.heap());
  }

  private String limits() {
    return row("connections", plan -> plan.get(Budget.CONNECTIONS))
        + row("open calls and streams", plan -> plan.get(Budget.CALLS))
        + row("watches", plan -> plan.get(Budget.WATCHES))
        + row("their keys, KiB", plan -> plan.get(Budget.WATCH_KEY_BYTES) >> 10)
        + mib("`max-in-flight-bytes`, MiB", Budget.IN_FLIGHT_BYTES)
        + mib("`max-answer-bytes`, MiB", Budget.ANSWER_BYTES)
        + mib("open requests, MiB", Budget.OPEN_REQUEST_BYTES);
  }

  private String process() {
    return mib("heap", plan -> plan.process().heap())
        + mib("in it, each of two memtables", Budget.MEMTABLE_BYTES)
        + mib("in it, the newest versions of keys", Budget.VERSION_CACHE_BYTES)
        + mib("in it, short values that were read", Budget.VALUE_CACHE_BYTES)
        + mib("direct memory", plan -> plan.process().direct())
        + mib("in it, for the network", plan -> plan.process().network())
        + mib("cache of the database", Budget.BLOCK_CACHE_BYTES)
        + mib("the JVM and RocksDB themselves", MemoryPlan::overheadBytes);
  }

  private String heap() {
    return Stream.of(HeapUse.values())
            .map(use -> mib(label(use), use::bytes))
            .collect(Collectors.joining())
        + mib("**total**", MemoryPlan::heapBytes);
  }

  private static String label(HeapUse use) {
    return switch (use) {
      case STATE -> "fences, prefixes, roles, quotas, sessions, leases, locks";
      case CACHES -> "memtables and caches";
      case LOG -> "the log's index and newest records";
      case CONNECTIONS -> "connections, with TLS";
      case CALLS -> "open and waiting calls";
      case WATCHES -> "watches";
      case OTHER -> "libraries, the newest revisions, a debug bundle";
      case MESSAGES -> "requests and unread answers";
      case FORWARDED -> "forwarded calls, with three nodes";
      case APPLIER -> "one turn of the applier";
      case UNUSED -> "unused space behind large values";
    };
  }

  private String mib(String label, Budget budget) {
    return mib(label, plan -> plan.get(budget));
  }

  private String mib(String label, ToLongFunction<MemoryPlan> bytes) {
    return row(label, plan -> Math.round(bytes.applyAsLong(plan) / 1_048_576.0));
  }

  private String row(String label, ToLongFunction<MemoryPlan> value) {
    return plans.stream()
        .map(plan -> String.format(Locale.ROOT, "%,d", value.applyAsLong(plan)))
        .collect(Collectors.joining(" | ", "| " + label + " | ", " |\n"));
  }
}
