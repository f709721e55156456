package dev.palisade.kv.server.backup;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import dev.palisade.kv.backup.restore.ScratchRestore;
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
  /** Before health warns of the disk, and well before the leader refuses data. */
  private static final double MOST_SHARE = 0.8;

  private SpareRoom() {}

  /** For one rehearsal. */
  static ScratchRestore.Room of(Path data, long stateBytes) {
    DiskRoom before = DiskRoom.of(data);
    return new ScratchRestore.Room(
        () -> diskBytes(before, DiskRoom.of(data), stateBytes), SpareRoom::heapBytes);
  }

  /** The rehearsal must not be what cuts the history short, either. */
  static long diskBytes(DiskRoom before, DiskRoom now, long stateBytes) {
    boolean keptHistory = below(Space.SHORT_HISTORY_FROM, before, stateBytes) > 0;
    return below(keptHistory ? Space.SHORT_HISTORY_FROM : MOST_SHARE, now, stateBytes);
  }

  private static long below(double share, DiskRoom disk, long stateBytes) {
    return (long) (share * disk.sizeBytes())
        - Space.Usage.ofDisk(disk.usedBytes(), disk.sizeBytes(), stateBytes).usedBytes();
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
