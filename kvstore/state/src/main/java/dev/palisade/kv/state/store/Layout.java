package dev.palisade.kv.state.store;

import java.util.Arrays;

/**
 * The layout of the state in the store's single key space: the first byte of a row's key is its
 * table. docs/internals/formats-state.md describes every row byte by byte. Numbers are big-endian,
 * so that their order is that of the bytes.
 */
public final class Layout {
  // On disk: never renumber.
  public static final byte META = 1;
  public static final byte LATEST = 2;
  public static final byte HISTORY = 3;
  public static final byte FENCES = 5;
  public static final byte PROTECTIONS = 6;
  public static final byte SESSIONS = 7;
  public static final byte EPOCHS = 9;
  public static final byte CHANGES = 10;
  public static final byte LEASES = 11;
  public static final byte LEASED_KEYS = 12;
  public static final byte PLACES = 13;
  public static final byte FENCE_HISTORY = 14;
  public static final byte QUOTAS = 15;
  public static final byte TERMS = 16;
  public static final byte CHANGE_PARTS = 17;
  public static final byte TOKENS = 20;
  public static final byte ACCESS = 30;

  /**
   * Not the table of any key, but an element of the state hash: the timestamp of a revision that
   * changed no key.
   */
  public static final byte TIMELINE = 8;

  /** The version of this format in a new store; see {@link StateFormat}. */
  public static final int FORMAT_VERSION = 11;

  public static final byte[] FORMAT_KEY = {META, 0};
  public static final byte[] POSITION_KEY = {META, 1};

  /** The payload of the last entry that changed the membership, as it is in the log. */
  public static final byte[] MEMBERSHIP_KEY = {META, 3};

  /** The {@link RevisionJump} of a restore, until the first entry is applied. */
  public static final byte[] RESTORED_KEY = {META, 4};

  /** The feature level of a restored state, until its new cluster has reached that level. */
  public static final byte[] INHERITED_LEVEL_KEY = {META, 5};

  /** The compacted revision with which the state came from etcd. No entry changes it. */
  public static final byte[] IMPORTED_KEY = {META, 16};

  /** The identity of the cluster before its first restore; see {@link Lineage}. */
  public static final byte[] CLUSTER_KEY = {META, 2};

  /** The last lease id that the store has picked, from feature level 5 on. */
  public static final byte[] LAST_LEASE_KEY = {META, 6};

  /** The highest spare lease id that is no longer usable, from feature level 15 on. */
  public static final byte[] BARRED_LEASE_KEY = {META, 7};

  /** See {@link ClockFaults}; from feature level 6 on. */
  public static final byte[] CLOCK_FAULTS_KEY = {META, 17};

  /** Exists after a restore that keeps its revisions, until the first gap is left out. */
  public static final byte[] KEPT_REVISIONS_KEY = {META, 18};

  /** Bytes of revision and sub-number at the end of a row's key. */
  static final int STAMP_BYTES = Long.BYTES + Integer.BYTES;

  // An escaped key ends in END END; a zero byte within it becomes END ESCAPED. So the order of keys
  // is kept, and no key is a prefix of another.
  private static final byte END = 0;
  private static final byte ESCAPED = (byte) 0xFF;

  private Layout() {}

  /** The row of {@link #FORMAT_KEY}. */
  public static byte[] formatRow() {
    return formatRow(FORMAT_VERSION);
  }

  static byte[] formatRow(int format) {
    byte[] row = new byte[Integer.BYTES];
    BigEndian.putInt(row, 0, format);
    return row;
  }

  /**
   * Reads the row of {@link #FORMAT_KEY}.
   *
   * @throws StateDamagedException if it is malformed
   */
  static int formatOf(byte[] row) {
    RowDamage.requireLength("the format", row, Integer.BYTES);
    return BigEndian.getInt(row, 0);
  }

  /**
   * Checks the row of {@link #FORMAT_KEY}.
   *
   * @throws StateFormatException if it has another format
   */
  public static void requireFormat(byte[] row) {
    if (!StateFormat.isReadable(formatOf(row))) {
      throw new StateFormatException(formatOf(row));
    }
  }

  /** The first key after a table. */
  public static byte[] endOf(byte table) {
    return new byte[] {(byte) (table + 1)};
  }

  /** A table and the rest of the key unescaped: latest, fences, protections. */
  public static byte[] key(byte table, byte[] rest) {
    byte[] key = new byte[1 + rest.length];
    key[0] = table;
    System.arraycopy(rest, 0, key, 1, rest.length);
    return key;
  }

  /** The part of {@link #key(byte, byte[])} after the table. */
  public static byte[] rest(byte[] key) {
    return Arrays.copyOfRange(key, 1, key.length);
  }

  /** A table and one number: changes and epochs by revision, sessions and leases by id. */
  public static byte[] key(byte table, long number) {
    byte[] key = new byte[1 + Long.BYTES];
    key[0] = table;
    BigEndian.putLong(key, 1, number);
    return key;
  }

  /** The part of a key after the table and one number. */
  public static byte[] restAfterNumber(byte[] key) {
    return Arrays.copyOfRange(key, 1 + Long.BYTES, key.length);
  }

  /** The answers of a session that were written in the batch that ended at this log index. */
  public static byte[] answersKey(long session, long atIndex) {
    byte[] key = new byte[1 + 2 * Long.BYTES];
    key[0] = SESSIONS;
    BigEndian.putLong(key, 1, session);
    BigEndian.putLong(key, 1 + Long.BYTES, atIndex);
    return key;
  }

  public static byte[] historyKey(byte[] userKey, long revision, int sub) {
    byte[] row = escaped(userKey, 2 + STAMP_BYTES);
    int stamp = row.length - STAMP_BYTES;
    BigEndian.putLong(row, stamp, revision);
    BigEndian.putInt(row, stamp + Long.BYTES, sub);
    return row;
  }

  /** The start of the history of this key and all greater ones. */
  public static byte[] historyFrom(byte[] userKey) {
    return escaped(userKey, 0);
  }

  public static long revisionOfHistory(byte[] row) {
    return BigEndian.getLong(row, row.length - STAMP_BYTES);
  }

  public static int subOfHistory(byte[] row) {
    return BigEndian.getInt(row, row.length - Integer.BYTES);
  }

  /** The user key that {@link #historyKey} escaped. */
  public static byte[] userKeyOfHistory(byte[] row) {
    int end = row.length - STAMP_BYTES - 2;
    byte[] key = new byte[end - 1];
    int length = 0;
    for (int at = 1; at < end; at++) {
      key[length++] = row[at];
      at += row[at] == END ? 1 : 0; // The byte after it only escapes it.
    }
    return length == key.length ? key : Arrays.copyOf(key, length);
  }

  /** Whether two rows of the history belong to the same key. */
  public static boolean isSameKey(byte[] row, byte[] other) {
    return Arrays.equals(row, 0, row.length - STAMP_BYTES, other, 0, other.length - STAMP_BYTES);
  }

  private static byte[] escaped(byte[] userKey, int more) {
    int zeros = 0;
    for (byte octet : userKey) {
      zeros += octet == END ? 1 : 0;
    }
    byte[] row = new byte[1 + userKey.length + zeros + more];
    row[0] = HISTORY;
    if (zeros == 0) {
      System.arraycopy(userKey, 0, row, 1, userKey.length);
      return row;
    }
    int at = 1;
    for (byte octet : userKey) {
      row[at++] = octet;
      if (octet == END) {
        row[at++] = ESCAPED;
      }
    }
    return row;
  }
}
