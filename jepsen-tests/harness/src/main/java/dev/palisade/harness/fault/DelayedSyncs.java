package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.internal.programs.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Delays the syncs of a running process with strace. A program in Go calls the kernel without the C
 * library, so the preloaded library that slows down other nodes does not reach it. While strace is
 * attached, all other system calls take somewhat longer too.
 */
public final class DelayedSyncs implements AutoCloseable {
  private static final long ATTACH_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long POLL_MILLIS = 10;

  private final Process strace;
  private final Path trace;

  private DelayedSyncs(Process strace, Path trace) {
    this.strace = strace;
    this.trace = trace;
  }

  static Optional<String> unavailableReason() {
    return Programs.find("strace").isPresent()
        ? Optional.empty()
        : Optional.of("strace is not installed: run scripts/chaos-tools");
  }

  /**
   * Returns once each sync of the node begins this much later.
   *
   * @throws ClusterException if the node is down, or strace is missing or may not attach
   */
  public static DelayedSyncs of(Cluster cluster, int node, Duration delay) {
    long pid = cluster.pid(node).orElseThrow(() -> new ClusterException("n" + node + " is down"));
    Path trace = cluster.plan(node).directory().resolve("syncs.log");
    String syncs = "fsync,fdatasync";
    String inject =
        "inject=" + syncs + ":delay_enter=" + TimeUnit.NANOSECONDS.toMicros(delay.toNanos());
    Process strace = null;
    try {
      strace =
          new ProcessBuilder(
                  "strace", "-f", "-e", "trace=" + syncs, "-e", inject, "-p", String.valueOf(pid))
              .redirectErrorStream(true)
              .redirectOutput(trace.toFile())
              .start();
      awaitAttached(strace, pid);
      return new DelayedSyncs(strace, trace);
    } catch (IOException e) {
      if (strace != null) {
        strace.destroyForcibly();
      }
      throw new ClusterException(
          "cannot slow down the disk of %s with strace: %s; run scripts/chaos-tools, and this command as root"
              .formatted(cluster.system().name(), e.getMessage()),
          e);
    }
  }

  /** How many syncs have met the delay so far; 0 if strace has ended early. */
  long count() {
    try (Stream<String> lines = Files.lines(trace)) {
      return strace.isAlive() ? lines.filter(line -> line.contains("sync(")).count() : 0;
    } catch (IOException e) {
      throw new ClusterException("could not read " + trace, e);
    }
  }

  /** Ends the delays, including that of a sync that waits. */
  @Override
  public void close() {
    strace.destroy();
    strace.onExit().join();
  }

  private static void awaitAttached(Process strace, long pid) throws IOException {
    long began = System.nanoTime();
    Path status = Path.of("/proc/" + pid + "/status");
    while (!Files.readAllLines(status).contains("TracerPid:\t" + strace.pid())) {
      if (!strace.isAlive() || System.nanoTime() - began > ATTACH_NANOS) {
        throw new IOException("it did not attach to process " + pid);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
    }
  }
}
