package dev.palisade.harness.cluster;

import dev.palisade.checker.internal.json.JsonText;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Measures every {@link Resource} of the nodes that answer, about every 20 seconds, and writes
 * {@code usage.jsonl}. It takes one node at a time, so that no two stop for a collection at once.
 *
 * <p>On a busy machine a full collection takes seconds, and the other nodes replace a leader that
 * stops for so long. So a measured run can change its leader without any fault.
 */
public final class UsageWatch implements AutoCloseable {
  private static final long PAUSE_SECONDS = 20;

  private final Cluster cluster;
  private final long startNanos;
  private final BufferedWriter out;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread thread = Thread.ofVirtual().name("watch-usage").unstarted(this::watch);
  private volatile @Nullable IOException failure;

  private UsageWatch(Cluster cluster, long startNanos, BufferedWriter out) {
    this.cluster = cluster;
    this.startNanos = startNanos;
    this.out = out;
  }

  /** Starts measuring; times in the file are relative to {@code startNanos}. */
  public static UsageWatch start(Cluster cluster, long startNanos, Path file) throws IOException {
    UsageWatch watch = new UsageWatch(cluster, startNanos, Files.newBufferedWriter(file));
    watch.thread.start();
    return watch;
  }

  private void watch() {
    try (out) {
      do {
        for (int node : cluster.nodes()) {
          sample(node);
        }
      } while (!closing.await(PAUSE_SECONDS, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      failure = e;
    }
  }

  private void sample(int node) throws IOException, InterruptedException {
    OptionalLong pid = cluster.pid(node);
    if (pid.isEmpty() || !cluster.observe(node).reachable()) {
      return;
    }
    Map<String, Long> line = new LinkedHashMap<>();
    line.put("time", System.nanoTime() - startNanos);
    line.put("node", (long) node);
    line.put("pid", pid.getAsLong());
    for (Resource resource : Resource.values()) {
      resource.measure(cluster, node).ifPresent(value -> line.put(resource.field(), value));
    }
    // A process that is exiting has released its resources, which would hide a leak.
    if (cluster.observe(node).reachable() && cluster.pid(node).equals(pid)) {
      out.write(JsonText.of(line) + "\n");
      out.flush();
    }
  }

  /** Stops measuring and completes the file. */
  @Override
  public void close() throws IOException {
    closing.countDown();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (failure != null) {
      throw new IOException("could not write usage.jsonl", failure);
    }
  }
}
