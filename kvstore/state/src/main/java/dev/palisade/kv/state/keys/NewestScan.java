package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Merges the latest versions in the store with those of the current batch, which win. */
final class NewestScan implements VersionScan {

  private final Store.Cursor stored;
  private final Iterator<Version> pending;

  private final boolean ascending;
  private final KeyRange range;
  private final List<KeyRange> hidden;
  private @Nullable Version nextStored;
  private @Nullable Version nextPending;

  /**
   * @param ofBatch its changes in the range, in the direction of the scan
   * @param hidden where the stored keys are deleted
   */
  NewestScan(
      Store store,
      KeyRange range,
      Store.Direction direction,
      Iterable<Version> ofBatch,
      List<KeyRange> hidden) {
    this.range = range;
    this.hidden = hidden.isEmpty() ? List.of() : overlapping(hidden, range);

    this.ascending = direction == Store.Direction.ASCENDING;
    stored = VersionScan.latestRows(store, range, direction);
    pending = ofBatch.iterator();
    advanceStored();
    advancePending();
  }

  @Override
  public @Nullable Version next() {
    while (true) {
      Version fromStore = nextStored;
      Version fromBatch = nextPending;
      if (fromBatch == null) {
        advanceStored();
        return fromStore;
      }
      int order = fromStore == null ? 1 : order(fromStore, fromBatch);
      if (order < 0) {
        advanceStored();
        return fromStore;
      }
      if (order == 0) {
        advanceStored();
      }
      advancePending();
      if (!fromBatch.isTombstone()) {
        return fromBatch;
      }
    }
  }

  @Override
  public void close() {
    stored.close();
  }

  private int order(Version one, Version other) {
    int order = Arrays.compareUnsigned(one.key(), other.key());
    return ascending ? order : -order;
  }

  /** One of the ranges that contain the key; null if none does. */
  static @Nullable KeyRange hiding(List<KeyRange> ranges, byte[] key) {
    for (KeyRange each : ranges) {
      if (Keys.contains(each, key)) {
        return each;
      }
    }
    return null;
  }

  private static List<KeyRange> overlapping(List<KeyRange> ranges, KeyRange range) {
    return ranges.stream()
        .filter(each -> Keys.contains(each, range.from()) || Keys.contains(range, each.from()))
        .toList();
  }

  private void advanceStored() {
    nextStored = null;
    while (stored.valid()) {
      byte[] key = Layout.rest(stored.key());
      KeyRange gone = hiding(hidden, key);
      if (gone == null) {
        nextStored = Version.ofLatestRow(key, stored.value());
        stored.next();
        return;
      }
      byte[] edge = ascending ? gone.toExclusive() : gone.from();
      if (edge == null || !Keys.contains(range, edge)) {
        return;
      }
      if (Arrays.equals(edge, key)) {
        stored.next();
      } else {
        stored.seek(Layout.key(Layout.LATEST, edge));
      }
    }
  }

  private void advancePending() {
    nextPending = pending.hasNext() ? pending.next() : null;
  }
}
