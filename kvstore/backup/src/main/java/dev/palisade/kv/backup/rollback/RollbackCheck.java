package dev.palisade.kv.backup.rollback;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.LogPiece;
import dev.palisade.kv.backup.rollback.OwnPast.Position;
import dev.palisade.kv.backup.ship.Policy;
import dev.palisade.raft.Entry;
import dev.palisade.raft.clock.Hlc;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.core.Event.Restrained;
import dev.palisade.raft.log.format.EntryCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a cluster from going on with folders that are older than its archive. An archive holds only
 * committed entries, so every rightful leader has its last one. After its start, a node looks that
 * entry up, once. A lagging follower gets it from its leader. If no node has it, nobody leads.
 *
 * <ul>
 *   <li>C1: while its log lacks that entry, a node neither leads nor votes for a shorter log.
 *   <li>C2: it neither campaigns nor votes before the look, unless the target stays silent, or it
 *       has found a leader. If the look then shows a later past, C1 holds from there on.
 *   <li>C3: what it has found, or could not look up, outlives a restart.
 *   <li>C4: once its log has the entry, nothing in the archive restrains it.
 *   <li>C5: nor does an archive that a copy of the cluster continues, if that is evident.
 * </ul>
 *
 * <p>Two passive actors: {@link #look} waits for the target, and {@link #tick} never does. Call
 * each several times a second. Thread-safe.
 *
 * <p>A copy is evident if the archive has another entry where the node's state ended at its start,
 * or if the node follows a leader for three seconds although the target answered in time. The node
 * also disregards the archive if a restore that keeps the revisions has just made its folder. In
 * each case it does so until the archive ends in its own log again. A finished check leaves no
 * note, because a copy of the folder would contain it.
 */
public final class RollbackCheck {
  /** The replica must start with it. */
  public static final Restrained AT_START = new Restrained(false, Long.MAX_VALUE);

  /** How long a start waits for the target. The first request of a busy machine takes seconds. */
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A leader that began without a look has repeated it by then. */
  private static final long FOLLOWED_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** An ordinary start has found its leader by then. */
  private static final long LEADERLESS_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The time for which the process stood still says nothing about the target or the leader. */
  private static final long LONGEST_TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * What a node remembers while its check is open.
   *
   * @param since the start of the first process that did not finish the check
   * @param missing the archive's last entry, if the log lacks it
   * @param wasBlind whether the wait for the target ran out, so its leader may be unchecked too
   * @param isApart whether the archive is that of a copy of the cluster
   */
  public record Note(
      Position since, @Nullable ArchiveEnd missing, boolean wasBlind, boolean isApart) {}

  /** Keeps a note across restarts; a port. */
  public interface Memory {
    Optional<Note> load();

    /** Null deletes it. */
    void save(@Nullable Note note);
  }

  private final OwnPast past;
  private final LongFunction<Archive> archives;
  private final TimeSource time;
  private final Memory memory;
  private final Consumer<Restrained> replica;

  /** Null before the first tick, and once the check has passed. */
  private @Nullable Note note;

  private @Nullable Note saved;
  private boolean hasBegun;
  private boolean hasLooked;
  private boolean hasFoundLeader;
  private String failure = "no answer";
  private long nextLookNanos;
  private long tickedNanos;
  private long silentNanos;
  private long followedNanos;
  private long leaderlessNanos;

  // Health reads these, and must not wait while a note is synced.
  private volatile long identity;
  private volatile Optional<ArchiveEnd> awaited = Optional.empty();
  private volatile Optional<String> silence = Optional.empty();

  /**
   * @param archives gives the archive of the cluster with an identity
   * @param replica gets each restraint; it must not block
   */
  public RollbackCheck(
      OwnPast past,
      LongFunction<Archive> archives,
      TimeSource time,
      Memory memory,
      Consumer<Restrained> replica) {
    this.past = past;
    this.archives = archives;
    this.time = time;
    this.memory = memory;
    this.replica = replica;
    tickedNanos = time.monotonicNanos();
    nextLookNanos = tickedNanos;
  }

  /** The archive's last entry, if this node lacks it and has had no leader for a while. */
  public Optional<ArchiveEnd> awaited() {
    return awaited;
  }

  /** Why the target has not answered, if this node has stopped waiting for it. */
  public Optional<String> silence() {
    return silence;
  }

  /** That of the cluster; 0 before the first tick, and for a new cluster. */
  public long identity() {
    return identity;
  }

  /** Follows the time, the log and the leader. */
  public synchronized void tick() throws IOException {
    if (!hasBegun) {
      begin();
    }
    long now = time.monotonicNanos();
    long passed = Math.min(now - tickedNanos, LONGEST_TICK_NANOS);
    tickedNanos = now;
    if (note instanceof Note open && !open.isApart) {
      boolean isLed = past.knowsLeader();
      hasFoundLeader |= isLed;
      leaderlessNanos = isLed ? 0 : leaderlessNanos + passed;
      followedNanos = isLed && hasLooked ? followedNanos + passed : 0;
      silentNanos = hasLooked ? 0 : silentNanos + passed;
      note = next(open);
    }
    publish();
  }

  private void begin() throws IOException {
    identity = past.identity();
    saved = memory.load().orElse(null);
    if (identity != 0) { // Otherwise it has no archive yet.
      // A restore that keeps its identity is the operator's choice of that moment.
      note = saved != null ? saved : new Note(past.start(), null, false, past.isRestored());
    }
    hasBegun = true;
  }

  private @Nullable Note next(Note open) throws IOException {
    ArchiveEnd missing = open.missing;
    if (missing == null) {
      return silentNanos < SILENCE_NANOS ? open : new Note(open.since, null, true, false);
    }
    if (has(missing)) {
      // The archive may have gone on since an earlier process saw that entry.
      return hasLooked ? null : new Note(open.since, null, open.wasBlind, false);
    }
    // Keeps C5: the cluster runs, and the target would have stopped a leader that lacks writes.
    return followedNanos >= FOLLOWED_NANOS && !open.wasBlind ? apart(open) : open;
  }

  private static Note apart(Note open) {
    return new Note(open.since, null, false, true);
  }

  private void publish() {
    Restrained restraint = restraint();
    if (!restraint.equals(AT_START) && !Objects.equals(note, saved)) {
      memory.save(note); // Keeps C3.
      saved = note;
    }
    replica.accept(restraint);
    Optional<Note> open = Optional.ofNullable(note).filter(each -> !each.isApart);
    awaited = open.map(Note::missing).filter(_ -> leaderlessNanos >= LEADERLESS_NANOS);
    silence =
        open.filter(each -> each.missing == null && silentNanos >= SILENCE_NANOS).map(_ -> failure);
  }

  private Restrained restraint() {
    if (note == null || note.isApart) {
      return Restrained.NOT;
    }
    if (note.missing != null) {
      return new Restrained(false, note.missing.index()); // Keeps C1.
    }
    return hasFoundLeader || silentNanos >= SILENCE_NANOS ? Restrained.NOT : AT_START; // Keeps C2.
  }

  /** Asks the target, if that is due. */
  public void look() {
    Note asked = due();
    if (asked == null) {
      return;
    }
    try {
      Archive archive = archives.apply(identity);
      ArchiveEnd end = ArchiveEnd.of(archive);
      if (end == null || isLogged(end)) {
        looked(null, false);
      } else if (asked.isApart || end.index() <= asked.since.index()) {
        looked(null, asked.isApart || past.logged(end.index()).isPresent());
      } else if (contradicts(archive, asked.since)) {
        looked(null, true);
      } else {
        looked(end, false);
      }
    } catch (IOException e) {
      failed(e);
    }
  }

  private synchronized @Nullable Note due() {
    boolean isOpen = note != null && (note.isApart || !hasLooked); // Keeps C4.
    return isOpen && time.monotonicNanos() - nextLookNanos >= 0 ? note : null;
  }

  private synchronized void looked(@Nullable ArchiveEnd lacked, boolean isApart)
      throws IOException {
    Note open = note;
    if (open == null) {
      return;
    }
    // A target that has lost what it once showed does not make the folder current.
    ArchiveEnd missing =
        lacked == null || (open.missing != null && open.missing.index() > lacked.index())
            ? open.missing
            : lacked;
    if (isApart) {
      note = apart(open);
    } else {
      note =
          missing == null || has(missing)
              ? null
              : new Note(open.since, missing, open.wasBlind, false);
    }
    hasLooked = true;
    nextLookNanos = time.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(Policy.INSPECT_MILLIS);
    publish();
  }

  private synchronized void failed(IOException cause) {
    failure = String.valueOf(cause.getMessage());
    nextLookNanos = time.monotonicNanos() + RETRY_NANOS;
  }

  private boolean isLogged(ArchiveEnd end) throws IOException {
    return past.logged(end.index()).filter(end::is).isPresent();
  }

  /**
   * If the log has dropped that index, the terms tell: a cluster that went back in time began a new
   * one after the entry was made.
   */
  private boolean has(ArchiveEnd end) throws IOException {
    Optional<ByteBuffer> record = past.logged(end.index());
    if (record.isPresent()) {
      return end.is(record.get());
    }
    return end.index() <= past.appliedIndex()
        && past.termStarts().stream()
            .noneMatch(start -> start.index() <= end.index() && start.hlc() > end.hlc());
  }

  /** Whether the archive has another entry in this place: the two histories had parted by then. */
  private static boolean contradicts(Archive archive, Position own) {
    try {
      List<LogPiece> first = LogPiece.listFrom(archive, own.index(), 1);
      if (first.isEmpty() || first.getFirst().first() > own.index()) {
        return false;
      }
      LogPiece piece = first.getFirst();
      Entry entry =
          EntryCodec.decode(piece.read(archive).records().get((int) (own.index() - piece.first())));
      return entry.id().term() != own.term() || Hlc.millis(entry.hlc()) != Hlc.millis(own.hlc());
    } catch (IOException e) {
      return false; // Damage or a wrong key must not hide what the names have shown.
    }
  }
}
