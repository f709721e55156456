package dev.palisade.kv.server.backup;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import dev.palisade.kv.backup.restore.ScratchRestore;
import dev.palisade.kv.edge.admission.DiskBudget;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.server.disk.DiskRoom;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;

/** How much disk and heap a node can lend to a rehearsal, without its clients noticing. */
final class SpareRoom {

  private SpareRoom() {}

  /** For one rehearsal. */
  static ScratchRestore.Room of(Path data, Space space) {
    return new ScratchRestore.Room(
        () -> diskBytes(DiskRoom.of(data), space.measured().disk()), SpareRoom::heapBytes);
  }

  /** A rehearsal writes faster than the node measures its disk. */
  static long diskBytes(DiskRoom now, DiskBudget last) {
    return new DiskBudget(
            now.sizeBytes(),
            now.availableBytes(),
            last.segmentBytes(),
            last.stateBytes(),
            last.leaseBytes())
        .spareBytes();
  }

  /** Most of what was allocated since the last collection is garbage, and does not count. */
  private static long heapBytes() {
    Runtime jvm = Runtime.getRuntime();
    long used = jvm.totalMemory() - jvm.freeMemory();
    return jvm.maxMemory() - (used < jvm.maxMemory() / 2 ? used : Math.min(used, survivedBytes()));
  }

  private static long survivedBytes() {
    return ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class).stream()
        .filter(
            collector -> !collector.getName().contains("Concurrent")) // It leaves young garbage.
        .map(GarbageCollectorMXBean::getLastGcInfo)
        .filter(Objects::nonNull)
        .max(Comparator.comparingLong(GcInfo::getEndTime))
        .map(last -> heapOf(last.getMemoryUsageAfterGc()))
        .orElse(Long.MAX_VALUE);
  }

  private static long heapOf(Map<String, MemoryUsage> pools) {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .map(MemoryPoolMXBean::getName)
        .map(pools::get)
        .filter(Objects::nonNull)
        .mapToLong(MemoryUsage::getUsed)
        .sum();
  }
}
