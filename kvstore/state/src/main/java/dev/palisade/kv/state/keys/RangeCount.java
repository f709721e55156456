package dev.palisade.kv.state.keys;

import static java.util.Objects.requireNonNull;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys of a range for a read. Each page of a list says how many keys remain, and passing
 * them each time would make the list quadratic. So a count leaves {@link KeyRanks}, and the next
 * one walks only from their nearest mark. The ranks of another revision are corrected by the
 * changes in between, which have no values. After a pause that throws, the same call continues. Not
 * thread-safe.
 */
final class RangeCount {
  /** A count that has read no more rows is not worth keeping. */
  private static final int FEW_ROWS = 256;

  /** With this many changes more than the range has keys, a walk is cheaper than a correction. */
  private static final int EXTRA_CHANGES = 2 * Limits.DELETED_KEYS;

  private static final int EXTRA_REVISIONS = 64;

  private final RangeCursor.Source source;
  private final KnownCounts known;
  private final KeyRange range;
  private final long revision;
  private final boolean wasKnown;
  private final long rowsBefore;
  private KeyRanks ranks;
  private @Nullable Correction correction;
  private @Nullable Long firstRank;
  private @Nullable Long endRank;

  /** The range must not be empty. */
  RangeCount(RangeCursor.Source source, KeyRange range, long revision) {
    this.source = source;
    this.range = range;
    this.revision = revision;
    known = requireNonNull(source.counts());
    rowsBefore = source.pace().rows();
    KeyRanks nearest = known.nearest(range, revision, source.past());
    wasKnown = nearest != null;
    ranks = nearest != null ? nearest : new KeyRanks(range, source.revision());
  }

  /**
   * Counts the range, and marks where its next page begins.
   *
   * @param rest what a page has left of the range
   * @param passed the number of keys in the other part
   */
  long count(KeyRange rest, long passed) {
    while (ranks.revision != revision) {
      approachRevision();
    }
    firstRank = firstRank == null ? rankOf(range.from()) : firstRank;
    endRank = endRank == null ? rankOf(KeyRanks.endOf(range)) : endRank;
    if (Arrays.equals(rest.from(), range.from())) {
      ranks.mark(KeyRanks.endOf(rest), endRank - passed);
    } else {
      ranks.mark(rest.from(), firstRank + passed);
    }
    if (wasKnown || source.pace().rows() - rowsBefore > FEW_ROWS) {
      known.keep(ranks);
    }
    return endRank - firstRank;
  }

  /** Tries the known ranks, then those of the newest keys, and only then the history. */
  private void approachRevision() {
    Correction running = correction == null ? new Correction(rankOf(ranks.end)) : correction;
    correction = running;
    long newest = source.revision();
    ranks =
        running.run()
            ? running.corrected
            : new KeyRanks(range, ranks.revision == newest ? revision : newest);
    correction = null;
  }

  private long rankOf(byte[] key) {
    Map.Entry<byte[], Long> mark = ranks.markUpTo(key);
    RangeCursor walk =
        new RangeCursor(source, RangeQuery.of(new KeyRange(mark.getKey(), key)), ranks.revision);
    try {
      walk.allMatch(
          version -> {
            ranks.pass(version.key(), mark.getValue() + walk.passed());
            return true;
          });
    } finally {
      ranks.mark(walk.rest().from(), mark.getValue() + walk.passed()); // Also after a pause.
    }
    long rank = mark.getValue() + walk.passed();
    ranks.mark(key, rank);
    return rank;
  }

  /** Moves a copy of the ranks to the revision, forward or back. */
  private final class Correction {
    private final KeyRanks corrected = ranks.copyFor(revision);

    /** For each mark, how many more keys lie between it and the next. */
    private final TreeMap<byte[], Long> growth = new TreeMap<>(Arrays::compareUnsigned);

    private final long last = Math.max(revision, ranks.revision);
    private final long keys;
    private long next = Math.min(revision, ranks.revision) + 1;
    private long changes;

    Correction(long keys) {
      this.keys = keys;
    }

    /** Returns false if the changes are too many, or if a restore has skipped revisions. */
    boolean run() {
      if (last - next > keys + EXTRA_REVISIONS) {
        return false;
      }
      try (Store.Cursor rows = source.past().changesFrom(next)) {
        for (; next <= last; rows.next()) {
          source.pace().nextRow();
          ChangeRow row = rows.valid() ? source.past().changesAt(rows) : null;
          if (row == null
              || row.firstRevision() > next
              || changes > keys + EXTRA_CHANGES
              || !add(row)) {
            return false;
          }
        }
      }
      corrected.grow(growth);
      return true;
    }

    /** Returns false at a revision that is too wide to pass without a pause. */
    private boolean add(ChangeRow row) {
      for (long each = row.firstRevision(); each <= Math.min(last, row.lastRevision()); each++) {
        List<ChangeRow.Change> ofRevision = row.nextChanges();
        source.pace().addRows(Math.min(ofRevision.size(), EXTRA_CHANGES));
        if (each == next) {
          if (ofRevision.size() > EXTRA_CHANGES) {
            return false;
          }
          ofRevision.forEach(this::add);
          next++;
        }
      }
      return true;
    }

    private void add(ChangeRow.Change change) {
      changes++;
      long added = (change.isTombstone() ? 0L : 1L) - (change.superseded() == null ? 0L : 1L);
      if (added != 0 && Arrays.compareUnsigned(change.key(), corrected.from) >= 0) {
        growth.merge(
            corrected.markUpTo(change.key()).getKey(),
            revision == last ? added : -added,
            Long::sum);
      }
    }
  }
}
