package dev.palisade.kv.edge.watch;

import dev.palisade.kv.edge.read.RefusedReads;
import dev.palisade.kv.state.ChangeReader;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.proto.kv.Error;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads a part of the history, for all watches that lack revisions from about the same one on. */
final class WatchReading implements StoreReads.Read {
  private final long fromRevision;
  private final ChangeReader.Wanted wanted;
  private final long enoughBytes;
  private final long partBytes;
  private final List<Watch> checked;
  private final RefusedReads refusedReads;
  private final LinkedHashMap<Watch, Error> refusals = new LinkedHashMap<>();
  private ChangeReader.@Nullable Part part;
  private long compactedRevision;
  private boolean crossesJump;

  /** The view lacks the changes up to this revision. */
  private long lostRevision;

  /**
   * Will read what the present watches of the index want.
   *
   * @param checked the watches for which {@link #refusalOf} will be called
   */
  WatchReading(
      long fromRevision,
      WatchIndex watches,
      List<Watch> checked,
      RefusedReads refusedReads,
      WatchSizes sizes) {
    this.fromRevision = fromRevision;
    wanted = watches.wanted();
    // What a stream does not take at once would be read again.
    long burstBytes =
        checked.stream().mapToLong(each -> each.stream().burstBytes()).max().orElse(0);
    enoughBytes =
        Math.max(burstBytes, Math.max(1, watches.interests()) * WatchStream.MOST_WAITING_BYTES);
    partBytes = Math.max(burstBytes, sizes.readBytes());
    this.checked = checked;
    this.refusedReads = refusedReads;
  }

  @Override
  public long fromRevision() {
    return fromRevision;
  }

  @Override
  public boolean prepare(KvStateMachine machine) {
    long before = Math.max(fromRevision - 1, 1);
    long newest = machine.revision();
    if (newest < before) {
      return false;
    }
    compactedRevision = machine.compactedRevision();
    crossesJump = machine.ordinalOf(newest) - machine.ordinalOf(before) != newest - before;
    for (Watch watch : checked) {
      Error refusal = WatchAdmission.refusalOfToken(refusedReads, machine, watch);
      // A watch that started ahead of this node could not be checked then.
      refusal = refusal != null ? refusal : WatchAdmission.refusalIfSkipped(machine, watch.next());
      if (refusal != null) {
        refusals.put(watch, refusal);
      }
    }
    return true;
  }

  @Override
  public boolean step(ChangeReader changes, Runnable pause) {
    lostRevision = changes.compactedRevision();
    long from = Math.max(fromRevision, lostRevision + 1);
    part = changes.read(from, wanted, partBytes, enoughBytes, pause);
    return true;
  }

  ChangeReader.Part part() {
    return Objects.requireNonNull(part);
  }

  /** Whether a compaction or a jump may have taken revisions that a watch needs. */
  boolean hasGap() {
    return fromRevision <= lostRevision || crossesJump;
  }

  /** Why a watch cannot continue; null if it can. */
  @Nullable Error refusalOf(Watch watch) {
    return watch.next() <= lostRevision
        ? WireWatches.compacted(watch.next(), compactedRevision)
        : refusals.get(watch);
  }
}
