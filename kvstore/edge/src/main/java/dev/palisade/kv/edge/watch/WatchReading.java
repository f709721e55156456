package dev.palisade.kv.edge.watch;

import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.call.AnswerDelivery;
import dev.palisade.kv.edge.read.RangeReader;
import dev.palisade.kv.edge.read.RefusedReads;
import dev.palisade.kv.state.ChangeReader;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateView;
import dev.palisade.proto.kv.Error;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a part of the history from the store, for all watches that lack revisions from about the
 * same one on. The applying thread begins it, the thread for long reads runs it, and a turn that
 * serves clients gets the result.
 */
final class WatchReading implements RangeReader.LongRead, ChangeReader.Wanted {
  private final AnswerDelivery answering;
  private final Connection connection;
  private final List<Watch> watches;
  private final WatchIndex index;
  private final long fromRevision;
  private final long mostPreviousBytes;
  private final Consumer<WatchReading> done;
  private final LinkedHashMap<Watch, Error> refusals = new LinkedHashMap<>();
  private ChangeReader.@Nullable Part part;
  private long compactedRevision;

  /**
   * Will read for these watches.
   *
   * @param connection to which the read counts
   * @param index an empty one, for these watches
   * @param done gets this when it has ended
   */
  WatchReading(
      AnswerDelivery answering,
      Connection connection,
      List<Watch> watches,
      WatchIndex index,
      Consumer<WatchReading> done) {
    this.answering = answering;
    this.connection = connection;
    this.watches = watches;
    this.done = done;
    this.index = index;
    watches.forEach(index::add);
    fromRevision = watches.stream().mapToLong(Watch::next).min().orElseThrow();
    boolean wantsAll = watches.stream().anyMatch(each -> each.interest().wantsEveryPrevious());
    mostPreviousBytes =
        Math.max(ChangeReader.MOST_PREVIOUS_BYTES, wantsAll ? answering.memory().shareBytes() : 0);
  }

  /** Called by the applying thread, between batches. */
  void begin(KvStateMachine machine, RefusedReads refusedReads, RangeReader reader) {
    for (Watch watch : watches) {
      Error refusal = WatchAdmission.refusalOfToken(refusedReads, machine, watch);
      // A watch that started ahead of this node could not be checked then.
      refusal = refusal != null ? refusal : WatchAdmission.refusalIfSkipped(machine, watch.next());
      if (refusal != null) {
        refusals.put(watch, refusal);
      }
    }
    reader.run(connection, machine.view(), this);
  }

  @Override
  public void run(StateView view, Runnable pause) {
    ChangeReader changes = view.changes();
    compactedRevision = changes.compactedRevision();
    long from = Math.max(fromRevision, compactedRevision + 1);
    ChangeReader.Part found = changes.read(from, this, pause::run);
    answering.memory().hold(connection, found.bytes());
    part = found;
    end();
  }

  @Override
  public ChangeReader.Wish of(byte[] key) {
    return index.wishFor(key);
  }

  @Override
  public long mostPreviousBytes() {
    return mostPreviousBytes;
  }

  @Override
  public void failed(String why) {
    end();
  }

  /** The read has ended, or will not begin. */
  void end() {
    answering.turns().add(() -> done.accept(this));
    answering.turns().run();
  }

  List<Watch> watches() {
    return watches;
  }

  WatchIndex index() {
    return index;
  }

  /** What was read was sent or dropped. */
  void release() {
    if (part != null) {
      answering.memory().release(connection, part.bytes());
    }
  }

  /** What was read; null if that failed. */
  ChangeReader.@Nullable Part part() {
    return part;
  }

  /** Why a watch cannot continue; null if it can. */
  @Nullable Error refusalOf(Watch watch) {
    return watch.next() <= compactedRevision
        ? WireWatches.compacted(watch.next(), compactedRevision)
        : refusals.get(watch);
  }
}
