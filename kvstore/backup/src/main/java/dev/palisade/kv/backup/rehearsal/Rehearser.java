package dev.palisade.kv.backup.rehearsal;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Names;
import dev.palisade.kv.backup.rehearsal.RehearsingNode.Result;
import dev.palisade.raft.clock.TimeSource;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Restores the newest moment of the archive at an interval, and compares it with the state that
 * this node had. A passive actor whose turns wait for the archive and the restore.
 *
 * <p>H1: only a leader begins a rehearsal, but it goes on after an election. H2: the report says
 * that one runs, so the next leader begins none.
 */
public final class Rehearser {
  /** Enough for minutes, by which the archive may be behind. */
  private static final int MOST_REFERENCES = 1_024;

  private final Archive archive;
  private final RehearsingNode node;
  private final TimeSource time;

  /** States of this node since a rehearsal became due, by their indexes. */
  private final TreeMap<Long, Reference> references = new TreeMap<>();

  private volatile RehearsalSchedule schedule;

  /** What this node last read or wrote. Its schedule is ahead of that while writes fail. */
  private RehearsalReport stored = RehearsalReport.NONE;

  /** The report before the last that this node made. Its put may take effect again later. */
  private RehearsalReport replaced = RehearsalReport.NONE;

  private OptionalLong readAtMillis = OptionalLong.empty();
  private long pollAtMillis;
  private String suspected = "";

  public Rehearser(Archive archive, RehearsingNode node, TimeSource time, long intervalMillis) {
    this.archive = archive;
    this.node = node;
    this.time = time;
    pollAtMillis = nowMillis();
    schedule = new RehearsalSchedule(intervalMillis, RehearsalReport.NONE, pollAtMillis);
  }

  /** The last success of any node, with its age now. Any thread. */
  public RehearsalReport.Success success() {
    return schedule.success(nowMillis());
  }

  /** A sentence if the last rehearsal failed, or one is overdue; otherwise empty. Any thread. */
  public String problem() {
    return schedule.problem(nowMillis());
  }

  /**
   * Runs a turn. Call it a few times a second.
   *
   * @return the report, if this turn has rehearsed
   * @throws IOException if the archive fails before a rehearsal begins; later turns try again
   */
  public Optional<RehearsalReport> runOnce() throws IOException {
    if (nowMillis() >= pollAtMillis) {
      poll();
    }
    if (!schedule.isDue(nowMillis())) {
      references.clear();
      return Optional.empty();
    }
    Optional<Reference> newest = newestRestorable();
    if (newest.isEmpty()) {
      return Optional.empty();
    }
    poll(); // Keeps H2.
    if (!schedule.isDue(nowMillis())) {
      return Optional.empty();
    }
    rehearse(newest.get());
    return Optional.of(schedule.report());
  }

  private void poll() throws IOException {
    long began = nowMillis();
    pollAtMillis = began + schedule.pollMillis();
    RehearsalReport found = RehearsalReport.read(archive);
    if (found.isRunning() && found.isSame(replaced)) {
      save();
    } else if (!found.isSame(stored)) {
      long now = nowMillis();
      OptionalLong mostAge =
          readAtMillis.isEmpty() ? readAtMillis : OptionalLong.of(now - readAtMillis.getAsLong());
      schedule = schedule.after(found, now, time.wallMillis(), mostAge);
      stored = found;
    } else if (!schedule.report().isSame(stored)) {
      save();
    }
    readAtMillis = OptionalLong.of(began);
  }

  private Optional<Reference> newestRestorable() throws IOException {
    node.reference()
        .filter(now -> now.index() > 0)
        .ifPresent(now -> references.put(now.index(), now));
    if (references.size() > MOST_REFERENCES) {
      references.pollFirstEntry();
    }
    Map.Entry<Long, Reference> newest = references.floorEntry(node.restorableIndex()); // Keeps H1.
    if (newest == null) {
      return Optional.empty();
    }
    long index = newest.getKey();
    Reference reference = newest.getValue();
    references.headMap(index, true).clear();
    // A real restore would begin with the newest base, which may also be the repair of an older
    // one.
    return hasBaseFrom(index + 1) ? Optional.empty() : Optional.of(reference);
  }

  private boolean hasBaseFrom(long index) throws IOException {
    return archive.list(Names.BASES, Names.of(Names.BASES, index), 100).stream()
        .anyMatch(item -> Names.numbers(item.name()).length > 0);
  }

  private void rehearse(Reference reference) {
    int attempts = schedule.report().attempts() + 1;
    report(success(), attempts, true, schedule.report().failure()); // Keeps H2.
    long began = nowMillis();
    Optional<String> failure = judge(reference, node.restore(reference.index(), this::renew));
    if (failure.isPresent()) {
      report(success(), attempts, false, failure.get());
    } else {
      suspected = "";
      report(new RehearsalReport.Success(reference.index(), 0, nowMillis() - began), 0, false, "");
    }
  }

  private void renew() {
    if (nowMillis() - schedule.reportedAtMillis() >= schedule.pollMillis()) {
      report(success(), schedule.report().attempts(), true, schedule.report().failure());
    }
  }

  /** Returns why the rehearsal failed, if it did, and asks for the repair. */
  private Optional<String> judge(Reference reference, Result result) {
    return switch (result) {
      case Result.Restored(String hash) -> reference.mismatch(hash).map(this::renewBase);
      case Result.Unusable(String why) -> Optional.of(renewBase(why));
      case Result.Failed(String why) -> Optional.of(why);
      case Result.Damaged(String object, String why) -> {
        // An object can be intact by itself, and still not fit the others.
        boolean persists = object.equals(suspected);
        suspected = object;
        node.suspect(object);
        yield Optional.of(persists ? renewBase(why) : why + "; the leader repairs it");
      }
    };
  }

  private String renewBase(String why) {
    node.renewBase();
    return why + "; the leader sends a new snapshot";
  }

  private void report(
      RehearsalReport.Success success, int attempts, boolean isRunning, String failure) {
    RehearsalReport next =
        new RehearsalReport(
            schedule.report().serial() + 1,
            time.wallMillis(),
            success,
            attempts,
            isRunning,
            failure);
    replaced = schedule.report();
    schedule = new RehearsalSchedule(schedule.intervalMillis(), next, nowMillis());
    save();
  }

  private void save() {
    try {
      if (hasBaseFrom(0)) { // An empty mount point must stay empty.
        schedule.report().write(archive);
        stored = schedule.report();
      }
    } catch (IOException _) {
      // A full target can still be restored. Shipping warns of it, and the next poll tries again.
    }
  }

  private long nowMillis() {
    return Math.floorDiv(time.monotonicNanos(), 1_000_000);
  }
}
