package dev.palisade.kv.state.prefixes;

import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.keys.ChangeRow;
import dev.palisade.kv.state.keys.ChangeRow.Change;
import dev.palisade.kv.state.keys.ChangeRow.Superseded;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds the history to a finished {@link KeyCount}. Each change that is not compacted names the
 * version that it supersedes, so it counts those, and reads a sample of them for their size.
 *
 * <p>A child with few or no live keys may have much history. It gets a counter when one of its
 * versions is first sampled, and misses the versions before that. Not thread-safe.
 */
final class HistoryCount {
  static final int LISTED_CHILDREN = 50;
  private static final int MOST_COUNTERS = 8_192;

  private final byte[] prefix;
  private final Amount live;
  private final long lastRevision;
  private final Sampler sampler = Sampler.ofUnknownLength(512);
  private final Map<Name, Counter> counters = new LinkedHashMap<>();
  private final Sampler.Sum withoutCounter = sampler.new Sum();
  private long countedRevision;

  /**
   * @param live null for a child that is not among the largest
   * @param isLate whether it may have missed versions
   */
  private record Counter(Name name, @Nullable Amount live, Sampler.Sum versions, boolean isLate) {
    Amount history() {
      return isLate ? versions.amount().asEstimate() : versions.amount();
    }

    long knownBytes() {
      return history().bytes() + (live == null ? 0 : live.bytes());
    }
  }

  HistoryCount(byte[] prefix, KeyCount keys, long lastRevision) {
    this.prefix = prefix;
    this.live = keys.total();
    this.lastRevision = lastRevision;
    for (KeyCount.Child child : keys.largest()) {
      Amount amount = Amount.exact(child.keys(), child.bytes());
      counters.put(child.name(), new Counter(child.name(), amount, sampler.new Sum(), false));
    }
  }

  /** Continues on a view, which may be newer than the last one. */
  void advance(PrefixReader reader, BooleanSupplier isTimeUp) {
    countedRevision = Math.max(countedRevision, reader.position().compactedRevision);
    try (Store.Cursor rows = reader.changeRows(countedRevision, Store.Direction.ASCENDING)) {
      for (; rows.valid() && !isDone(); rows.next()) {
        long before = countedRevision;
        add(reader.changesAt(rows), reader);
        if (countedRevision > before && isTimeUp.getAsBoolean()) {
          return;
        }
      }
    }
    countedRevision = lastRevision;
  }

  boolean isDone() {
    return countedRevision >= lastRevision;
  }

  /** With the history that was counted so far. */
  Sizes sizes(PrefixReader reader) {
    List<Counter> ranked = new ArrayList<>(counters.values());
    ranked.sort(
        Comparator.comparingLong(Counter::knownBytes).reversed().thenComparing(Counter::name));
    List<Sizes.Row> children = new ArrayList<>();
    Amount listed = Amount.NONE;
    Amount history = withoutCounter.amount();
    Amount restHistory = history;
    for (Counter counter : ranked) {
      history = history.plus(counter.versions().amount());
      if (children.size() == LISTED_CHILDREN) {
        restHistory = restHistory.plus(counter.versions().amount());
        continue;
      }
      Amount known = counter.live();
      Amount keys = known == null ? KeyCount.of(prefix, counter.name(), reader) : known;
      children.add(new Sizes.Row(counter.name(), keys, counter.history()));
      listed = listed.plus(keys);
      restHistory = counter.isLate() ? restHistory.asEstimate() : restHistory;
    }
    children.sort(Comparator.comparingLong(row -> -row.live().bytes() - row.history().bytes()));
    // A child that was counted just now may have grown since the total was.
    Amount rest =
        Amount.exact(
            Math.max(0, live.count() - listed.count()), Math.max(0, live.bytes() - listed.bytes()));
    return new Sizes(
        new Sizes.Row(Name.EMPTY, listed.plus(rest), history),
        children,
        new Sizes.Row(Name.EMPTY, rest, restHistory));
  }

  private void add(ChangeRow row, PrefixReader reader) {
    for (long revision = row.firstRevision(); revision <= row.lastRevision(); revision++) {
      List<Change> changes = row.nextChanges();
      if (revision > countedRevision) {
        changes.forEach(change -> add(change, reader));
        countedRevision = revision;
      }
    }
  }

  private void add(Change change, PrefixReader reader) {
    Superseded old = change.superseded();
    if (old == null || !Keys.isPrefix(prefix, change.key())) {
      return;
    }
    sampler.next();
    Name name = Name.in(change.key(), prefix.length);
    Counter counter = counters.get(name);
    if (counter == null && sampler.isChosen() && counters.size() < MOST_COUNTERS) {
      counter = new Counter(name, null, sampler.new Sum(), withoutCounter.amount().count() > 0);
      counters.put(name, counter);
    }
    Sampler.Sum sum = counter == null ? withoutCounter : counter.versions();
    sum.add(
        () -> {
          long bytes = reader.bytesOf(change.key(), old);
          sampler.read(bytes);
          return bytes;
        });
  }
}
