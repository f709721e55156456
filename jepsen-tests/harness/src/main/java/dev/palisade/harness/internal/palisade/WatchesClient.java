package dev.palisade.harness.internal.palisade;

import dev.palisade.client.Changes;
import dev.palisade.client.CompactedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.ReadOptions;
import dev.palisade.client.RefusedException;
import dev.palisade.client.WatchIterator;
import dev.palisade.client.WatchOptions;
import dev.palisade.client.WriteOptions;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes pairs of keys, and keeps one watch of all of them, as {@code WatchesWorkload} expects. */
final class WatchesClient implements Client {
  private static final String PREFIX = "watched/";
  private static final Duration TTL = Duration.ofMillis(700);
  private static final Duration PAUSE = Duration.ofMillis(5);
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** A watch begins in the past, so that it also reads from the history. */
  private static final int PAST_REVISIONS = 200;

  private final PalisadeClient client;

  /** What the watch has delivered, and no successful poll has returned yet. */
  private final List<List<Object>> items = new ArrayList<>();

  private @Nullable WatchIterator watch;
  private long revision;

  WatchesClient(PalisadeClient client) {
    this.client = client;
  }

  @Override
  public Completion invoke(Operation operation) {
    try {
      return switch (operation.f()) {
        case "write" ->
            Completion.ok(write(((Number) Objects.requireNonNull(operation.value())).longValue()));
        case "poll" -> poll(0);
        case "catch-up" -> poll(newestRevision());
        default -> throw new IllegalArgumentException("unknown watch operation " + operation.f());
      };
    } catch (RefusedException refused) {
      return Completion.fail(operation.value(), String.valueOf(refused.getMessage()));
    }
  }

  private long write(long number) {
    WriteOptions options = WriteOptions.none();
    if (number % 2 == 1) {
      options = options.attachedTo(client.leases().grantUnrenewed(TTL));
    }
    return client
        .txn()
        .thenPut(PREFIX + number + "/a", "", options)
        .thenPut(PREFIX + number + "/b", "", options)
        .commit()
        .revision();
  }

  private long newestRevision() {
    return client.get(PREFIX).revision();
  }

  private Completion poll(long leastRevision) {
    WatchIterator from = watch == null ? open() : watch;
    Optional<Changes> next;
    do {
      next = from.poll(revision < leastRevision ? PATIENCE : PAUSE);
      next.ifPresent(this::add);
    } while (next.isPresent());
    if (revision < leastRevision) {
      return Completion.fail(null, "the watch is at revision " + revision + " of " + leastRevision);
    }
    List<List<Object>> result = List.copyOf(items);
    items.clear();
    items.add(List.of(revision));
    return Completion.ok(result);
  }

  private WatchIterator open() {
    revision = pastRevision();
    items.add(List.of(revision));
    watch =
        client
            .watch(KeyRange.prefix(PREFIX), WatchOptions.after(revision).withProgress())
            .iterator();
    return watch;
  }

  /** Goes back as far as it finds a revision that lies in no gap. */
  private long pastRevision() {
    long newest = newestRevision();
    for (long age = Math.min(PAST_REVISIONS, newest - 1); age > 0; age /= 2) {
      try {
        return client.get(PREFIX, ReadOptions.linearizable().atRevision(newest - age)).revision();
      } catch (CompactedException inGap) {
        // A younger one may follow the gap.
      }
    }
    return newest;
  }

  private void add(Changes changes) {
    revision = changes.revision();
    List<Object> item = new ArrayList<>(List.of(revision));
    for (Changes.Change change : changes.changes()) {
      item.add(
          (change.isDeletion() ? "-" : "+") + change.key().asText().substring(PREFIX.length()));
    }
    items.add(item);
  }

  @Override
  public void close() {
    client.close();
  }
}
