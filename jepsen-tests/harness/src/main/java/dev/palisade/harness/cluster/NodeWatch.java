package dev.palisade.harness.cluster;

import dev.palisade.checker.internal.json.JsonText;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Polls every node four times a second and writes the results to {@code nodes.jsonl}. Each node is
 * polled by its own thread, so that a node that does not answer does not delay the others.
 * Thread-safe.
 */
public final class NodeWatch implements AutoCloseable {
  private static final long EVERY_MILLIS = 250;

  private final Cluster cluster;
  private final long startNanos;
  private final BufferedWriter out;
  private final Map<Integer, NodeObservation> latest = new TreeMap<>();
  private final Map<Integer, Thread> threads = new TreeMap<>();
  private final Map<Integer, Long> answers = new TreeMap<>();
  private boolean closed;

  /** The last observation of a node. */
  public record NodeObservation(Life life, NodeView view) {}

  private NodeWatch(Cluster cluster, long startNanos, BufferedWriter out) {
    this.cluster = cluster;
    this.startNanos = startNanos;
    this.out = out;
  }

  /**
   * Starts polling.
   *
   * @param startNanos when the run started, by {@link System#nanoTime}; times in the file are
   *     relative to it
   * @param file {@code nodes.jsonl} of the run
   */
  public static NodeWatch start(Cluster cluster, long startNanos, Path file) throws IOException {
    NodeWatch watch = new NodeWatch(cluster, startNanos, Files.newBufferedWriter(file));
    for (int node : cluster.slots()) {
      watch.threads.put(
          node, Thread.ofVirtual().name("watch-n" + node).start(() -> watch.watch(node)));
    }
    return watch;
  }

  private void watch(int node) {
    try {
      while (!isClosed()) {
        long time = System.nanoTime() - startNanos;
        NodeObservation look = new NodeObservation(cluster.life(node), cluster.observe(node));
        write(node, look, time);
        await();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      throw new UncheckedIOException("could not write nodes.jsonl", e);
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private synchronized void await() throws InterruptedException {
    long deadline = System.nanoTime() + EVERY_MILLIS * 1_000_000;
    long left = EVERY_MILLIS;
    while (!closed && left > 0) {
      wait(left);
      left = (deadline - System.nanoTime()) / 1_000_000;
    }
  }

  private synchronized void write(int node, NodeObservation look, long time)
      throws IOException, InterruptedException {
    latest.put(node, look);
    answers.merge(node, look.view().reachable() ? 1L : 0L, Long::sum);
    if (closed) {
      return;
    }
    NodeView view = look.view();
    Map<String, @Nullable Object> line = new LinkedHashMap<>();
    line.put("time", time);
    line.put("node", (long) node);
    line.put("life", look.life().word());
    line.put("role", view.reachable() ? view.role() : null);
    line.put("term", view.term());
    line.put("leader", (long) view.leader());
    line.put("commit", view.commit());
    line.put("applied", view.applied());
    OptionalLong resident = Resource.RESIDENT_KIB.measure(cluster, node);
    line.put("rssKib", resident.isPresent() ? resident.getAsLong() : null);
    view.lastIndex().ifPresent(index -> line.put("last", index));
    view.overwritten().ifPresent(entries -> line.put("overwritten", entries));
    if (view.chosenId() > 0) {
      line.put("id", (long) view.chosenId());
    }
    if (!view.failures().isEmpty()) {
      line.put(
          "failures",
          view.failures().stream().map(each -> List.of((long) each.node(), each.what())).toList());
    }
    out.write(JsonText.of(line));
    out.newLine();
  }

  /** The last observation of each node that has been observed. */
  public synchronized Map<Integer, NodeObservation> latest() {
    return new TreeMap<>(latest);
  }

  /** How many polls a node has answered so far. */
  public synchronized long answers(int node) {
    return answers.getOrDefault(node, 0L);
  }

  /** Stops polling and completes the file. */
  @Override
  public void close() throws IOException {
    synchronized (this) {
      closed = true;
      notifyAll();
      out.close();
    }
    for (Thread thread : threads.values()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
