package dev.palisade.kv.edge.admission;

import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.store.StateSize;
import dev.palisade.proto.kv.Error;
import dev.palisade.raft.clock.TimeSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Whether the leader has room for more data. It refuses new data while its disk can still take what
 * makes room: deletions, compactions and releases. But first a put waits until dead data is
 * reclaimed. No operator is needed to accept data again. Thread-safe.
 */
public final class Space {
  /** What is still accepted, from the most to the least. */
  public enum Level {
    /** Everything. */
    ENOUGH,
    /** Everything, but puts wait. */
    RECLAIMING,
    /** Everything but puts. */
    NO_NEW_DATA,
    /** Reads, renewals, and what makes room. */
    READ_ONLY;

    public boolean isFull() {
      return isWorseThan(RECLAIMING);
    }

    public boolean isWorseThan(Level other) {
      return compareTo(other) > 0;
    }

    Level orWorse(Level other) {
      return isWorseThan(other) ? this : other;
    }
  }

  /**
   * What a node finds at one moment.
   *
   * @param mayCutHistory whether its settings let it drop young revisions for lack of room
   */
  public record Measurement(
      DiskBudget disk, StateBudget state, StateSize files, boolean mayCutHistory) {
    static final Measurement NONE = new Measurement(DiskBudget.UNKNOWN, StateBudget.NONE);

    /** etcd's standard alert fires above this share of the quota. */
    private static final double ALERT_FROM = 0.95;

    /** Of a store that keeps no dead data. */
    public Measurement(DiskBudget disk, StateBudget state) {
      this(disk, state, StateSize.NONE, true);
    }

    /** The budget with the least room; it need not have the largest share. */
    SpaceBudget tightest() {
      return state.roomBytes() < disk.roomBytes() ? state : disk;
    }

    boolean isTight() {
      return share() >= TIGHT_FROM;
    }

    /** See {@link SpaceBudget#share}. */
    public double share() {
      return Math.max(disk.share(), state.share());
    }

    /** Another share that ends at 1. It grows evenly with the bytes, as a forecast needs it. */
    public double filled() {
      return tightest() instanceof DiskBudget && disk.sizeBytes() > 0
          ? 1 - (double) disk.roomBytes() / disk.sizeBytes()
          : state.share();
    }

    /**
     * How large the state can get. Near the end of the disk's room it is less, so that the alert
     * also fires in time if other files fill the disk beside a tiny state.
     */
    public long quotaBytes() {
      long ofDisk =
          disk.share() >= ALERT_FROM
              ? (long) (state.usedBytes() / disk.share())
              : state.usedBytes() + disk.roomBytes();
      return state.limitBytes() > 0 ? Math.min(state.limitBytes(), ofDisk) : ofDisk;
    }
  }

  /** From this share on, a node reclaims dead data before any put has to wait for that. */
  public static final double TIGHT_FROM = 0.7;

  private static final long RETRY_MILLIS = 10_000;

  /** A caller that waits gets this only at its deadline. */
  private static final Error NOT_YET =
      WireErrors.noSpaceYet(
          "this node has no room for new data yet: it measures the latest puts, or reclaims dead data");

  /** An older measurement says nothing about a disk. */
  private static final long VALID_NANOS = 30_000_000_000L;

  /** What the rows of a put take beside its key and value. */
  private static final long PUT_BYTES = 256;

  /** The second measurement after a command has seen its effect. */
  private static final int LOOKS_TO_SEE = 2;

  /**
   * A measurement, and what follows from it.
   *
   * @param seenBytes the part of {@link #admittedBytes} that it has seen
   * @param isCurrent false before the first measurement, and once they have ceased
   */
  private record View(
      Measurement measured,
      Level ofDisk,
      Level ofState,
      boolean mayFindRoom,
      boolean cutsHistory,
      long seenBytes,
      boolean isCurrent) {
    static View outdated(StateBudget state, long seenBytes) {
      Level ofState = state.roomBytes() > 0 ? Level.ENOUGH : Level.NO_NEW_DATA;
      Measurement rest = new Measurement(DiskBudget.UNKNOWN, state);
      return new View(rest, Level.ENOUGH, ofState, false, false, seenBytes, false);
    }

    Level level() {
      return ofDisk.orWorse(ofState);
    }
  }

  private final TimeSource time;
  private final ReclaimPlan plan = new ReclaimPlan();
  private volatile View view = View.outdated(StateBudget.NONE, 0);
  private volatile Level ofMajority = Level.ENOUGH;
  private volatile boolean hasPeerWithoutRoom;

  /** Of all puts so far. They arrive faster than the usage is measured. */
  private final AtomicLong admittedBytes = new AtomicLong();

  private volatile boolean hasRefused;
  private final AtomicBoolean largePutWaits = new AtomicBoolean();
  private final AtomicInteger looksToSeeCompaction = new AtomicInteger();

  /** The admitted bytes at the last measurement. Later puts may not have reached the state yet. */
  private long admittedBefore;

  private long measuredNanos;

  public Space(TimeSource time) {
    this.time = time;
  }

  /** Takes a measurement, and returns this node's own level. Only for the thread that ticks. */
  public Level observe(Measurement now) {
    View before = view;
    measuredNanos = time.monotonicNanos();
    boolean isAfterPass = plan.observe(now, largePutWaits.getAndSet(false), measuredNanos);
    boolean cutsHistory =
        now.mayCutHistory()
            && (now.disk().needsShorterHistory() || now.state().needsShorterHistory())
            && (isAfterPass || before.cutsHistory() || !now.files().canReclaim());
    view =
        new View(
            now,
            levelOfDisk(now.disk(), before.ofDisk()),
            levelOf(now.state(), before.ofState()),
            plan.mayFindRoom(),
            cutsHistory,
            admittedBefore,
            true);
    admittedBefore = admittedBytes.get();
    looksToSeeCompaction.updateAndGet(looks -> Math.max(0, looks - 1));
    return view.level();
  }

  /** Other programs change a disk all the time, so a refusal ends only a step after it began. */
  private Level levelOfDisk(DiskBudget disk, Level before) {
    if (disk.isExhausted()) {
      return Level.READ_ONLY;
    }
    return before.isFull() && disk.roomBytes() <= disk.stepBytes()
        ? Level.NO_NEW_DATA
        : levelOf(disk, before);
  }

  private Level levelOf(SpaceBudget budget, Level before) {
    if (budget.roomBytes() > 0) {
      return Level.ENOUGH;
    }
    if (plan.mayFindRoom() && !plan.wasInVain() && !before.isFull()) {
      return Level.RECLAIMING;
    }
    return budget.isExhausted() ? Level.READ_ONLY : Level.NO_NEW_DATA;
  }

  /** Sets what the disks of a majority of the voters still accept. */
  public void observeMajority(Level level) {
    ofMajority = level;
  }

  /** Sets whether another member has said lately that its disk has no room. */
  public void observePeers(boolean isAnyWithoutRoom) {
    hasPeerWithoutRoom = isAnyWithoutRoom;
  }

  /**
   * Forgets the disks if the measurements have ceased. The operator's limit stays, and all further
   * puts count against it.
   */
  public void tick(long nowNanos) {
    View last = view;
    if (last.isCurrent() && nowNanos - measuredNanos > VALID_NANOS) {
      view = View.outdated(last.measured().state(), last.seenBytes());
      ofMajority = Level.ENOUGH;
      hasPeerWithoutRoom = false;
    }
  }

  public ReclaimPlan plan() {
    return plan;
  }

  public Measurement measured() {
    return view.measured();
  }

  /** What is accepted now. */
  public Level level() {
    return view.level().orWorse(ofMajority);
  }

  /** The full size of all puts that this node has admitted. */
  public long admittedBytes() {
    return admittedBytes.get();
  }

  /** Whether a command was refused for lack of room since {@link #forgetRefusals}. */
  public boolean hasRefused() {
    return hasRefused;
  }

  public void forgetRefusals() {
    hasRefused = false;
  }

  /** What this node's disk alone would accept. */
  public Level diskLevel() {
    return view.ofDisk();
  }

  /** Whether young revisions are compacted too. */
  public boolean cutsHistory() {
    return view.cutsHistory();
  }

  /** Whether a history without a bound is cut, because it would fill another member's disk. */
  public boolean cutsHistoryForPeer() {
    return hasPeerWithoutRoom && measured().mayCutHistory();
  }

  /** Whether the log may stay for an archive. The last pass before a refusal drops it. */
  public boolean hasRoomForBacklog() {
    DiskBudget disk = measured().disk();
    return disk.roomBytes() > disk.stepBytes();
  }

  /** How much one command may write to record its deletions. */
  public long deletionBytes() {
    DiskBudget disk = measured().disk();
    return disk.sizeBytes() == 0 ? SpaceBudget.UNLIMITED : Math.max(1, disk.freeBytes() / 2);
  }

  /** How much room there is, for people. */
  public String describe() {
    return ofMajority.isWorseThan(view.level())
        ? "too few of the voters that keep up have room on their disks"
        : measured().tightest().describe();
  }

  /** Counts a command of this size against the room, until a measurement has seen it. */
  public void admitted(Command command, long bytes) {
    long puts = command instanceof Command.Write write ? putsIn(write.root()) : 0;
    if (puts > 0) {
      admittedBytes.addAndGet(bytes + puts * PUT_BYTES);
    } else if (command instanceof Command.Compact) {
      looksToSeeCompaction.set(LOOKS_TO_SEE);
    }
  }

  /** The error for a command of this size that is not accepted now; null if it is. */
  public @Nullable Error refusal(Command command, long bytes) {
    View now = view;
    Level level = now.level().orWorse(ofMajority);
    if (level == Level.ENOUGH) {
      return bringsData(command) ? refusalOfPut(now, bytes) : null;
    }
    if (makesRoom(command)) {
      return null;
    }
    if (level != Level.READ_ONLY && !bringsData(command)) {
      return null;
    }
    boolean isReclaiming = !level.isFull() || (now.level().isFull() && now.mayFindRoom());
    return isReclaiming || hasJustCompacted(now) ? NOT_YET : noRoom("");
  }

  private @Nullable Error refusalOfPut(View now, long bytes) {
    DiskBudget disk = now.measured().disk();
    StateBudget state = now.measured().state();
    long largest = Math.min(disk.largestPutBytes(), state.largestPutBytes());
    if (bytes > largest) {
      largePutWaits.set(true);
      return now.mayFindRoom() || hasJustCompacted(now)
          ? NOT_YET
          : noRoom(" of %,d bytes".formatted(bytes));
    }
    long unseen = admittedBytes.get() - now.seenBytes();
    // The disk gets each put twice: in the log, and in the state.
    if (unseen + bytes <= largest && takes(disk, 2 * unseen) && takes(state, unseen)) {
      return null;
    }
    return now.isCurrent() ? NOT_YET : noRoom(" after the puts since its last measurement");
  }

  /** With less than a step, the last puts would trickle in for long. */
  private static boolean takes(SpaceBudget budget, long unseenBytes) {
    return unseenBytes <= Math.max(budget.roomBytes(), budget.stepBytes());
  }

  private boolean hasJustCompacted(View now) {
    return now.isCurrent() && looksToSeeCompaction.get() > 0;
  }

  private Error noRoom(String which) {
    hasRefused = true;
    return WireErrors.diskFull(
        "this node has no room for new data%s: %s; delete keys and compact, or give it more room"
            .formatted(which, describe()),
        RETRY_MILLIS);
  }

  private static long putsIn(Step step) {
    return switch (step) {
      case Step.Put _ -> 1;
      case Step.Choice choice -> Math.max(putsIn(choice.success()), putsIn(choice.failure()));
      case Step.Delete _, Step.Get _, Step.Range _, Step.OfFence _ -> 0;
    };
  }

  private static long putsIn(List<Step> steps) {
    long puts = 0;
    for (Step step : steps) {
      puts += putsIn(step);
    }
    return puts;
  }

  private static boolean bringsData(Command command) {
    return command instanceof Command.Write write && write.root().has(Step.Put.class::isInstance);
  }

  /**
   * Whether it deletes something or gives it back. A new client needs a session for that, and the
   * number of sessions is limited.
   */
  private static boolean makesRoom(Command command) {
    return command instanceof Command.Delete
        || command instanceof Command.Compact
        || command instanceof Command.Release
        || command instanceof Command.Unprotect
        || command instanceof Command.OpenSession
        || command instanceof Command.CloseSession
        || command instanceof Command.RevokeLease
        || command instanceof Command.RevokeLeases
        || command instanceof Command.Leave
        || command instanceof Command.Freeing
        || command instanceof Command.RemoveQuota
        || command instanceof Command.DropRole
        || command instanceof Command.DropPrincipal
        || command instanceof Command.DropCredential
        || (command instanceof Command.ChangeAccessIf access && makesRoom(access.change()))
        || (command instanceof Command.Txn txn
            && !txn.root().has(step -> step instanceof Step.Put || step instanceof Step.TakeFence));
  }
}
