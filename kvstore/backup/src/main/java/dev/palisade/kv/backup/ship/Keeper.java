package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.LogPiece;
import dev.palisade.raft.clock.TimeSource;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks after the archive, beside the {@link Shipper}. On the leader it checks and repairs it,
 * sends snapshots, and deletes what has expired. On other nodes it only finds out what can be
 * restored, so that they keep the log that they would have to send. A passive actor whose turns
 * wait for the archive; all other methods are for any thread.
 */
public final class Keeper {
  private static final int MOST_SUSPECTS = 100;

  /**
   * What this node last saw in the target.
   *
   * @param endIndex the last entry of any object
   * @param scrubbedIndex every object was read after this entry had been applied
   */
  public record Look(long nanos, long endIndex, long scrubbedIndex) {}

  private final Source source;
  private final Archive archive;
  private final TimeSource time;
  private final Policy policy;
  private final OwnLog log;
  private final Inventory inventory = new Inventory();
  private final Damage damage = new Damage();
  private final LastSeen lastSeen;
  private final Inspection inspection;
  private final LogRepair repair;
  private final BaseSender bases;
  private final Expiry expiry;
  private final Scrub scrub;
  private final Shipper shipper;
  private final Timer nextInspection;
  private final Timer nextReading;
  private final Attempts checks;
  private final Attempts deletions;
  private final Attempts writes;
  private final Attempts reports;
  private final Attempts scrubs;
  private final Queue<String> suspects = new ArrayBlockingQueue<>(MOST_SUSPECTS);
  private final AtomicBoolean distrustsBase = new AtomicBoolean();

  /** The term that this node leads; 0 if it does not lead. */
  private long term;

  private boolean isReportDue;

  /** Counts until this node has inspected the archive itself. */
  private volatile @Nullable Restorable reported = Restorable.NOTHING;

  private volatile @Nullable Look look;
  private volatile long neededFrom;

  public Keeper(
      Source source, Archive archive, TimeSource time, Policy policy, LastSeen.Memory memory) {
    this.source = source;
    this.archive = archive;
    this.time = time;
    this.policy = policy;
    log = new OwnLog(source);
    Ownership ownership = new Ownership(source, archive);
    lastSeen = new LastSeen(memory, archive, time, policy.keepMillis());
    inspection = new Inspection(ownership, inventory, damage, lastSeen);
    repair = new LogRepair(log, archive, inventory, damage);
    bases = new BaseSender(source, archive, time, policy, inspection, damage);
    expiry = new Expiry(ownership, inspection, inventory);
    scrub = new Scrub(inspection, repair, time, policy);
    nextInspection = new Timer(time);
    nextReading = new Timer(time);
    checks = new Attempts(time);
    deletions = new Attempts(time);
    writes = new Attempts(time);
    reports = new Attempts(time);
    scrubs = new Attempts(time);
    shipper = new Shipper(source, archive, time, policy, this);
  }

  /** It needs turns of its own. */
  public Shipper shipper() {
    return shipper;
  }

  /** The moments that were checked and have not expired. */
  public Restorable restorable() {
    Restorable all = Objects.requireNonNullElse(reported, inventory.restorable());
    long horizon = Math.min(all.hlc(), (time.wallMillis() - policy.keepMillis()) << 16);
    return new Restorable(Math.max(all.fromHlc(), horizon), all.hlc(), all.index());
  }

  public long restorableIndex() {
    return restorable().index();
  }

  /** Whether this node leads and continues the archive, and has nothing left to repair. */
  public boolean isInOrder() {
    return source.leadingTerm() != 0
        && shipper.isOwner()
        && reported == null
        && damage.warning().isEmpty();
  }

  /** From this index on, the log may have to be sent, or sent again. */
  public long neededFrom() {
    return neededFrom;
  }

  /** Null before the first one, and while the archive has entries that this node lacks. */
  public @Nullable Look look() {
    return look;
  }

  /** Why this node cannot use the target; empty if it can. */
  public String problem() {
    return Stream.of(shipper.attempts(), checks, writes, deletions, reports, scrubs)
        .map(Attempts::problem)
        .filter(problem -> !problem.isEmpty())
        .findFirst()
        .orElse("");
  }

  public List<String> warnings() {
    return Stream.of(lastSeen.warning(), damage.warning(), scrub.warning())
        .flatMap(Optional::stream)
        .toList();
  }

  /** How often this node has made a damaged archive whole. */
  public long repairs() {
    return damage.repairs();
  }

  /** Has this object read again, and repaired if it is damaged. */
  public void suspect(String object) {
    var _ = suspects.offer(object);
  }

  /** Has the newest base replaced by one that shares no file with it. */
  public void renewBase() {
    distrustsBase.set(true);
  }

  void inspectSoon() {
    nextInspection.ring();
  }

  void sent(LogPiece piece) {
    inventory.add(piece);
  }

  /** Runs a turn, and returns whether the next is due at once. Call it several times a second. */
  public boolean runOnce() {
    long leading = source.leadingTerm();
    if (leading != term) {
      begin(leading);
    }
    bases.accept(term);
    // A turn that finds damage ends before the repair, so that the node can log it.
    if (checks.run(term == 0 ? this::follow : this::check)) {
      return true;
    }
    if (term == 0 || checks.hasFailed() || !shipper.isOwner()) {
      return false;
    }
    boolean hasDeleted = deletions.run(this::expire);
    boolean hasWritten = writes.run(this::write);
    reports.run(this::report);
    if (!hasWritten) {
      scrubs.run(this::scrub);
    }
    return hasDeleted || hasWritten;
  }

  private void begin(long leading) {
    term = leading;
    reported = restorable();
    bases.forget();
    expiry.forget();
    inspection.forget();
    damage.forget();
    scrub.adopt(scrub.progress());
    Stream.of(checks, deletions, writes, reports, scrubs).forEach(Attempts::reset);
    nextInspection.ring();
    nextReading.ring();
  }

  /** A follower inspects the archive only if the leader's report is missing or old. */
  private boolean follow() throws IOException {
    if (!nextReading.isDue()) {
      return inspection.readNext();
    }
    Report report = readReport();
    if (report != null
        && Math.abs(time.wallMillis() - report.writtenMillis()) < policy.inspectMillis() * 3 / 2
        && lastSeen.warning().isEmpty()) {
      relyOn(report.restorable());
      lastSeen.saw(report.base());
      neededFrom = report.restorable().index();
      look = new Look(time.monotonicNanos(), neededFrom, report.scrub().passedIndex());
    } else if (nextInspection.isDue() || inspection.endIndex() == 0) {
      damage.forget();
      long applied = source.appliedIndex();
      String objection = inspect(report);
      if (objection != null && inspection.endIndex() <= applied) {
        relyOn(Restorable.NOTHING);
        throw new Ownership.RefusedException(objection);
      }
    }
    nextReading.set(policy.inspectMillis() / 3);
    return false;
  }

  private boolean check() throws IOException {
    readSuspects();
    if (!nextInspection.isDue()) {
      // A new base is there sooner than the log of an older one is read.
      return inspection.isNewestBaseWhole() && inspection.readNext();
    }
    long sent = shipper.sentIndex();
    String objection = inspect(reported == null ? null : readReport());
    if (objection != null || inspection.endIndex() < sent) {
      shipper.lookAgain();
    }
    if (objection != null) {
      if (!checks.problem().isEmpty()) { // Until then, this leader may only lag behind the last.
        relyOn(Restorable.NOTHING);
      }
      throw new Ownership.RefusedException(objection);
    }
    isReportDue = true;
    return true;
  }

  /** Forgets what this node has found itself. */
  private void relyOn(Restorable moments) {
    reported = moments;
    inventory.clear();
    inspection.forget();
    damage.forget();
    bases.forget();
  }

  private void readSuspects() throws IOException {
    Base base = inventory.base();
    if (distrustsBase.getAndSet(false) && base != null) {
      bases.distrust(base);
      nextInspection.ring();
    }
    for (String object = suspects.peek(); object != null; object = suspects.peek()) {
      try {
        archive.get(object);
      } catch (Archive.DamagedException e) {
        damage.spoil(object);
      }
      scrub.beginAnew();
      nextInspection.ring();
      suspects.remove();
    }
  }

  /** Null unless it tells of a moment of this node's log. */
  private @Nullable Report readReport() throws IOException {
    Report report = Report.read(archive);
    if (report == null) {
      return null;
    }
    damage.spoiled().forEach(damage::unspoil);
    report.spoiled().forEach(damage::spoil);
    return report.isOf(log) ? report : null;
  }

  /** Returns why the archive is not this node's to continue, or null. */
  private @Nullable String inspect(@Nullable Report report) throws IOException {
    long nanos = time.monotonicNanos();
    nextInspection.set(policy.inspectMillis());
    try {
      if (reported != null) {
        scrub.adopt(report == null ? new Scrub.Progress(0, 0, 0, 0) : report.scrub());
        inventory.restOn(null);
        if (report != null) {
          inspection.adopt(report);
        }
      }
      Restorable before = inventory.restorable();
      String objection = inspection.run();
      nextInspection.postpone(policy.inspectMillis());
      if (objection != null) {
        look = null;
        nextInspection.ring();
        return objection;
      }
      Restorable after = inventory.restorable();
      if (after.fromHlc() != before.fromHlc()) {
        scrub.beginAnew();
      }
      reported = null;
      neededFrom =
          after.index() == 0
              ? inspection.endIndex()
              : Math.min(after.index(), inspection.endIndex());
      look = new Look(nanos, inspection.endIndex(), scrub.progress().passedIndex());
      return null;
    } catch (IOException e) {
      nextInspection.ring();
      throw e;
    }
  }

  /** Moments also expire while writes fail, so a full target drains. Log and clock must agree. */
  private boolean expire() throws IOException {
    long now = Math.min(log.hlcAt(source.appliedIndex()).orElse(0L), time.wallMillis() << 16);
    long next =
        writes.isFull() || reports.isFull() || shipper.attempts().isFull() ? bases.nextIndex() : 0;
    // An index of a later term could be that of the next leader's files.
    return expiry.step(now - (policy.keepMillis() << 16), source.leadingTerm() == term ? next : 0);
  }

  private boolean write() throws IOException {
    if (!inspection.hasUnread() && repair.step()) {
      return true;
    }
    if (damage.exists() && inspection.isNewestBaseWhole() && inventory.endOfGap() == 0) {
      damage.repaired();
      isReportDue = true;
    }
    return bases.step(inventory, shipper, this::inspectSoon);
  }

  private boolean report() throws IOException {
    if (isReportDue) {
      Restorable now = inventory.restorable();
      Base base = Objects.requireNonNullElse(inventory.base(), new Base(0, 0));
      long bytes =
          inventory.pieces().stream()
              .filter(piece -> piece.last() > base.index() && piece.last() <= now.index())
              .mapToLong(LogPiece::bytes)
              .sum();
      new Report(time.wallMillis(), now, base, bytes, scrub.progress(), damage.spoiled())
          .write(archive);
      isReportDue = false;
    }
    return false;
  }

  private boolean scrub() throws IOException {
    if (!damage.exists() && scrub.step(!bases.isSending())) {
      nextInspection.ring();
    }
    return false;
  }
}
