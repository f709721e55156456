package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.LogPiece;
import dev.palisade.raft.clock.TimeSource;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sends a snapshot when one is due, or when nothing else repairs the archive. Not thread-safe.
 *
 * <p>S2: a base is of its sender's term, and reuses only files of the base before it in that term;
 * see {@link Pruning}. S3: a base is written after its files, and after the log up to it.
 */
final class BaseSender {
  /** Each inspection lists the pieces since the last base. */
  private static final int MOST_PIECES = 3_600;

  private final Source source;
  private final Archive archive;
  private final Policy policy;
  private final Inspection inspection;
  private final Damage damage;
  private final Timer nextWish;
  private final ConcurrentLinkedQueue<Optional<Source.Held>> taken = new ConcurrentLinkedQueue<>();
  private @Nullable BaseUpload upload;

  /** The last base that it sent in this term. */
  private @Nullable Base previous;

  /** Its object is not written again, since that did not help or its state is in doubt. */
  private @Nullable Base givenUp;

  private boolean awaitsSnapshot;
  private long wishedIndex;
  private long failedIndex;

  BaseSender(
      Source source,
      Archive archive,
      TimeSource time,
      Policy policy,
      Inspection inspection,
      Damage damage) {
    this.source = source;
    this.archive = archive;
    this.policy = policy;
    this.inspection = inspection;
    this.damage = damage;
    nextWish = new Timer(time);
  }

  boolean isSending() {
    return upload != null;
  }

  /** It will send no file of a base before this entry. */
  long nextIndex() {
    return upload != null || awaitsSnapshot ? wishedIndex : source.appliedIndex();
  }

  /** The next base is sent whole. Keeps S2. */
  void forget() {
    previous = null;
    endUpload();
  }

  /** The state in this base is wrong, though its objects are whole. */
  void distrust(Base base) {
    forget();
    givenUp = base;
    damage.spoil(base.name());
  }

  /** Begins to send the snapshot that it asked for, or releases it. */
  void accept(long term) {
    Optional<Source.Held> answer = taken.poll();
    if (answer == null) {
      return;
    }
    awaitsSnapshot = false;
    answer.ifPresent(
        held -> {
          Inspection.Found newest = inspection.newest();
          if (held.snapshot().lastIncluded().term() != term) { // Keeps S2.
            held.release().run();
          } else if (newest == null) {
            upload = new BaseUpload(held, List.of(), List.of());
          } else {
            upload =
                new BaseUpload(
                    held,
                    newest.base().equals(previous) ? newest.contents().files() : List.of(),
                    newest.broken());
          }
        });
  }

  /** Returns whether it has changed the archive. It calls {@code written} after each base. */
  boolean step(Inventory inventory, Shipper shipper, Runnable written) throws IOException {
    BaseUpload current = upload;
    if (current == null) {
      return begin(inventory, written);
    }
    shipper.hurryTo(current.base().index());
    if (!current.hasSentFiles()) {
      if (!current.sendNext(source, archive, damage)) {
        failedIndex = current.base().index();
        endUpload();
      }
      return true;
    }
    if (shipper.sentIndex() < current.base().index()) { // Keeps S3.
      return false;
    }
    write(current.base(), current.contents(), written);
    previous = current.base();
    endUpload();
    return true;
  }

  private boolean begin(Inventory inventory, Runnable written) throws IOException {
    if (awaitsSnapshot || !nextWish.isDue()) {
      return false;
    }
    Inspection.Found newest = inspection.newest();
    if (newest != null
        && newest.broken().isEmpty()
        && !newest.base().equals(inventory.base())
        && !newest.base().equals(givenUp)) {
      write(newest.base(), newest.contents(), written);
      givenUp = newest.base();
      return true;
    }
    // After a failed attempt, the next one needs a later state, whose files have other names.
    if (source.appliedIndex() > failedIndex && (newest == null || isDue(newest, inventory))) {
      awaitsSnapshot = true;
      wishedIndex = source.appliedIndex();
      nextWish.set(policy.inspectMillis() / 10);
      source.takeSnapshot(taken::add);
    }
    return false;
  }

  /** A base closes a gap, shortens a restore, and lets the log before it expire. */
  private boolean isDue(Inspection.Found newest, Inventory inventory) {
    List<LogPiece> since = inventory.pieces();
    long ageMillis = (inventory.restorable().hlc() - newest.base().hlc()) >> 16;
    return !inspection.isNewestBaseWhole()
        || inventory.endOfGap() > 0
        || since.size() >= MOST_PIECES
        || since.stream().mapToLong(LogPiece::bytes).sum()
            >= Math.max(newest.contents().bytes(), policy.baseLogBytes())
        || ageMillis >= policy.keepMillis() / 2;
  }

  private void write(Base base, Base.Contents contents, Runnable written) throws IOException {
    base.write(archive, contents);
    damage.unspoil(base.name());
    written.run();
  }

  private void endUpload() {
    if (upload != null) {
      upload.release();
      upload = null;
    }
  }
}
