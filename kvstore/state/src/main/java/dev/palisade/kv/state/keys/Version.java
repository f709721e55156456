package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One version of a key, or the tombstone that a delete leaves.
 *
 * @param value null while it is not loaded; empty for a tombstone
 * @param valueBytes length of the value, loaded or not
 * @param modRevision the revision that made this version
 * @param sub its number among the changes of that revision, from 0
 * @param createRevision the revision at which the key was created; 0 for a tombstone
 * @param version 1 for the first since then; 0 for a tombstone
 * @param digest the hash of its row in the state hash; {@link Digest#NONE} until it is written
 */
public record Version(
    byte[] key,
    byte @Nullable [] value,
    int valueBytes,
    long modRevision,
    int sub,
    long createRevision,
    long version,
    long hlc,
    long lease,
    Digest digest) {
  public static final byte[] NO_VALUE = {};

  /** The hash of an element in the state hash. */
  public record Digest(long first, long second) {
    public static final Digest NONE = new Digest(0, 0);
  }

  // The first byte of a row of the history. On disk: never renumber.
  private static final byte LIVE = 0;
  private static final byte TOMBSTONE = 1;

  static final int LATEST_BYTES = 7 * Long.BYTES + 2 * Integer.BYTES;

  // Offsets in a row of the history.
  private static final int AT_HLC = 1;
  private static final int AT_CREATE = 9;
  private static final int AT_VERSION = 17;
  private static final int AT_LEASE = 25;
  private static final int AT_VALUE = 33;

  /** A tombstone for a key that does not exist. */
  static Version absent(byte[] key) {
    return new Version(key, null, 0, 0, 0, 0, 0, 0, 0, Digest.NONE);
  }

  /** The tombstone that ends this version. */
  Version deletedAt(long revision, int itsSub, long itsHlc) {
    return new Version(key, NO_VALUE, 0, revision, itsSub, 0, 0, itsHlc, 0, Digest.NONE);
  }

  public boolean isTombstone() {
    return version == 0;
  }

  public KeyValue pair(byte[] loadedValue) {
    return new KeyValue(key, loadedValue, createRevision, modRevision, version, hlc, lease);
  }

  /** The same without its value, as in the row of the latest versions. */
  public Version head(Digest itsDigest) {
    return new Version(
        key, null, valueBytes, modRevision, sub, createRevision, version, hlc, lease, itsDigest);
  }

  /** The same with this value. */
  Version withValue(byte @Nullable [] loaded) {
    return new Version(
        key, loaded, valueBytes, modRevision, sub, createRevision, version, hlc, lease, digest);
  }

  /** The row of the latest versions: all but key and value. */
  public byte[] latestRow() {
    byte[] row = new byte[LATEST_BYTES];
    putLatestRow(row, 0);
    return row;
  }

  /** Writes {@link #latestRow} into an array from an offset on. */
  void putLatestRow(byte[] row, int at) {
    BigEndian.putLong(row, at, modRevision);
    BigEndian.putInt(row, at + 8, sub);
    BigEndian.putLong(row, at + 12, createRevision);
    BigEndian.putLong(row, at + 20, version);
    BigEndian.putLong(row, at + 28, hlc);
    BigEndian.putLong(row, at + 36, lease);
    BigEndian.putLong(row, at + 44, digest.first());
    BigEndian.putLong(row, at + 52, digest.second());
    BigEndian.putInt(row, at + 60, valueBytes);
  }

  /**
   * @throws StateDamagedException if it is malformed
   */
  public static Version ofLatestRow(byte[] key, byte[] row) {
    if (row.length != LATEST_BYTES) { // Building the text would cost a scan more than the row.
      RowDamage.requireLength("the latest version of key " + Keys.show(key), row, LATEST_BYTES);
    }
    return ofLatestRow(key, row, 0);
  }

  /** Reads the output of {@link #putLatestRow}. */
  static Version ofLatestRow(byte[] key, byte[] row, int at) {
    return new Version(
        key,
        null,
        BigEndian.getInt(row, at + 60),
        BigEndian.getLong(row, at),
        BigEndian.getInt(row, at + 8),
        BigEndian.getLong(row, at + 12),
        BigEndian.getLong(row, at + 20),
        BigEndian.getLong(row, at + 28),
        BigEndian.getLong(row, at + 36),
        new Digest(BigEndian.getLong(row, at + 44), BigEndian.getLong(row, at + 52)));
  }

  /**
   * The row of the history, the only one with the value.
   *
   * @param deleted for a tombstone, the number of the version that it deletes, so that a missing
   *     row before it is noticed
   */
  public byte[] historyRow(byte[] loadedValue, long deleted) {
    byte[] row = new byte[AT_VALUE + loadedValue.length];
    row[0] = isTombstone() ? TOMBSTONE : LIVE;
    BigEndian.putLong(row, AT_HLC, hlc);
    BigEndian.putLong(row, AT_CREATE, createRevision);
    BigEndian.putLong(row, AT_VERSION, isTombstone() ? deleted : version);
    BigEndian.putLong(row, AT_LEASE, lease);
    System.arraycopy(loadedValue, 0, row, AT_VALUE, loadedValue.length);
    return row;
  }

  /**
   * @throws StateDamagedException if it is malformed
   */
  public static boolean isTombstoneRow(byte[] row) {
    if (row.length < AT_VALUE || (row[0] != LIVE && row[0] != TOMBSTONE)) {
      throw RowDamage.contradiction(
          String.format(
              Locale.ROOT,
              "a version in the history is neither live nor deleted: it has %d bytes%s",
              row.length,
              row.length == 0 ? "" : " and begins with " + row[0]));
    }
    boolean isTombstone = row[0] == TOMBSTONE;
    long version = BigEndian.getLong(row, AT_VERSION);
    if (version < 1) {
      throw RowDamage.contradiction(
          String.format(
              Locale.ROOT,
              "a %s version in the history has the number %d",
              isTombstone ? "deleted" : "live",
              version));
    }
    return isTombstone;
  }

  /**
   * Reads a row of the history, with its value.
   *
   * @throws StateDamagedException if it is malformed
   */
  public static Version ofHistoryRow(byte[] historyKey, byte[] row) {
    byte[] value = valueOfHistoryRow(row);
    return new Version(
        Layout.userKeyOfHistory(historyKey),
        value,
        value.length,
        Layout.revisionOfHistory(historyKey),
        Layout.subOfHistory(historyKey),
        BigEndian.getLong(row, AT_CREATE),
        numberOfHistoryRow(row),
        BigEndian.getLong(row, AT_HLC),
        BigEndian.getLong(row, AT_LEASE),
        Digest.NONE);
  }

  /**
   * The value of the newest version of a key.
   *
   * @throws StateDamagedException if it is missing in the store
   */
  static byte[] storedValue(Store store, Version newest) {
    byte[] row = store.get(Layout.historyKey(newest.key, newest.modRevision, newest.sub));
    if (row == null) {
      throw RowDamage.missing(
          "the version of revision " + newest.modRevision + "." + newest.sub,
          "it is the newest of key " + Keys.show(newest.key));
    }
    return valueOfHistoryRow(row);
  }

  /**
   * The number of the version; 0 for a tombstone.
   *
   * @throws StateDamagedException if it is malformed
   */
  static long numberOfHistoryRow(byte[] row) {
    return isTombstoneRow(row) ? 0 : BigEndian.getLong(row, AT_VERSION);
  }

  /**
   * The number of the version that must directly precede this one; 0 for none.
   *
   * @throws StateDamagedException if it is malformed
   */
  static long numberBeforeHistoryRow(byte[] row) {
    boolean isTombstone = isTombstoneRow(row);
    long number = BigEndian.getLong(row, AT_VERSION);
    return isTombstone ? number : number - 1;
  }

  /** The timestamp in a valid row of the history. */
  public static long hlcOfHistoryRow(byte[] row) {
    return BigEndian.getLong(row, AT_HLC);
  }

  /**
   * @throws StateDamagedException if it is malformed
   */
  public static byte[] valueOfHistoryRow(byte[] row) {
    return isTombstoneRow(row) ? NO_VALUE : Arrays.copyOfRange(row, AT_VALUE, row.length);
  }
}
