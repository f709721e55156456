package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.MixedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.Changes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WatchIterator;
import dev.palisade.client.WatchOptions;
import dev.palisade.client.WriteOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * Clients that write with a token, without a pause, and one that watches them. No write may fail.
 * So the store must show exactly the acknowledged writes: none lost, none twice.
 */
final class Load implements AutoCloseable {
  static final String PREFIX = "load/";

  private static final int WRITERS = 2;
  private static final int KEYS_OF_A_WRITER = 50;
  private static final int WRITES_OF_A_STEP = 100;

  private record Write(long revision, String key, String value) {}

  private final PalisadeClient client;
  private final ExecutorService threads = Executors.newFixedThreadPool(WRITERS + 1);
  private final List<Future<?>> writers = new ArrayList<>();
  private final Future<?> watcher;
  private final Queue<Write> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<Write> watched = new ConcurrentLinkedQueue<>();
  private volatile boolean writing = true;
  private volatile boolean watching = true;

  Load(PalisadeClient client, FenceToken token) {
    this.client = client;
    watcher = threads.submit(this::watch);
    for (int writer = 0; writer < WRITERS; writer++) {
      String prefix = PREFIX + writer + "/";
      writers.add(threads.submit(() -> write(prefix, token)));
    }
  }

  /** Waits until more writes are acknowledged and watched. */
  void awaitProgress() {
    int enough = acknowledged.size() + WRITES_OF_A_STEP;
    await("the load goes on").atMost(PATIENCE).until(this::watchedSoFar, count -> count >= enough);
  }

  /** Ends the writes, and compares them with what the watch saw and what the store has. */
  void stopAndCheck() throws ExecutionException, InterruptedException {
    writing = false;
    for (Future<?> writer : writers) {
      writer.get();
    }
    List<Write> writes =
        acknowledged.stream().sorted(Comparator.comparingLong(Write::revision)).toList();
    await("the watch catches up")
        .atMost(PATIENCE)
        .until(this::watchedSoFar, count -> count >= writes.size());
    watching = false;
    watcher.get();
    assertThat(List.copyOf(watched)).as("what the watch saw").isEqualTo(writes);

    Map<String, List<Write>> byKey = writes.stream().collect(Collectors.groupingBy(Write::key));
    byKey.forEach(
        (key, ofKey) -> {
          KeyValue stored = client.get(key).kv().orElseThrow();
          assertThat(writeOf(stored)).isEqualTo(ofKey.getLast());
          assertThat(stored.version()).as("writes of %s", key).isEqualTo(ofKey.size());
        });
  }

  /** Throws if a client has failed. */
  private int watchedSoFar() throws ExecutionException, InterruptedException {
    for (Future<?> writer : writers) {
      if (writer.isDone()) {
        writer.get();
      }
    }
    if (watcher.isDone()) {
      watcher.get();
    }
    return watched.size();
  }

  private void write(String prefix, FenceToken token) {
    for (long count = 0; writing; count++) {
      String key = prefix + count % KEYS_OF_A_WRITER;
      String value = "value " + count;
      long revision = client.put(key, value, WriteOptions.fencedBy(token)).revision();
      acknowledged.add(new Write(revision, key, value));
    }
  }

  private void watch() {
    try (WatchIterator changes =
        client.watch(KeyRange.prefix(PREFIX), WatchOptions.fromRevision(1)).iterator()) {
      while (watching) {
        changes.poll(Duration.ofMillis(100)).ifPresent(this::saw);
      }
    }
  }

  private void saw(Changes changes) {
    changes.changes().forEach(change -> watched.add(writeOf(change.now().orElseThrow())));
  }

  private static Write writeOf(KeyValue version) {
    return new Write(version.modRevision(), version.key().asText(), version.value().asText());
  }

  @Override
  public void close() {
    writing = false;
    watching = false;
    threads.shutdownNow();
  }
}
