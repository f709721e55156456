package dev.palisade.kv.state;

import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.EntryId;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A summary of the state in a store. It reads the store without opening the state, and writes
 * nothing.
 *
 * @param applied the last entry in the state; {@link EntryId#ZERO} for an empty store
 * @param membership the payload of the last entry that changed the membership, read-only; null if
 *     there was none
 * @param revision the newest; 1 for an empty store
 * @param compactedRevision reads below it are refused; 0 if nothing was compacted
 * @param lastHlc the highest timestamp of any entry in the state
 * @param stateHash 32 hexadecimal digits, equal on all replicas at an equal applied index
 * @param contentHash the same without the configuration; it stays the same when the state starts
 *     another cluster
 * @param isCompacting whether a compaction was decided but has not dropped all versions yet
 */
public record StateSummary(
    EntryId applied,
    @Nullable ByteBuffer membership,
    long revision,
    long compactedRevision,
    long lastHlc,
    String stateHash,
    String contentHash,
    boolean isCompacting) {

  /**
   * Reads the few rows that contain it.
   *
   * @throws IllegalStateException if the state in the store has another format
   * @throws StoreException if the store is unreadable
   */
  public static StateSummary of(Store store) {
    byte[] format = store.get(Layout.FORMAT_KEY);
    if (format != null) {
      Layout.requireFormat(format);
    }
    AppliedPosition position = new AppliedPosition();
    StateHash hash = new StateHash(0, 0);
    byte[] row = store.get(Layout.POSITION_KEY);
    if (row != null) {
      position.readRow(row);
      hash = AppliedPosition.hashOfRow(row);
    }
    byte[] membership = store.get(Layout.MEMBERSHIP_KEY);
    return new StateSummary(
        new EntryId(position.appliedIndex, position.appliedTerm),
        membership == null ? null : ByteBuffer.wrap(membership).asReadOnlyBuffer(),
        position.revision,
        position.compactedRevision,
        position.lastHlc,
        HexFormat.of().formatHex(position.seal(hash)),
        HexFormat.of().formatHex(position.seal(contentOf(hash, membership))),
        position.isSweeping());
  }

  /** The sum without the element of the configuration. */
  static StateHash contentOf(StateHash all, byte @Nullable [] membership) {
    StateHash content = all.copy();
    if (membership != null) {
      content.subtract(Layout.META, Layout.MEMBERSHIP_KEY, membership);
    }
    return content;
  }

  /**
   * The hash recomputed from every row, as 32 hexadecimal digits. Slow.
   *
   * @throws StateDamagedException if the store is unreadable, or its tables contradict each other
   */
  public static String recomputedHash(Store store) {
    AppliedPosition position = new AppliedPosition();
    byte[] row = store.get(Layout.POSITION_KEY);
    if (row != null) {
      position.readRow(row);
    }
    return HexFormat.of().formatHex(position.seal(new Scrub(store, position).run()));
  }
}
