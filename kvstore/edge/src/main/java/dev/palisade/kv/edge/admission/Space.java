package dev.palisade.kv.edge.admission;

import static java.util.Comparator.comparingDouble;

import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Step;
import dev.palisade.proto.kv.Error;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Whether the leader has room for more data. It refuses new data long before its disk is full, so
 * that the log can still take what makes room: deletions, compactions and releases. It needs no
 * operator to accept data again. Thread-safe.
 */
public final class Space {
  /** What is still accepted. */
  public enum Level {
    /** Everything. */
    ENOUGH,
    /** Everything but puts. */
    NO_NEW_DATA,
    /** Reads, renewals, and what makes room. Another node should lead. */
    READ_ONLY
  }

  /**
   * A resource that can be used up.
   *
   * @param name as an operator knows it
   */
  public record Usage(String name, long usedBytes, long limitBytes) {
    /** The store rewrites its files in parts of at most about this size. */
    private static final long MOST_PART_BYTES = 512L << 20;

    /** For the log and the memtables, which grow meanwhile. */
    private static final long MOST_MARGIN_BYTES = 128L << 20;

    /**
     * The usage of a disk that has the state on it. The store must write new files before it can
     * delete old ones, also to free the space of deleted keys. If a tenth of the disk is too little
     * for that, the rest counts as used, up to 90 %: so it stops puts, but no other writes.
     */
    public static Usage ofDisk(long usedBytes, long allBytes, long stateBytes) {
      return ofDisk(usedBytes, allBytes, stateBytes, 0);
    }

    /** The same, and it keeps this much free to record the ends of leases. */
    public static Usage ofDisk(long usedBytes, long allBytes, long stateBytes, long leaseBytes) {
      long toRewrite =
          leaseBytes
              + 2 * Math.min(stateBytes, MOST_PART_BYTES)
              + Math.min(stateBytes, MOST_MARGIN_BYTES);
      long counted = Math.min(usedBytes + toRewrite - allBytes / 10, allBytes - allBytes / 10);
      return counted > usedBytes
          ? new Usage("disk (with the room to rewrite the state)", counted, allBytes)
          : new Usage("disk", usedBytes, allBytes);
    }

    double share() {
      return limitBytes <= 0 ? 0 : (double) usedBytes / limitBytes;
    }
  }

  /**
   * From this share on, young revisions are compacted too. The store frees space with a delay, so
   * this is well before the leader refuses data.
   */
  public static final double SHORT_HISTORY_FROM = 0.7;

  private static final double NO_NEW_DATA_FROM = 0.85;
  private static final double READ_ONLY_FROM = 0.95;

  /**
   * How far the usage must fall below a threshold before the limit ends, so that it does not begin
   * again at once.
   */
  private static final double DISTANCE = 0.03;

  private static final long RETRY_MILLIS = 10_000;

  /** By then the recent puts have been measured. */
  private static final long MEASURED_MILLIS = 1_000;

  /**
   * The level, and the resource that caused it.
   *
   * @param refusal shared by all calls that are refused until the next measurement; null if none
   *     are
   * @param tightest the resource with the fewest bytes left for puts; it need not be the fullest
   * @param dataUpTo no further put begins once {@link #admittedBytes} has reached this
   * @param fullAt nor one that would take it beyond this
   */
  private record View(
      Level level,
      Usage scarcest,
      @Nullable Error refusal,
      Usage tightest,
      long dataUpTo,
      long fullAt) {}

  private static final Usage UNMEASURED = new Usage("disk", 0, 0);

  private volatile View view =
      new View(Level.ENOUGH, UNMEASURED, null, UNMEASURED, Long.MAX_VALUE, Long.MAX_VALUE);

  /** Of all puts so far. They arrive faster than the usage is measured. */
  private final AtomicLong admittedBytes = new AtomicLong();

  /** The same at the previous measurement. Later puts may not have reached the state yet. */
  private long admittedBefore;

  private volatile long freeDiskBytes = Long.MAX_VALUE;

  public void observeFreeDisk(long bytes) {
    freeDiskBytes = bytes;
  }

  /** How much one command may write to record its deletions. */
  public long deletionBytes() {
    return Math.max(1, freeDiskBytes / 2);
  }

  /** Sets the current usage of the resources, and returns the new level. One caller at a time. */
  public Level observe(List<Usage> usages) {
    View before = view;
    Usage scarcest = before.scarcest();
    double most = -1;
    for (Usage each : usages) {
      if (each.share() > most) {
        most = each.share();
        scarcest = each;
      }
    }
    boolean wasReadOnly = before.level() == Level.READ_ONLY;
    boolean wasLimited = before.level() != Level.ENOUGH;
    Level now = Level.ENOUGH;
    if (most >= READ_ONLY_FROM - (wasReadOnly ? DISTANCE : 0)) {
      now = Level.READ_ONLY;
    } else if (most >= NO_NEW_DATA_FROM - (wasLimited ? DISTANCE : 0)) {
      now = Level.NO_NEW_DATA;
    }
    view =
        new View(
            now,
            scarcest,
            now == Level.ENOUGH ? null : noRoom(scarcest),
            usages.stream()
                .filter(each -> each.limitBytes() > 0)
                .min(
                    comparingDouble(
                        each -> NO_NEW_DATA_FROM * each.limitBytes() - each.usedBytes()))
                .orElse(scarcest),
            admittedAt(NO_NEW_DATA_FROM, usages),
            admittedAt(1, usages));
    admittedBefore = admittedBytes.get();
    return now;
  }

  /** The value of {@link #admittedBytes} at which the first resource may reach this share. */
  private long admittedAt(double share, List<Usage> usages) {
    return usages.stream()
        .filter(each -> each.limitBytes() > 0)
        .mapToLong(each -> admittedBefore + (long) (share * each.limitBytes()) - each.usedBytes())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Counts a command of this size against the room, until a measurement has seen it. */
  public void admitted(Command command, long bytes) {
    if (bringsData(command)) {
      admittedBytes.addAndGet(bytes);
    }
  }

  /** What is accepted now. */
  public Level level() {
    return view.level();
  }

  /** How much of the scarcest resource is used, from 0 to 1. */
  public double used() {
    return view.scarcest().share();
  }

  /** The resource of which the largest share is used. */
  public Usage scarcest() {
    return view.scarcest();
  }

  /** Why there is too little room, for people. */
  public String describe() {
    return describe(view.scarcest());
  }

  private static String describe(Usage scarcest) {
    return "%.0f %% of the %s is used: %,d of %,d bytes"
        .formatted(
            100 * scarcest.share(), scarcest.name(), scarcest.usedBytes(), scarcest.limitBytes());
  }

  /** The error for a command of this size that is not accepted now; null if it is. */
  public @Nullable Error refusal(Command command, long bytes) {
    View now = view;
    if (now.level() == Level.ENOUGH) {
      long admitted = admittedBytes.get();
      boolean fits = admitted <= now.dataUpTo() && admitted + bytes <= now.fullAt();
      return fits || !bringsData(command) ? null : tooLittleRoom(now.tightest(), bytes);
    }
    if (makesRoom(command)) {
      return null;
    }
    return now.level() == Level.NO_NEW_DATA && !bringsData(command) ? null : now.refusal();
  }

  private static Error noRoom(Usage scarcest) {
    return WireErrors.diskFull(
        "this node has no room for new data: %s; delete keys and compact, or give it more room"
            .formatted(describe(scarcest)),
        RETRY_MILLIS);
  }

  private static Error tooLittleRoom(Usage scarcest, long bytes) {
    return WireErrors.diskFull(
        ("this node has no room for new data of %,d bytes: %s, without the latest puts; delete keys"
                + " and compact, or give it more room")
            .formatted(bytes, describe(scarcest)),
        MEASURED_MILLIS);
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
