package dev.palisade.kv.server.memory;

import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.rocks.StoreSizes;
import dev.palisade.kv.state.store.StateSizes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * All budgets of a node. Those that the operator has chosen stay as they are. The others grow with
 * the size of the node as far as their sum fits, but never fall below those of 640 MiB, or on a
 * smaller node below those of 384. If even these do not fit, the plan has {@link #warnings}: most
 * nodes never reach all limits at once.
 */
public record MemoryPlan(ProcessMemory process, Map<Budget, Long> budgets) {

  /** No budget grows beyond a node of this size, so that counts fit an int. */
  private static final long MOST_MIB = 1 << 20;

  /** Code, classes and stacks. The collector's tables come on top. */
  private static final long JVM_BYTES = 84 << 20;

  /** What RocksDB needs to merge files. To write one, it also copies a memtable. */
  private static final long MERGE_BYTES = 20 << 20;

  /** Both ends of a watch's range, on average. */
  private static final long KEY_BYTES_OF_WATCH = 200;

  /**
   * Shares out the memory of a process.
   *
   * @param settings the budgets that the operator has chosen in settings
   */
  public static MemoryPlan of(ProcessMemory process, Map<Budget, Long> settings) {
    Map<Budget, Long> chosen = new EnumMap<>(Budget.class);
    chosen.putAll(process.chosen());
    chosen.putAll(settings);
    if (chosen.get(Budget.WATCHES) instanceof Long watches) {
      chosen.put(
          Budget.WATCH_KEY_BYTES,
          Budget.WATCH_KEY_BYTES.at(0)
              + Math.max(0, watches - Budget.WATCHES.at(0)) * KEY_BYTES_OF_WATCH);
    }
    long mib = process.size().orElse(Budget.STANDARD_MIB << 20) >> 20;
    long moreMib = Math.clamp(mib, Budget.LEAST_MIB, MOST_MIB) - Budget.STANDARD_MIB;

    MemoryPlan plan = grown(process, moreMib, chosen);
    long least = moreMib < 0 ? Budget.LEAST_MIB - Budget.STANDARD_MIB : 0;
    while (moreMib > least && plan.heapBytes() > process.heap()) {
      moreMib -= 1 + moreMib / 256;
      plan = grown(process, moreMib, chosen);
    }
    long left = Math.max(0, process.size().orElse(0) - plan.totalBytes());
    // The kernel needs some too, above all for sockets.
    chosen.putIfAbsent(
        Budget.BLOCK_CACHE_BYTES,
        plan.get(Budget.BLOCK_CACHE_BYTES) + ((left * 7 / 8) >> 20 << 20));
    return grown(process, moreMib, chosen);
  }

  private static MemoryPlan grown(ProcessMemory process, long moreMib, Map<Budget, Long> chosen) {
    Map<Budget, Long> budgets = new EnumMap<>(Budget.class);
    for (Budget each : Budget.values()) {
      budgets.put(each, chosen.getOrDefault(each, each.at(moreMib)));
    }
    return new MemoryPlan(process, Collections.unmodifiableMap(budgets));
  }

  public long get(Budget budget) {
    return Objects.requireNonNull(budgets.get(budget));
  }

  public StoreSizes storeSizes() {
    return new StoreSizes(asInt(Budget.MEMTABLE_BYTES), get(Budget.BLOCK_CACHE_BYTES));
  }

  public StateSizes stateSizes() {
    return new StateSizes(
        asInt(Budget.VERSION_CACHE_BYTES),
        asInt(Budget.VALUE_CACHE_BYTES),
        StateSizes.STANDARD.pieceKeys());
  }

  public ClientLimits clientLimits() {

    return new ClientLimits(
        asInt(Budget.CONNECTIONS),
        asInt(Budget.CALLS),
        new ClientLimits.Watches(asInt(Budget.WATCHES), get(Budget.WATCH_KEY_BYTES)),
        ClientLimits.STANDARD.longAnswers(),
        new ClientLimits.Requests(
            asInt(Budget.REQUEST_BYTES), asInt(Budget.TXN_OPS), get(Budget.OPEN_REQUEST_BYTES)));
  }

  /** What the heap holds at all limits at once. */
  public long heapBytes() {
    return Arrays.stream(HeapUse.values()).mapToLong(use -> use.bytes(this)).sum();
  }

  /** What the JVM and RocksDB need for themselves. */
  public long overheadBytes() {
    return JVM_BYTES + process.heap() / 32 + MERGE_BYTES + get(Budget.MEMTABLE_BYTES);
  }

  /** The most that the process takes. */
  public long totalBytes() {
    return process.heap()
        + Math.max(process.direct(), process.network())
        + get(Budget.BLOCK_CACHE_BYTES)
        + overheadBytes();
  }

  /** Each sum that exceeds its memory, and what to do. */
  public List<String> warnings() {
    List<String> all = new ArrayList<>();
    if (heapBytes() > process.heap()) {
      all.add(
          "all limits at once need %d MiB of heap, but it has %d MiB; raise %s, or lower the limits that you have set"
              .formatted(
                  mib(heapBytes()),
                  mib(process.heap()),
                  process.size().isPresent()
                      ? "PALISADE_MEMORY and any -Xmx in PALISADE_JVM"
                      : "-Xmx"));
    }
    if (totalBytes() > process.size().orElse(Long.MAX_VALUE)) {
      all.add(
          "the node may take %d MiB, but its size is %d MiB; raise PALISADE_MEMORY, or lower the sizes in PALISADE_JVM"
              .formatted(mib(totalBytes()), mib(process.size().orElseThrow())));
    }
    if (totalBytes() > process.groupLimit().orElse(Long.MAX_VALUE)) {
      all.add(
          "the node may take %d MiB, but its container or service allows %d MiB; raise that limit"
              .formatted(mib(totalBytes()), mib(process.groupLimit().orElseThrow())));
    }
    return all;
  }

  /** One line for the log. */
  public String summary() {
    return "%d MiB in all; heap %d MiB, of which all limits need %d; network %d MiB; %s"
        .formatted(
            mib(totalBytes()),
            mib(process.heap()),
            mib(heapBytes()),
            mib(process.network()),
            Arrays.stream(Budget.values())
                .map(
                    each ->
                        each.name().toLowerCase(Locale.ROOT).replace('_', '-') + "=" + get(each))
                .collect(Collectors.joining(" ")));
  }

  private int asInt(Budget budget) {
    return Math.clamp(get(budget), 0, 2_047 << 20);
  }

  private static long mib(long bytes) {
    return Math.ceilDiv(bytes, 1 << 20);
  }
}
