package dev.palisade.kv.backup.ship;

import dev.palisade.raft.clock.TimeSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Notices that writes do not reach the archive. It never uses the target, so it also speaks while a
 * request hangs. A passive actor.
 */
public final class LagWatch {
  private static final long SECOND = 1_000_000_000L;

  /** The promise of the manual. */
  private static final long MOST_WAIT_NANOS = 5 * SECOND;

  /** A new leader does not know yet what its predecessor sent. */
  private static final long FIRST_LOOK_MILLIS = 3_000;

  private final Source source;
  private final Keeper keeper;
  private final TimeSource time;
  private final long startedNanos;
  private final long inspectNanos;
  private final Timer firstLook;

  /** The applied index, by the time since the start. */
  private final TreeMap<Long, Long> applied = new TreeMap<>();

  /** No entry between the archive's end and this one is a write. */
  private long harmlessIndex;

  /** The first write that the archive lacks, if one was found. */
  private long waitingIndex;

  private long restorableHlc;
  private volatile long advancedNanos;
  private volatile String warning = "";

  public LagWatch(Source source, Keeper keeper, TimeSource time, Policy policy) {
    this.source = source;
    this.keeper = keeper;
    this.time = time;
    startedNanos = time.monotonicNanos();
    advancedNanos = startedNanos;
    inspectNanos = TimeUnit.MILLISECONDS.toNanos(policy.inspectMillis());
    firstLook = new Timer(time);
  }

  /** Runs a turn. Call it several times a second. */
  public void runOnce() throws IOException {
    long now = time.monotonicNanos();
    applied.put(now - startedNanos, source.appliedIndex());
    Long oldest = applied.floorKey(now - startedNanos - 5 * inspectNanos - MOST_WAIT_NANOS);
    if (oldest != null) {
      applied.headMap(oldest).clear();
    }
    long hlc = keeper.restorable().hlc();
    if (hlc > restorableHlc) {
      restorableHlc = hlc;
      advancedNanos = now;
    }
    // A node without a leader sends the log itself, once it has found the archive.
    if (source.leadingTerm() == 0 && (source.knowsLeader() || keeper.shipper().sentIndex() == 0)) {
      firstLook.set(FIRST_LOOK_MILLIS);
      warning =
          missesWhatTheLeaderSends()
              ? "this node does not find in the target what the leader should have sent; if the leader reports no problem, the nodes do not share the folder or bucket of backup-to"
              : "";
    } else {
      warning =
          lacksAWriteUpTo(appliedAt(now - MOST_WAIT_NANOS))
              ? "an acknowledged write has waited for more than 5 s to reach the archive; the target is slow or away, a snapshot must arrive first, or this machine is short of processor time"
              : "";
    }
  }

  /** Any thread. */
  public Optional<String> warning() {
    return Optional.of(warning).filter(text -> !text.isEmpty());
  }

  /**
   * The age of the newest restorable moment; without one, the time since the start. It also grows
   * if that moment has a timestamp from the future. Any thread.
   */
  public long ageMillis(Restorable restorable) {
    long since = restorable.index() == 0 ? startedNanos : advancedNanos;
    long stood = TimeUnit.NANOSECONDS.toMillis(time.monotonicNanos() - since);
    return restorable.index() == 0
        ? stood
        : Math.max(stood, time.wallMillis() - (restorable.hlc() >>> 16));
  }

  private boolean lacksAWriteUpTo(long overdue) throws IOException {
    Shipper shipper = keeper.shipper();
    if (!shipper.isOwner() && !firstLook.isDue()) {
      return false;
    }
    // Damage has a warning of its own.
    long restorable = keeper.restorableIndex();
    boolean hasBase =
        restorable >= shipper.skippedIndex() && (restorable > 0 || !firstLook.isDue());
    boolean countsSent = source.leadingTerm() == 0 || (shipper.isOwner() && hasBase);
    long safe = countsSent ? Math.max(restorable, shipper.sentIndex()) : restorable;
    harmlessIndex = Math.max(harmlessIndex, safe);
    if (waitingIndex <= harmlessIndex && harmlessIndex < overdue) {
      List<ByteBuffer> next = new OwnLog(source).records(harmlessIndex + 1, overdue, 1);
      long harmless = next.stream().takeWhile(record -> !OwnLog.isWrite(record)).count();
      harmlessIndex += harmless;
      waitingIndex = next.isEmpty() || harmless < next.size() ? harmlessIndex + 1 : 0;
    }
    return waitingIndex > harmlessIndex;
  }

  /** An idle leader sends once in an interval, and its report may be older than another one. */
  private boolean missesWhatTheLeaderSends() {
    Keeper.Look look = keeper.look();
    if (look == null || !source.knowsLeader()) {
      return false;
    }
    long patience = look.endIndex() == 0 ? inspectNanos / 2 : 3 * inspectNanos;
    return appliedAt(look.nanos() - patience) > look.endIndex();
  }

  private long appliedAt(long nanos) {
    Map.Entry<Long, Long> then = applied.floorEntry(nanos - startedNanos);
    return then == null ? 0 : then.getValue();
  }
}
