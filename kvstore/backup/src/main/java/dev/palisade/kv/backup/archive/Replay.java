package dev.palisade.kv.backup.archive;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.store.ClockFault;
import dev.palisade.raft.Entry;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds the state of a moment: it loads the last base before it, and applies the log. In place of
 * a damaged object it takes an older base or an overlapping piece, which give the same state. It
 * lists only the log that it applies, a page at a time. Not thread-safe.
 */
public final class Replay {
  private static final int ENTRIES_AT_ONCE = 512;

  /** Opens the snapshots of a storage engine. */
  public interface Loader {
    long revisionOf(Base.Contents contents) throws IOException;

    /**
     * Drops what it loaded before, and opens this state.
     *
     * @throws Archive.DamagedException if a chunk is missing or damaged
     */
    KvStateMachine load(Base.Contents contents) throws IOException;
  }

  private final Archive archive;
  private final Loader loader;
  private final Consumer<Archive.DamagedException> damaged;
  private final BaseSearch bases;

  /**
   * @param damaged is told of each damaged object that is met, even if others replace it
   */
  public Replay(Archive archive, Loader loader, Consumer<Archive.DamagedException> damaged) {
    this.archive = archive;
    this.loader = loader;
    this.damaged = damaged;
    bases = new BaseSearch(archive, damaged);
  }

  /**
   * Returns the state that was loaded last, at this moment.
   *
   * @throws OutOfReachException if no intact objects lead to it
   */
  public KvStateMachine to(RestorePoint point) throws IOException {
    return switch (point) {
      case RestorePoint.Time time -> toTime(time);
      case RestorePoint.Index(var index) -> from(bases.last(base -> base.index() <= index), point);
      case RestorePoint.Revision wanted -> toEntryThatMade(wanted);
    };
  }

  private KvStateMachine toTime(RestorePoint.Time time) throws IOException {
    KvStateMachine machine = from(bases.last(base -> base.hlc() <= time.hlc()), time);
    if (time.isOfClock() && machine.lastHlc() != time.hlc()) {
      Optional<ClockFault> fault =
          ClockMarks.covering(time.hlc(), archive)
              .or(() -> machine.clockFaults().covering(time.hlc()));
      if (fault.isPresent()) {
        throw new OutOfReachException(fault.get().refusal(), machine.appliedIndex());
      }
    }
    return machine;
  }

  /**
   * A base that has the revision may have later entries too, so it serves only if the log does not.
   * Then the oldest one does, which no new base changes.
   */
  private KvStateMachine toEntryThatMade(RestorePoint.Revision wanted) throws IOException {
    Base before = bases.last(base -> revisionOf(base) < wanted.revision());
    try {
      return from(before, wanted);
    } catch (OutOfReachException unreached) {
      Listing<Base> later = Listing.ofBases(archive, before == null ? 0 : before.index() + 1);
      for (Base next = later.next(); next != null; next = later.next()) {
        try {
          if (revisionOf(next) != wanted.revision()) {
            break;
          }
          return loader.load(next.read(archive));
        } catch (Archive.DamagedException e) {
          damaged.accept(e);
        }
      }
      throw unreached;
    }
  }

  private long revisionOf(Base base) throws IOException {
    return loader.revisionOf(base.read(archive));
  }

  private KvStateMachine from(@Nullable Base nearest, RestorePoint point) throws IOException {
    RestorePoint unlisted = point;
    for (Base base = nearest; base != null; ) {
      requireListedLog(base, unlisted);
      try {
        KvStateMachine machine = loader.load(base.read(archive));
        applyLog(new LogWalk(archive, base), machine, point);
        return machine;
      } catch (Archive.DamagedException e) {
        damaged.accept(e);
        unlisted = RestorePoint.atIndex(base.index());
        base = bases.without(e, base);
      }
    }
    throw new OutOfReachException(
        "the archive has no usable snapshot before this moment",
        nearest == null ? 0 : nearest.index());
  }

  /** Fails before the download of a base, if the names show that its log ends too early. */
  private void requireListedLog(Base base, RestorePoint point) throws IOException {
    LogWalk log = new LogWalk(archive, base);
    while (!(point instanceof RestorePoint.Revision)
        && compare(log.reached().lastIndex(), log.reached().lastHlc(), 0, point) < 0) {
      LogPiece piece = log.next();
      if (piece == null) {
        throw log.ended("the archive's log does not reach this moment");
      }
      log.advance(piece);
    }
  }

  private void applyLog(LogWalk log, KvStateMachine machine, RestorePoint point)
      throws IOException {
    long chain = 0;
    while (compare(log.reached().lastIndex(), log.reached().lastHlc(), machine.revision(), point)
        < 0) {
      LogPiece piece = log.next();
      if (piece == null) {
        throw log.ended("the archive's log reaches only revision " + machine.revision());
      }
      try {
        apply(entriesOf(piece, machine.appliedIndex() + 1, chain), machine, point);
        chain = piece.chain();
        log.advance(piece);
      } catch (Archive.DamagedException e) {
        damaged.accept(e);
      }
    }
    if (point instanceof RestorePoint.Revision(var revision) && machine.revision() != revision) {
      throw new OutOfReachException(
          "one command made this revision and those up to "
              + machine.revision()
              + "; choose that one",
          machine.appliedIndex());
    }
  }

  /**
   * @param chain of the entry before them; 0 if it is unknown
   */
  private List<Entry> entriesOf(LogPiece piece, long fromIndex, long chain) throws IOException {
    EntryBatch rest = piece.read(archive).range(fromIndex, piece.last() + 1);
    long before = EntryCodec.chainBefore(rest.records().getFirst(), 0);
    if (chain != 0 && before != 0 && before != chain) {
      throw new Archive.DamagedException(piece.name(), "does not continue the log before it");
    }
    return EntryCodec.decodeAll(rest);
  }

  private static void apply(List<Entry> all, KvStateMachine machine, RestorePoint point)
      throws IOException {
    List<Entry> entries =
        all.stream()
            .takeWhile(entry -> compare(entry.id().index(), entry.hlc(), 0, point) <= 0)
            .toList();
    // Only applying an entry shows its revisions.
    int most = point instanceof RestorePoint.Revision ? 1 : ENTRIES_AT_ONCE;
    for (int at = 0; at < entries.size() && compare(0, 0, machine.revision(), point) < 0; ) {
      at += machine.apply(entries.subList(at, Math.min(entries.size(), at + most))).size();
      if (FeatureLevel.isTooNew(machine.featureLevel())) {
        throw new IOException(
            "the archive has feature level " + machine.featureLevel() + "; use a newer version");
      }
    }
  }

  /** Negative if a place in the log is before the point. A number that is unknown is 0. */
  private static int compare(long index, long hlc, long revision, RestorePoint point) {
    return switch (point) {
      case RestorePoint.Index wanted -> Long.compare(index, wanted.index());
      case RestorePoint.Time wanted -> Long.compare(hlc, wanted.hlc());
      case RestorePoint.Revision wanted -> Long.compare(revision, wanted.revision());
    };
  }
}
