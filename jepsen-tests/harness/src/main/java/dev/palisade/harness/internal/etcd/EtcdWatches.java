package dev.palisade.harness.internal.etcd;

import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.internal.etcd.EtcdGateway.EtcdException;
import dev.palisade.harness.json.JsonFields;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes pairs of keys, and keeps one watch of all of them, as {@code WatchesWorkload} expects.
 * When its stream ends, it continues after the last revision that it has seen, as etcd's clients
 * do.
 */
final class EtcdWatches implements Client {
  private static final String PREFIX = "watched/";
  private static final String PREFIX_END = "watched0";

  /** A put to this key ends a catch-up. Its event counts as a progress mark. */
  private static final String MARK = "mark";

  private static final String END_OF_STREAM = "{}";
  private static final Duration PAUSE = Duration.ofMillis(5);

  /** A watch begins in the past, so that it also reads from the history. */
  private static final int PAST_REVISIONS = 200;

  private final EtcdGateway etcd;

  /** How far another workload may have compacted. */
  private final LongSupplier compactedRevision;

  /** What the watch has delivered, and no successful poll has returned yet. */
  private final List<List<Object>> items = new ArrayList<>();

  private @Nullable BlockingQueue<String> messages;
  private long revision;

  EtcdWatches(EtcdGateway etcd, LongSupplier compactedRevision) {
    this.etcd = etcd;
    this.compactedRevision = compactedRevision;
  }

  @Override
  public Completion invoke(Operation operation) throws EtcdException, InterruptedException {
    try {
      return switch (operation.f()) {
        case "write" -> write(((Number) Objects.requireNonNull(operation.value())).longValue());
        case "poll" -> poll(0);
        case "catch-up" -> poll(EtcdGateway.revision(etcd.call("kv/put", put(MARK, 0))));
        default -> throw new IllegalArgumentException("unknown watch operation " + operation.f());
      };
    } catch (EtcdException e) {
      if (e.isCertain() || !operation.f().equals("write")) {
        return Completion.fail(operation.value(), String.valueOf(e.getMessage()));
      }
      throw e;
    }
  }

  private Completion write(long number) throws EtcdException, InterruptedException {
    long lease =
        number % 2 == 1 ? EtcdGateway.number(etcd.call("lease/grant", Map.of("TTL", 1L)), "ID") : 0;
    List<?> puts =
        Stream.of("/a", "/b").map(key -> Map.of("request_put", put(number + key, lease))).toList();
    return Completion.ok(EtcdGateway.revision(etcd.call("kv/txn", Map.of("success", puts))));
  }

  private static Map<String, ?> put(String key, long lease) {
    return Map.of("key", EtcdGateway.base64(PREFIX + key), "lease", Long.toString(lease));
  }

  private Completion poll(long leastRevision) throws EtcdException, InterruptedException {
    BlockingQueue<String> from = messages == null ? open() : messages;
    String message;
    do {
      Duration wait = revision < leastRevision ? EtcdClients.TIMEOUT : PAUSE;
      message = from.poll(wait.toMillis(), TimeUnit.MILLISECONDS);
    } while (message != null && add(message));
    if (revision < leastRevision) {
      return Completion.fail(null, "the watch is at revision " + revision + " of " + leastRevision);
    }
    List<List<Object>> result = List.copyOf(items);
    items.clear();
    items.add(List.of(revision));
    return Completion.ok(result);
  }

  private BlockingQueue<String> open() throws EtcdException, InterruptedException {
    String key = EtcdGateway.base64(PREFIX);
    if (items.isEmpty()) {
      revision = pastRevision(key);
      items.add(List.of(revision));
    }
    Map<String, ?> create =
        Map.of(
            "key",
            key,
            "range_end",
            EtcdGateway.base64(PREFIX_END),
            "start_revision",
            revision + 1,
            "prev_kv",
            revision % 2 == 0,
            "progress_notify",
            true);
    Stream<String> lines = etcd.stream("watch", Map.of("create_request", create));
    BlockingQueue<String> queue = new LinkedBlockingQueue<>();
    Thread.startVirtualThread(() -> read(lines, queue));
    messages = queue;
    return queue;
  }

  /** Goes back as far as it finds a revision that lies in no gap, and that nobody compacts. */
  private long pastRevision(String key) throws EtcdException, InterruptedException {
    long newest = EtcdGateway.revision(etcd.call("kv/range", Map.of("key", key)));
    long oldest = Math.max(1, compactedRevision.getAsLong());
    for (long age = Math.min(PAST_REVISIONS, newest - oldest); age > 0; age /= 2) {
      try {
        etcd.call("kv/range", Map.of("key", key, "revision", Long.toString(newest - age)));
        return newest - age;
      } catch (EtcdException e) {
        if (!String.valueOf(e.getMessage()).contains("required revision has been compacted")) {
          throw e;
        }
      }
    }
    return Math.max(oldest, newest);
  }

  private static void read(Stream<String> lines, BlockingQueue<String> queue) {
    try (lines) {
      lines.forEach(queue::add);
    } catch (UncheckedIOException broken) {
      // The next poll opens another stream.
    }
    queue.add(END_OF_STREAM);
  }

  /** Returns whether the stream goes on. */
  private boolean add(String message) {
    if (!(JsonFields.parse(message, 1).get("result") instanceof Map<?, ?> result)) {
      messages = null;
      return false;
    }
    if (Boolean.TRUE.equals(result.get("canceled"))) {
      throw new IllegalStateException("the store cancelled the watch: " + message);
    }
    if (result.get("events") instanceof List<?> events) {
      addEvents(events);
    } else if (!Boolean.TRUE.equals(result.get("created"))) {
      // A node that lags may report less progress than the node before it has delivered.
      revision = Math.max(revision, EtcdGateway.revision(result));
      items.add(List.of(revision));
    }
    return true;
  }

  /** A revision that continues in the next message becomes two items, which the check refuses. */
  private void addEvents(List<?> events) {
    List<Object> item = null;
    for (Object each : events) {
      Map<?, ?> event = (Map<?, ?>) each;
      Map<?, ?> pair = (Map<?, ?>) Objects.requireNonNull(event.get("kv"));
      if (item == null || EtcdGateway.number(pair, "mod_revision") != revision) {
        revision = EtcdGateway.number(pair, "mod_revision");
        item = new ArrayList<>(List.of(revision));
        items.add(item);
      }
      String key = EtcdGateway.text(pair, "key").substring(PREFIX.length());
      if (!key.equals(MARK)) {
        item.add(("DELETE".equals(event.get("type")) ? "-" : "+") + key);
      }
    }
  }

  @Override
  public void close() {
    etcd.close();
  }
}
