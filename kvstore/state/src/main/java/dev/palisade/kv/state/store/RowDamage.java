package dev.palisade.kv.state.store;

import java.util.HexFormat;
import java.util.Locale;

/**
 * Creates the exceptions for rows that are missing, contradict each other, or are malformed. They
 * are the same as for an unreadable row, since the repair is the same. Stateless, thread-safe.
 */
public final class RowDamage {
  private RowDamage() {}

  /** A row is missing; {@code because} says why it must exist. */
  public static StateDamagedException missing(String row, String because) {
    return new StateDamagedException("the state lacks a row: " + row + "; " + because, null);
  }

  /** Rows contradict each other. */
  public static StateDamagedException contradiction(String what) {
    return new StateDamagedException("the rows of the state contradict each other: " + what, null);
  }

  /** The row of this key is malformed. */
  public static StateDamagedException malformed(String what, byte[] key, Throwable cause) {
    return new StateDamagedException(
        String.format(
            Locale.ROOT,
            "the row %s of the state is malformed: %s: %s",
            shown(key),
            what,
            cause.getMessage()),
        cause);
  }

  /**
   * @throws StateDamagedException if the row does not have exactly this length
   */
  public static void requireLength(String what, byte[] row, int bytes) {
    if (row.length != bytes) {
      throw new StateDamagedException(
          String.format(
              Locale.ROOT,
              "a row of the state is malformed: %s takes %d bytes, not %d",
              what,
              bytes,
              row.length),
          null);
    }
  }

  private static String shown(byte[] key) {
    int most = Math.min(key.length, 40);
    return HexFormat.of().formatHex(key, 0, most) + (most < key.length ? "…" : "");
  }
}
