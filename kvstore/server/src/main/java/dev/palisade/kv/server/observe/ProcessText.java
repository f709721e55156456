package dev.palisade.kv.server.observe;

import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.management.MonitorInfo;
import java.lang.management.OperatingSystemMXBean;
import java.lang.management.RuntimeMXBean;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;

/** This process and its threads, as text. */
final class ProcessText {
  private ProcessText() {}

  /** The JVM, its memory and its machine. Properties are left out, since they may be secret. */
  static String process() {
    RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
    OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    return """
    process %d, up for %,d s
    %s %s
    %s %s, %s, %d processors, load %.2f
    heap: %,d of %,d bytes
    options: %s
    """
        .formatted(
            runtime.getPid(),
            runtime.getUptime() / 1_000,
            runtime.getVmName(),
            runtime.getVmVersion(),
            system.getName(),
            system.getVersion(),
            system.getArch(),
            system.getAvailableProcessors(),
            system.getSystemLoadAverage(),
            heap.getUsed(),
            heap.getMax(),
            String.join(
                " ",
                runtime.getInputArguments().stream()
                    .filter(each -> each.startsWith("-X"))
                    .toList()));
  }

  /**
   * The stack of each platform thread. Without the owners of locks of {@code java.util.concurrent}:
   * to find them, the JVM would stop everything and walk the heap.
   */
  static String threads() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    StringBuilder text = new StringBuilder();
    for (ThreadInfo thread : threads.dumpAllThreads(true, false)) {
      text.append('"').append(thread.getThreadName()).append("\" ").append(thread.getThreadState());
      long cpuNanos = threads.getThreadCpuTime(thread.getThreadId());
      text.append(", %.1f s of processor time".formatted(cpuNanos / 1e9));
      LockInfo waitsFor = thread.getLockInfo();
      text.append(waitsFor == null ? "" : ", waits for " + waitsFor);
      text.append(
          thread.getLockOwnerName() == null ? "" : " held by \"" + thread.getLockOwnerName() + '"');
      text.append('\n');
      StackTraceElement[] stack = thread.getStackTrace();
      for (int depth = 0; depth < stack.length; depth++) {
        text.append("    at ").append(stack[depth]).append('\n');
        for (MonitorInfo monitor : thread.getLockedMonitors()) {
          if (monitor.getLockedStackDepth() == depth) {
            text.append("    holds ").append(monitor).append('\n');
          }
        }
      }
      text.append('\n');
    }
    return text.toString();
  }
}
