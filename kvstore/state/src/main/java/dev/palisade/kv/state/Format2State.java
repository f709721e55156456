package dev.palisade.kv.state;

import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.session.Sessions;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateFormatException;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;

/**
 * Reads a state of format 2, which docs/internals/formats-state.md describes. It never writes to
 * the store. {@link Format2Conversion} turns it into today's format.
 */
public final class Format2State {
  public static final int FORMAT = StateFormatException.CONVERTIBLE_FORMAT;

  // On disk: never renumber.
  static final byte REVISIONS = 4;
  private static final int POSITION_BYTES = 65;
  private static final int AT_TERM = 57;
  private static final int AT_KEY = 35;

  private final Store store;
  private final AppliedPosition position = new AppliedPosition();
  private final StateHash statedHash;

  private Format2State(Store store) {
    this.store = store;
    byte[] row = store.get(Layout.POSITION_KEY);
    if (row == null) {
      statedHash = new StateHash(0, 0);
      return;
    }
    RowDamage.requireLength("the position", row, POSITION_BYTES);
    position.appliedIndex = BigEndian.getLong(row, 0);
    position.revision = BigEndian.getLong(row, 8);
    position.compactedRevision = BigEndian.getLong(row, 16);
    position.compactedHlc = BigEndian.getLong(row, 24);
    position.lastHlc = BigEndian.getLong(row, 32);
    position.appliedTerm = BigEndian.getLong(row, AT_TERM);
    position.sweptRevision = position.compactedRevision; // The conversion completes a compaction.
    statedHash = new StateHash(BigEndian.getLong(row, 40), BigEndian.getLong(row, 48));
  }

  /**
   * Opens the state, and checks its hash against every row.
   *
   * @throws StateDamagedException if they differ
   */
  public static Format2State open(Store store) {
    Format2State state = new Format2State(store);
    String found = state.sealed(state.recomputedHash());
    if (!found.equals(state.stateHash())) {
      throw RowDamage.contradiction(
          String.format(Locale.ROOT, "its rows hash to %s, not to %s", found, state.stateHash()));
    }
    return state;
  }

  /** The hash by the rules of format 2, as 32 hexadecimal digits. */
  public String stateHash() {
    return sealed(statedHash);
  }

  /** Writes the same state in today's format into an empty store, which the caller flushes. */
  public void convertInto(Store empty) {
    new Format2Conversion(this, empty).run();
  }

  AppliedPosition position() {
    return position;
  }

  Store store() {
    return store;
  }

  Store.Cursor scan(byte table) {
    return store.scan(new byte[] {table}, Layout.endOf(table), Store.Direction.ASCENDING);
  }

  /** Reads a row of the table of revisions, with its value. */
  static Version versionOf(byte[] rowKey, byte[] row) {
    int valueAt = AT_KEY + (Byte.toUnsignedInt(row[33]) << 8 | Byte.toUnsignedInt(row[34]));
    return new Version(
        Arrays.copyOfRange(row, AT_KEY, valueAt),
        Arrays.copyOfRange(row, valueAt, row.length),
        row.length - valueAt,
        BigEndian.getLong(rowKey, 1),
        BigEndian.getInt(rowKey, 1 + Long.BYTES),
        BigEndian.getLong(row, 9),
        BigEndian.getLong(row, 17),
        BigEndian.getLong(row, 1),
        0,
        Version.Digest.NONE);
  }

  private StateHash recomputedHash() {
    StateHash hash = new StateHash(0, 0);
    for (byte table : new byte[] {REVISIONS, Layout.TIMELINE, Layout.FENCES, Layout.PROTECTIONS}) {
      try (Store.Cursor rows = scan(table)) {
        for (; rows.valid(); rows.next()) {
          hash.add(table, rows.key(), rows.value());
        }
      }
    }
    byte[] membership = store.get(Layout.MEMBERSHIP_KEY);
    if (membership != null) {
      hash.add(Layout.META, Layout.MEMBERSHIP_KEY, membership);
    }
    Sessions.addRows(store, hash);
    return hash;
  }

  private String sealed(StateHash sum) {
    return HexFormat.of().formatHex(position.seal(sum));
  }
}
