package dev.palisade.kv.state.store;

import java.util.OptionalInt;

/** The version of the layout of a state; docs/internals/formats-state.md describes each. */
public final class StateFormat {
  /** The format from feature level 6 on. It only adds rows to that of a new store. */
  static final int ONE_HISTORY = 12;

  /**
   * The format from feature level 11 on. Older versions would take a state in the middle of a
   * compaction for damaged, or finish the compaction, before they look at its level.
   */
  public static final int NEWEST = 13;

  private StateFormat() {}

  /** Whether this program opens a state of this format. */
  public static boolean isReadable(int format) {
    return format >= Layout.FORMAT_VERSION && format <= NEWEST;
  }

  /**
   * The format of the state in a store; empty if nothing was written to it.
   *
   * @throws StateDamagedException if the row that names it is malformed
   */
  public static OptionalInt of(Store store) {
    byte[] row = store.get(Layout.FORMAT_KEY);
    return row == null ? OptionalInt.empty() : OptionalInt.of(Layout.formatOf(row));
  }
}
