package dev.palisade.kv.edge.watch;

import dev.palisade.kv.edge.read.RefusedReads;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.WatchRevision;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Takes watches through a revision that is too wide to read at once. One {@link RevisionSurvey}
 * measures it for all that wait before it, and lets those pass that it does not concern. The others
 * get it from {@link PieceReading}s as their clients read; in between, each holds only a cursor.
 * Used in turns that serve clients only.
 */
final class WideRevisions {
  /** A read of pieces stops looking for watches after this many that it cannot take. */
  private static final int MOST_PASSED_OVER = 1_024;

  private final Watches watches;
  private final StoreReads reads;
  private final RefusedReads refusedReads;
  private final WatchSizes sizes;
  private final LongSupplier seeds;
  private final SequencedSet<Watch> toSurvey = new LinkedHashSet<>();
  private final SequencedSet<Watch> toServe = new LinkedHashSet<>();
  private boolean isSurveying;
  private boolean isServing;

  WideRevisions(
      Watches watches,
      StoreReads reads,
      RefusedReads refusedReads,
      WatchSizes sizes,
      LongSupplier seeds) {
    this.watches = watches;
    this.reads = reads;
    this.refusedReads = refusedReads;
    this.sizes = sizes;
    this.seeds = seeds;
  }

  /** This watch has everything before this wide revision, and perhaps some of it. */
  void add(Watch watch, long revision) {
    watch.advanceTo(revision);
    watch.moveTo(Watch.Place.READING);
    (watch.hasCursor() ? toServe : toSurvey).add(watch);
  }

  void remove(Watch watch) {
    toSurvey.remove(watch);
    toServe.remove(watch);
  }

  /** Begins the reads that are due. */
  void proceed() {
    if (!isSurveying && !toSurvey.isEmpty()) {
      survey(toSurvey.getFirst().next());
    }
    while (!isServing && !toServe.isEmpty()) {
      serve(toServe.getFirst().next());
    }
  }

  private void survey(long revision) {
    WatchIndex index = new WatchIndex(seeds.getAsLong());
    Set<EventEncoding> encodings = new LinkedHashSet<>(List.of(EventEncoding.NATIVE));
    for (Watch watch : toSurvey.stream().filter(each -> each.next() == revision).toList()) {
      toSurvey.remove(watch);
      index.add(watch);
      encodings.add(watch.encoding());
    }
    RevisionSurvey survey = new RevisionSurvey(revision, index, List.copyOf(encodings), sizes);
    isSurveying = true;
    reads.add(survey, () -> surveyed(survey, index));
  }

  private void surveyed(RevisionSurvey survey, WatchIndex index) {
    isSurveying = false;
    watches.judge();
    Error compaction = survey.compaction();
    if (compaction != null) {
      index.watches().forEach(watch -> watches.end(watch, compaction));
    }
    survey
        .extents()
        .forEach((group, extent) -> group.watches().forEach(watch -> begin(watch, extent)));
    for (Watch watch : index.watches()) {
      if (!watch.hasEnded() && !watch.hasCursor()) {
        watches.place(watch, survey.revision + 1);
      }
    }
    watches.turn();
  }

  private void begin(Watch watch, Extent extent) {
    if (watch.hasEnded()) {
      return;
    }
    EventEncoding encoding = watch.encoding();
    long bytes = extent.bytesIn(encoding);
    if (watch.takesFragments()
        || (bytes <= encoding.mostBytes() && extent.events() <= encoding.mostEvents())) {
      watch.begin(extent);
      toServe.add(watch);
    } else {
      watches.end(watch, WireWatches.tooLong(watch.next(), extent, encoding));
    }
  }

  private void serve(long revision) {
    PieceReading read = new PieceReading(revision, sizes, refusedReads, seeds.getAsLong());
    int passedOver = 0;
    for (Iterator<Watch> all = toServe.iterator();
        all.hasNext() && passedOver < MOST_PASSED_OVER; ) {
      Watch watch = all.next();
      if (!watch.canTake()) {
        all.remove();
        watch.stream().block(watch);
      } else if (read.add(watch)) {
        all.remove();
      } else {
        passedOver++;
      }
    }
    if (!read.pieces().isEmpty()) {
      isServing = true;
      reads.add(read, () -> served(read));
    }
  }

  private void served(PieceReading read) {
    isServing = false;
    watches.judge();
    for (PieceReading.Piece piece : read.pieces()) {
      WatchRevision message = piece.isComplete() ? piece.message() : null;
      for (Watch watch : piece.watches) {
        Error refusal = read.refusalOf(watch);
        if (refusal != null) {
          watches.end(watch, refusal);
        } else if (message != null && !watch.hasEnded() && watch.canTake()) {
          watch.sendPiece(watch.visiblePartOf(message, watches.policy()), piece.rest());
        }
        if (!watch.hasEnded()) {
          watches.place(watch, watch.next());
        }
      }
    }
    watches.turn();
  }
}
