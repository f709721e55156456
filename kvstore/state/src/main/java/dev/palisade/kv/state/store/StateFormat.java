package dev.palisade.kv.state.store;

import java.util.OptionalInt;

/** The version of the layout of a state; docs/formats-state.md describes each. */
public final class StateFormat {
  /** The format that this program reads and writes. */
  public static final int CURRENT = Layout.FORMAT_VERSION;

  private StateFormat() {}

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
