package dev.palisade.cli.rig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * What a process has used since it began, according to Linux.
 *
 * @param cpuNanos of all its threads, in the kernel too
 * @param peakResidentBytes the most memory that it had at any moment
 */
public record ProcessUse(long cpuNanos, long peakResidentBytes) {
  /**
   * Reads it.
   *
   * @throws IOException if the process has ended, or the system is not Linux
   */
  public static ProcessUse of(long pid) throws IOException {
    Duration cpu =
        ProcessHandle.of(pid)
            .flatMap(process -> process.info().totalCpuDuration())
            .orElseThrow(() -> new IOException("the node with process id " + pid + " has ended"));
    Path folder = Path.of("/proc", Long.toString(pid));
    return new ProcessUse(cpu.toNanos(), number(folder.resolve("status"), "VmHWM:") << 10);
  }

  /**
   * What all processes of this machine have written to disks. Linux' figure for one process is far
   * too high for a log: it counts a whole folio of the page cache for each small write.
   */
  public static long writtenBytesOfAll() throws IOException {
    return number(Path.of("/proc/vmstat"), "pgpgout ") << 10;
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
