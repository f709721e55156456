package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.LogPiece;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.spi.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sends the log and snapshots of a leader to the archive. On other nodes it only looks how far the
 * archive reaches, so that they keep the log that they would have to send. A passive actor whose
 * turns wait for the archive; nothing waits for it.
 *
 * <p>S1: it sends only applied entries and states, so whatever a deposed leader sends is true. S2:
 * a base is of its sender's term, and reuses only files of the base before it in that term; see
 * {@link Pruning}. S3: a base is written after its files, and after the log up to it.
 */
public final class Shipper {
  private static final long SECOND = 1_000_000_000L;

  /** For followers, and for entries that change nothing. */
  private static final long RARELY = 30 * SECOND;

  private static final int READ_BYTES = 512 << 10;
  private static final int PIECE_BYTES = 2 << 20;

  /**
   * What to keep.
   *
   * @param keepMillis every moment that is younger stays restorable
   * @param baseLogBytes a base is due after this much log, or its own size if that is more
   */
  public record Options(long keepMillis, long baseLogBytes) {}

  private final Replica<?> replica;
  private final SnapshotStore snapshots;
  private final ArchivedState state;
  private final Archive archive;
  private final Options options;
  private final ConcurrentLinkedQueue<Optional<ArchivedState.Held>> taken =
      new ConcurrentLinkedQueue<>();

  /** The term that this node leads; 0 if it does not lead. */
  private long term;

  private @Nullable ArchiveEnd end;
  private @Nullable BaseUpload upload;
  private @Nullable Pruning pruning;
  private List<Base.StoredFile> previous = List.of();
  private boolean awaitsSnapshot;
  private long wishedIndex;
  private long sentNanos;
  private long lookedNanos;
  private long locatedNanos;
  private boolean isBehind;
  private volatile long neededFrom;
  private volatile long restorableHlc;

  public Shipper(
      Replica<?> replica,
      SnapshotStore snapshots,
      ArchivedState state,
      Archive archive,
      Options options) {
    this.replica = replica;
    this.snapshots = snapshots;
    this.state = state;
    this.archive = archive;
    this.options = options;
  }

  /** The archive lacks the log from this index on, as far as this node knows. Any thread. */
  public long neededFrom() {
    return neededFrom;
  }

  /** The newest moment that the archive can restore; 0 if none is known. Any thread. */
  public long restorableHlc() {
    return restorableHlc;
  }

  /**
   * Runs a turn. Call it a few times a second.
   *
   * @return whether the next turn is due at once
   * @throws IOException if the archive fails; later turns try again
   */
  public boolean runOnce(long nowNanos) throws IOException {
    Status status = replica.status();
    long leading = status.role() == RoleName.LEADER ? status.term() : 0;
    if (leading != term || isOutdated(nowNanos)) {
      term = leading;
      forget();
    }
    if (end == null) {
      end = locate();
      locatedNanos = nowNanos;
      isBehind = true;
    }
    ArchiveEnd known = end;
    try {
      acceptSnapshot(known);
      if (term == 0) {
        return false;
      }
      sendLog(known, nowNanos);
      boolean hasSent = sendBase(known);
      return prune(known) || hasSent || isBehind;
    } finally {
      neededFrom = known.index();
      restorableHlc = known.restorableHlc();
    }
  }

  /** The last turn of a node that stops, in any role: sends the log that the archive lacks. */
  public void finish() throws IOException {
    ArchiveEnd known = locate();
    for (List<ByteBuffer> rest = unsent(known);
        !rest.isEmpty() && !known.lacksBase();
        rest = unsent(known)) {
      known.add(LogPiece.write(archive, rest));
    }
  }

  /** A leader looks too, since somebody may have emptied the target. */
  private boolean isOutdated(long nowNanos) throws IOException {
    if (end == null || nowNanos - locatedNanos < RARELY) {
      return false;
    }
    locatedNanos = nowNanos;
    return term == 0 || (!end.lacksBase() && new ArchiveEnd(archive).index() < end.index());
  }

  private void forget() {
    end = null;
    pruning = null;
    previous = List.of(); // Keeps S2.
    endUpload();
  }

  /** Finds the end of the archive, and checks that it is a part of this node's history. */
  private ArchiveEnd locate() throws IOException {
    ArchiveEnd found = new ArchiveEnd(archive);
    LogPiece last = found.lastPiece();
    boolean isAhead = term != 0 && found.index() > replica.readableIndex();
    if (isAhead) {
      throw new IOException(
          "the archive has entry "
              + found.index()
              + ", which this leader has not applied; if that lasts, it belongs to a copy of this cluster, and this one needs another target");
    }
    if (last != null
        && replica
            .readApplied(last.last(), 1)
            .filter(own -> EntryCodec.chainOf(own.records().getFirst()) != last.chain())
            .isPresent()) {
      throw new IOException(
          "the archive has another entry "
              + last.last()
              + ": it belongs to a copy of this cluster, and this one needs another target");
    }
    return found;
  }

  private void sendLog(ArchiveEnd known, long nowNanos) throws IOException {
    boolean holdsUpBase = upload != null && known.index() < upload.base().index();
    if (!isBehind && !holdsUpBase && nowNanos - lookedNanos < SECOND) {
      return;
    }
    long applied = replica.readableIndex();
    List<ByteBuffer> records = known.index() == 0 ? List.of() : unsent(known);
    if (records.isEmpty()) {
      if (known.index() < applied) {
        known.skipTo(applied); // The archive is new, or the log no longer has what it lacks.
      }
    } else if (isBehind
        || holdsUpBase
        || nowNanos - sentNanos >= RARELY
        || records.stream().anyMatch(this::matters)) {
      known.add(LogPiece.write(archive, records));
      sentNanos = nowNanos;
    }
    lookedNanos = nowNanos;
    isBehind = records.stream().mapToInt(ByteBuffer::remaining).sum() >= PIECE_BYTES;
  }

  private boolean matters(ByteBuffer record) {
    Entry entry = EntryCodec.decode(record);
    return entry.kind() == EntryKind.COMMAND && !state.changesNothing(entry);
  }

  /** The records for the next piece. Keeps S1. */
  private List<ByteBuffer> unsent(ArchiveEnd known) throws IOException {
    List<ByteBuffer> records = new ArrayList<>();
    long applied = replica.readableIndex();
    for (int bytes = 0; bytes < PIECE_BYTES && known.index() + records.size() < applied; ) {
      Optional<EntryBatch> more =
          replica.readApplied(known.index() + 1 + records.size(), READ_BYTES);
      if (more.isEmpty()) {
        break;
      }
      records.addAll(more.get().records());
      bytes += more.get().records().stream().mapToInt(ByteBuffer::remaining).sum();
    }
    return records;
  }

  private void acceptSnapshot(ArchiveEnd known) {
    Optional<ArchivedState.Held> answer = taken.poll();
    if (answer == null) {
      return;
    }
    awaitsSnapshot = false;
    answer.ifPresent(
        held -> {
          EntryId last = held.snapshot().lastIncluded();
          if (last.term() == term && last.index() > known.baseIndex()) { // Keeps S2.
            upload = new BaseUpload(held, previous);
          } else {
            held.release().run();
          }
        });
  }

  private boolean sendBase(ArchiveEnd known) throws IOException {
    BaseUpload current = upload;
    if (current == null) {
      // After a failed attempt, the next one needs a later state, whose files have other names.
      if (!awaitsSnapshot && known.index() > wishedIndex && known.needsBase(options)) {
        previous = BaseUpload.stillThere(previous, archive);
        awaitsSnapshot = true;
        wishedIndex = known.index();
        replica.snapshotter().takeNow(snapshot -> taken.add(state.hold(snapshot)));
      }
      return false;
    }
    if (!current.hasSentFiles()) {
      wishedIndex = current.base().index();
      if (!current.sendNext(snapshots, archive)) {
        endUpload();
      }
      return true;
    }
    if (known.index() >= current.base().index()) { // Keeps S3.
      current.base().write(archive, current.contents());
      known.add(current.base(), current.contents().bytes());
      previous = current.contents().files();
      endUpload();
    }
    return false;
  }

  private void endUpload() {
    if (upload != null) {
      upload.release();
      upload = null;
    }
  }

  private boolean prune(ArchiveEnd known) throws IOException {
    if (pruning == null) {
      Base oldestKept = known.expire(options.keepMillis());
      pruning = oldestKept == null ? null : new Pruning(archive, oldestKept);
    } else if (!pruning.step(archive)) {
      pruning = null;
    }
    return pruning != null;
  }
}
