package dev.palisade.cli.rig;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Delays the syncs of a running process with strace. A program in Go calls the kernel without the C
 * library, so the preloaded library that slows down other nodes does not reach it. While strace is
 * attached, all other system calls take somewhat longer too.
 */
final class DelayedSyncs {
  private static final long ATTACH_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long POLL_MILLIS = 10;

  private DelayedSyncs() {}

  /**
   * Returns once each sync of the process begins this much later.
   *
   * @return ends the delays, including that of a sync that waits
   * @throws CommandFailed if strace is missing or may not attach
   */
  static Runnable of(long pid, Duration delay) throws InterruptedException {
    String syncs = "fsync,fdatasync";
    String inject =
        "inject=" + syncs + ":delay_enter=" + TimeUnit.NANOSECONDS.toMicros(delay.toNanos());
    Process strace = null;
    try {
      strace =
          new ProcessBuilder(
                  "strace", "-f", "-e", "trace=" + syncs, "-e", inject, "-p", String.valueOf(pid))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      awaitAttached(strace, pid);
    } catch (IOException e) {
      if (strace != null) {
        strace.destroyForcibly();
      }
      throw new CommandFailed(
          ExitCode.ERROR,
          "cannot slow down the disk of etcd with strace: %s; run scripts/chaos-tools, and this command as root"
              .formatted(e.getMessage()));
    }
    Process attached = strace;
    return () -> {
      attached.destroy();
      attached.onExit().join();
    };
  }

  private static void awaitAttached(Process strace, long pid)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    Path status = Path.of("/proc/" + pid + "/status");
    while (!Files.readAllLines(status).contains("TracerPid:\t" + strace.pid())) {
      if (!strace.isAlive() || System.nanoTime() - began > ATTACH_NANOS) {
        throw new IOException("it did not attach to process " + pid);
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }
}
