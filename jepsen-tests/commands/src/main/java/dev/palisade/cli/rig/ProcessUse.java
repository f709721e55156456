package dev.palisade.cli.rig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What a process uses, according to Linux. */
public final class ProcessUse {
  private ProcessUse() {}

  /** What all its threads have computed since it began, in the kernel too. */
  public static long cpuNanos(long pid) throws IOException {
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().totalCpuDuration())
        .orElseThrow(() -> new IOException("the node with process id " + pid + " has ended"))
        .toNanos();
  }

  /** The most memory that a process had at any moment. */
  public static long peakResidentBytes(long pid) throws IOException {
    return number(Path.of("/proc", Long.toString(pid), "status"), "VmHWM:") << 10;
  }

  /** The memory that a process has now, without mapped files, which Linux can take back. */
  public static long ownResidentBytes(long pid) throws IOException {
    return number(Path.of("/proc", Long.toString(pid), "status"), "RssAnon:") << 10;
  }

  private static long number(Path file, String name) throws IOException {
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith(name)) {
        return Long.parseLong(line.replaceAll("[^0-9]", ""));
      }
    }
    throw new IOException(file + " has no line '" + name + "'");
  }
}
