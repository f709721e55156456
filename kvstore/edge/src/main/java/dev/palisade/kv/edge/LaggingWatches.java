package dev.palisade.kv.edge;

import dev.palisade.kv.edge.Watches.Source;
import dev.palisade.kv.state.ChangeReader;
import dev.palisade.kv.state.keys.RecentRevisions;
import dev.palisade.kv.state.keys.Revision;
import dev.palisade.proto.kv.Error;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The watches that are behind and can accept more revisions. They get them from memory or, a group
 * at a time, from the store. Used in turns that serve clients only.
 */
final class LaggingWatches {
  private static final long DEADLINE_NANOS = 5_000_000_000L;

  /** Watches whose next revisions are this close together read them together. */
  private static final long SPAN_REVISIONS = 10_000;

  private final EdgeParts parts;
  private final Watches all;

  /** The connection to which the reads of the store count. */
  private final Connection own;

  private final SequencedSet<Watch> ready = new LinkedHashSet<>();

  /** Those whose next revision is only in the store, or not completely in memory. */
  private final SequencedSet<Watch> toRead = new LinkedHashSet<>();

  private boolean reading;

  LaggingWatches(EdgeParts parts, Watches all) {
    this.parts = parts;
    this.all = all;
    own =
        new Connection(parts.nowNanos()) {
          @Override
          public void close(String why) {
            // It is not a client's: nothing waits for it.
          }
        };
  }

  boolean hasReady() {
    return !ready.isEmpty();
  }

  boolean isReading() {
    return reading;
  }

  void add(Watch watch) {
    watch.moveTo(Watch.Place.READY);
    ready.add(watch);
  }

  /** Adds a watch whose next revision must come from the store. */
  void addToRead(Watch watch) {
    watch.moveTo(Watch.Place.READY);
    toRead.add(watch);
  }

  void remove(Watch watch) {
    ready.remove(watch);
    toRead.remove(watch);
  }

  /** Sends what is in memory, and begins to read the rest. */
  void serve(@Nullable RecentRevisions recent) {
    while (!ready.isEmpty()) {
      Watch first = ready.getFirst();
      List<Revision> kept = recent == null ? null : recent.after(first.next() - 1);
      all.judge();
      if (first.hasEnded()) {
        continue; // It is no longer among the others.
      }
      if (!first.canTake()) {
        ready.remove(first);
        first.stream().block(first);
      } else if (kept == null) {
        ready.remove(first);
        toRead.add(first);
      } else {
        WatchIndex index = new WatchIndex(parts.nowNanos());
        List<Watch> group = ready.stream().filter(each -> each.next() >= first.next()).toList();
        group.forEach(index::add);
        ready.removeAll(group);
        all.send(kept, index, Source.MEMORY);
        arrive(index, kept.isEmpty() ? first.next() - 1 : kept.getLast().number());
      }
    }
    if (!reading && !toRead.isEmpty() && parts.answers().hasRoom(own, false)) {
      read();
    }
  }

  /** The watches that are left in this index have got everything up to this revision. */
  private void arrive(WatchIndex index, long throughRevision) {
    for (Watch watch : index.watches()) {
      if (!watch.hasEnded()) {
        watch.advanceTo(throughRevision + 1);
        all.place(watch);
      }
    }
  }

  private void read() {
    long from = toRead.getFirst().next();
    List<Watch> group =
        toRead.stream()
            .filter(each -> each.next() >= from && each.next() - from < SPAN_REVISIONS)
            .toList();
    toRead.removeAll(group);
    group.forEach(watch -> watch.moveTo(Watch.Place.READING));
    reading = true;
    WatchReading read = new WatchReading(parts, own, group, this::wasRead);
    parts
        .replica()
        .readLocal(new ObserverRead(parts.nowNanos() + DEADLINE_NANOS, read::begin, read::end));
  }

  private void wasRead(WatchReading read) {
    reading = false;
    all.judge();
    ChangeReader.Part part = read.part();
    for (Watch watch : read.watches()) {
      Error refusal = read.refusalOf(watch);
      if (watch.hasEnded() || refusal != null || part == null) {
        read.index().remove(watch);
      }
      if (refusal != null) {
        all.end(watch, refusal);
      } else if (!watch.hasEnded() && part == null) {
        watch.stream().block(watch); // The next round tries again.
      }
    }
    if (part != null) {
      all.send(part.revisions(), read.index(), Source.STORE);
      arrive(read.index(), part.throughRevision());
    }
    read.release();
    all.turn();
  }
}
