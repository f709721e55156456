package dev.palisade.kv.server.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Properties;

/**
 * The memory that the launcher and the operator have given to a process, in bytes.
 *
 * @param size of the whole node; empty if the operator has sized only the heap
 * @param groupLimit the lowest limit of its control groups
 * @param network the part of the direct memory that Netty may use
 * @param chosen the budgets that system properties set
 */
public record ProcessMemory(
    OptionalLong size,
    OptionalLong groupLimit,
    long heap,
    long direct,
    long network,
    Map<Budget, Long> chosen) {
  private static final String NETWORK = "io.netty.maxDirectMemory";

  /** Of the direct memory, so that no client can take what the log needs. */
  private static final long FILE_BUFFER_BYTES = 8 << 20;

  private static final Map<Budget, String> PROPERTIES =
      Map.of(
          Budget.MEMTABLE_BYTES, "palisade.memtable.mib",
          Budget.VERSION_CACHE_BYTES, "palisade.version.cache.mib",
          Budget.VALUE_CACHE_BYTES, "palisade.value.cache.mib",
          Budget.BLOCK_CACHE_BYTES, "palisade.block.cache.mib");

  /** The heap and the direct memory of a node of 640 MiB. */
  public static final ProcessMemory STANDARD = of(384L << 20, 104L << 20, new Properties());

  public static ProcessMemory ofThisJvm() {
    long heap = Runtime.getRuntime().maxMemory();
    long direct =
        Long.parseLong(
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxDirectMemorySize")
                .getValue());
    return of(heap, direct == 0 ? heap : direct, System.getProperties());
  }

  /** That of a JVM with these limits and system properties. */
  public static ProcessMemory of(long heap, long direct, Properties properties) {
    Map<Budget, Long> chosen = new EnumMap<>(Budget.class);
    PROPERTIES.forEach(
        (budget, name) ->
            bytes(properties, name, 1 << 20).ifPresent(bytes -> chosen.put(budget, bytes)));
    long network = bytes(properties, NETWORK, 1).orElse(0);
    return new ProcessMemory(
        bytes(properties, "palisade.memory.mib", 1 << 20),
        bytes(properties, "palisade.memory.limit.mib", 1 << 20),
        heap,
        direct,
        network > 0 ? network : Math.max(direct - FILE_BUFFER_BYTES, direct / 2),
        chosen);
  }

  /** Netty takes its limit only from a system property, so call this before its first use. */
  public void limitNetwork() {
    System.getProperties().putIfAbsent(NETWORK, Long.toString(network));
  }

  /** Like {@link Long#getLong}, this ignores a value that is not a number. */
  private static OptionalLong bytes(Properties properties, String name, long unit) {
    try {
      return OptionalLong.of(Long.decode(properties.getProperty(name, "")) * unit);
    } catch (NumberFormatException absent) {
      return OptionalLong.empty();
    }
  }
}
