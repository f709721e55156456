package dev.palisade.kv.state.prefixes;

import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.keys.ChangeRow;
import dev.palisade.kv.state.keys.ChangeRow.Change;
import dev.palisade.kv.state.keys.ChangeRow.Superseded;
import dev.palisade.kv.state.keys.Quota;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.clock.Hlc;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures growth from the newest changes of one view, so it needs no earlier look at the store. A
 * first pass goes back to the start of the window, and finds the prefixes that grow. A second one
 * counts their keys exactly, and samples their bytes. For one use.
 */
final class GrowthCount {
  /** The window is cut short at the batch that exceeds this. */
  static final int MOST_CHANGES = 200_000;

  private static final int LISTED_PREFIXES = 10;
  private static final int SAMPLES = 128;

  private final PrefixReader reader;
  private final byte[] prefix;
  private final Sampler sampler;
  private final long nowMillis;
  private final Map<Name, Counter> children = new LinkedHashMap<>();
  private final Counter rest;

  /** The longest first. */
  private final List<Candidate> candidates = new ArrayList<>();

  /** The last revision before the window. */
  private long startRevision;

  private long startMillis;
  private long changesOfPrefix;

  private record Candidate(byte[] prefix, Counter counter) {}

  GrowthCount(PrefixReader reader, byte[] prefix, long wallMillis, long windowMillis) {
    this.reader = reader;
    this.prefix = prefix;
    AppliedPosition position = reader.position();
    nowMillis = Math.max(wallMillis, Hlc.millis(position.lastHlc));
    startMillis = nowMillis - windowMillis;
    startRevision = position.revision;
    GrowingPrefixes growing = goBack();
    sampler = Sampler.ofLength(changesOfPrefix, SAMPLES);
    rest = new Counter();
    // Twice as many, because some only replace their keys and gain none.
    for (byte[] found : growing.find(2 * LISTED_PREFIXES)) {
      candidates.add(new Candidate(found, new Counter()));
    }
    candidates.sort(Comparator.comparingInt(each -> -each.prefix().length));
  }

  Growth measure(List<Name> names) {
    names.forEach(name -> children.put(name, new Counter()));
    try (Store.Cursor rows = reader.changeRows(startRevision, Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        count(reader.changesAt(rows));
      }
    }
    return new Growth(
        nowMillis - Math.max(startMillis, Hlc.millis(reader.position().compactedHlc)),
        children.values().stream().map(Counter::amount).toList(),
        rest.amount(),
        candidates.stream()
            .map(each -> new Growth.Growing(each.prefix(), each.counter().amount()))
            .filter(each -> each.amount().count() > 0)
            .sorted(Comparator.comparingLong(each -> -each.amount().count()))
            .limit(LISTED_PREFIXES)
            .toList());
  }

  private GrowingPrefixes goBack() {
    GrowingPrefixes growing = new GrowingPrefixes(prefix);
    long changes = 0;
    try (Store.Cursor rows =
        reader.changeRows(reader.position().compactedRevision, Store.Direction.DESCENDING)) {
      for (; rows.valid(); rows.next()) {
        ChangeRow row = reader.changesAt(rows);
        long endMillis = Hlc.millis(row.hlcOf(row.lastRevision()));
        if (endMillis <= startMillis || changes >= MOST_CHANGES) {
          startMillis = Math.max(startMillis, endMillis);
          break;
        }
        changes += discover(row, growing);
      }
    }
    return growing;
  }

  /** Extends the window by the row's revisions that belong to it; returns their changes. */
  private long discover(ChangeRow row, GrowingPrefixes growing) {
    long read = 0;
    for (long revision = row.firstRevision(); revision <= row.lastRevision(); revision++) {
      List<Change> changes = row.nextChanges();
      if (revision <= reader.position().compactedRevision
          || Hlc.millis(row.hlcOf(revision)) <= startMillis) {
        continue;
      }
      startRevision = Math.min(startRevision, revision - 1);
      read += Math.max(1, changes.size());
      for (Change change : changes) {
        if (!Keys.isPrefix(prefix, change.key())) {
          continue;
        }
        changesOfPrefix++;
        if (addedKeys(change) != 0) {
          growing.add(change.key(), addedKeys(change));
        }
      }
    }
    return read;
  }

  private void count(ChangeRow row) {
    for (long revision = row.firstRevision(); revision <= row.lastRevision(); revision++) {
      List<Change> changes = row.nextChanges();
      if (revision > startRevision) {
        for (Change change : changes) {
          count(change, revision);
        }
      }
    }
  }

  private void count(Change change, long revision) {
    if (!Keys.isPrefix(prefix, change.key()) || (!isFirst(change) && !change.isTombstone())) {
      return;
    }
    sampler.next();
    children.getOrDefault(Name.in(change.key(), prefix.length), rest).add(change, revision);
    for (Candidate candidate : candidates) {
      if (Keys.isPrefix(candidate.prefix(), change.key())) {
        candidate.counter().add(change, revision);
        return;
      }
    }
  }

  /** Whether it creates its key, or is the first change of that key in the window. */
  private boolean isFirst(Change change) {
    Superseded old = change.superseded();
    return old == null || old.revision() <= startRevision;
  }

  /**
   * The size of a key now minus its size before this first change. Adding up samples of all changes
   * instead would show a hot key of varying size as growth.
   */
  private long addedBytes(Change first, long revision) {
    Superseded old = first.superseded();
    long before = old == null ? 0 : reader.bytesOf(first.key(), old);
    sampler.read(before);
    Version now = first.isTombstone() ? null : reader.latest(first.key());
    // If the key was created again, that change counts it.
    boolean lives = now != null && now.createRevision() <= (old == null ? revision : startRevision);
    return (lives ? Quota.bytesOf(now) : 0) - before;
  }

  private static int addedKeys(Change change) {
    return (change.isTombstone() ? 0 : 1) - (change.superseded() == null ? 0 : 1);
  }

  /**
   * Samples the kinds of changes separately, so that many overwrites do not hide a few new keys.
   */
  private final class Counter {
    private final Sampler.Sum created = sampler.new Sum();
    private final Sampler.Sum overwritten = sampler.new Sum();
    private final Sampler.Sum deleted = sampler.new Sum();
    private long keys;

    void add(Change change, long revision) {
      int added = addedKeys(change);
      keys += added;
      if (isFirst(change)) {
        Sampler.Sum sum = added > 0 ? created : added < 0 ? deleted : overwritten;
        sum.add(() -> addedBytes(change, revision));
      }
    }

    Amount amount() {
      Amount all = created.amount().plus(overwritten.amount()).plus(deleted.amount());
      return new Amount(keys, all.bytes(), false, all.areBytesEstimated());
    }
  }
}
