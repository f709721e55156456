package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The quota of a prefix. It counts the bytes of keys and values, of the newest version of each key.
 *
 * @param prefix of the keys that it counts; empty for all keys
 * @param limitBytes at least 0
 * @param usedBytes of the keys that were counted so far
 * @param countedBefore the first key that was not counted yet; null once all were
 */
public record Quota(
    byte[] prefix, long limitBytes, long usedBytes, byte @Nullable [] countedBefore) {
  private static final int NUMBERS_BYTES = 2 * Long.BYTES;

  /** Whether the usage is complete, so that the limit is in force. */
  public boolean isCounted() {
    return countedBefore == null;
  }

  /** How much of it is used, from 0 to 1. */
  public double usedShare() {
    return usedBytes >= limitBytes ? 1 : (double) usedBytes / limitBytes;
  }

  /** Whether the usage includes this key, which has the prefix. */
  boolean counts(byte[] key) {
    return countedBefore == null || Arrays.compareUnsigned(key, countedBefore) < 0;
  }

  /** How much the newest version of a key counts; null if there is none. */
  public static long bytesOf(@Nullable Version newest) {
    return newest == null || newest.isTombstone() ? 0 : newest.key().length + newest.valueBytes();
  }

  Quota withLimit(long bytes) {
    return new Quota(prefix, bytes, usedBytes, countedBefore);
  }

  /** The same after the keys that it counts have grown by this many bytes. */
  Quota grown(long bytes) {
    return new Quota(prefix, limitBytes, usedBytes + bytes, countedBefore);
  }

  /** The row of this quota with the usage of the keys in a store. */
  public static byte[] recounted(byte[] prefix, byte[] row, Store store) {
    long used = 0;
    try (Store.Cursor keys =
        store.scan(
            Layout.key(Layout.LATEST, prefix),
            Layout.endOf(Layout.LATEST),
            Store.Direction.ASCENDING)) {
      for (; keys.valid() && Keys.isPrefix(prefix, Layout.rest(keys.key())); keys.next()) {
        used += bytesOf(Version.ofLatestRow(Layout.rest(keys.key()), keys.value()));
      }
    }
    return new Quota(prefix, ofRow(prefix, row).limitBytes, used, null).row();
  }

  byte[] row() {
    byte[] rest = countedBefore == null ? new byte[0] : countedBefore;
    byte[] row = new byte[NUMBERS_BYTES + rest.length];
    BigEndian.putLong(row, 0, limitBytes);
    BigEndian.putLong(row, Long.BYTES, usedBytes);
    System.arraycopy(rest, 0, row, NUMBERS_BYTES, rest.length);
    return row;
  }

  /**
   * @throws StateDamagedException if it is malformed
   */
  static Quota ofRow(byte[] prefix, byte[] row) {
    if (row.length < NUMBERS_BYTES) {
      RowDamage.requireLength("the quota of " + Keys.show(prefix), row, NUMBERS_BYTES);
    }
    return new Quota(
        prefix,
        BigEndian.getLong(row, 0),
        BigEndian.getLong(row, Long.BYTES),
        row.length == NUMBERS_BYTES ? null : Arrays.copyOfRange(row, NUMBERS_BYTES, row.length));
  }
}
