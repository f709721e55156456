package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.store.BigEndian;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The short values that were read last. A version never changes, so no entry becomes wrong. The
 * entries are in one ring, where the newest overwrite the oldest. The ring grows only while it
 * loses values that are read again. Not thread-safe.
 */
final class ValueCache {
  /** For a longer value, the search in the store costs little beside the copies. */
  static final int LONGEST_VALUE_BYTES = 4 << 10;

  /**
   * An entry is the revision, the number within it, the length of the key, the key and the value.
   * Imported keys of one revision all have the number 0, so only the key tells them apart.
   */
  private static final int AT_KEY_LENGTH = Long.BYTES + Integer.BYTES;

  private static final int AT_KEY = AT_KEY_LENGTH + Integer.BYTES;

  private static final int BYTES_A_SLOT = 64;

  private static final int FIRST_BYTES = 1 << 20;

  private final int mostBytes;
  private byte[] ring = {};

  /** How many bytes had passed when each entry began. */
  private long[] slots = {};

  /** Begins more than one round after 0, so that an empty slot counts as overwritten. */
  private long passed;

  private long newestRevision;

  /** A version up to this revision may have been in the last round of the ring. */
  private long newestOfLastRound;

  /** What such versions take in this round. */
  private long returnedBytes;

  /** It takes at most this many bytes, and an eighth more for the index. */
  ValueCache(int mostBytes) {
    this.mostBytes = mostBytes;
  }

  /** A copy of the value; null if it is not here. */
  byte @Nullable [] get(Version version) {
    if (ring.length == 0) {
      return null;
    }
    long began = slots[slotOf(version)];
    int at = (int) (began % ring.length);
    byte[] key = version.key();
    int atValue = at + AT_KEY + key.length;
    boolean isHere =
        passed - began <= ring.length
            && BigEndian.getLong(ring, at) == version.modRevision()
            && BigEndian.getInt(ring, at + Long.BYTES) == version.sub()
            && BigEndian.getInt(ring, at + AT_KEY_LENGTH) == key.length
            && Arrays.equals(ring, at + AT_KEY, atValue, key, 0, key.length);
    return isHere ? Arrays.copyOfRange(ring, atValue, atValue + version.valueBytes()) : null;
  }

  /** Keeps the value of a version that is in the store. */
  void put(Version version, byte[] value) {
    byte[] key = version.key();
    int bytes = AT_KEY + key.length + value.length;
    if (value.length > LONGEST_VALUE_BYTES
        || value.length != version.valueBytes()
        || bytes > mostBytes) {
      return;
    }
    makeRoom(bytes);
    newestRevision = Math.max(newestRevision, version.modRevision());
    returnedBytes += version.modRevision() <= newestOfLastRound ? bytes : 0;
    int at = (int) (passed % ring.length);
    BigEndian.putLong(ring, at, version.modRevision());
    BigEndian.putInt(ring, at + Long.BYTES, version.sub());
    BigEndian.putInt(ring, at + AT_KEY_LENGTH, key.length);
    System.arraycopy(key, 0, ring, at + AT_KEY, key.length);
    System.arraycopy(value, 0, ring, at + AT_KEY + key.length, value.length);
    slots[slotOf(version)] = passed;
    passed += bytes;
  }

  private void makeRoom(int bytes) {
    if (ring.length == 0) {
      growTo(Math.min(mostBytes, FIRST_BYTES), 0);
    }
    int used = (int) (passed % ring.length);
    if (used + bytes < ring.length) {
      return;
    }
    if (returnedBytes > ring.length / 2 && ring.length < mostBytes - bytes) {
      growTo(ring.length > mostBytes / 4 ? mostBytes : 2 * ring.length, used);
    } else {
      passed += ring.length - used;
      newestOfLastRound = newestRevision;
      returnedBytes = 0;
    }
  }

  /** Keeps the entries of this round, which take so many bytes. */
  private void growTo(int bytes, int used) {
    long[] before = slots;
    long roundBegan = passed - used;
    ring = Arrays.copyOf(ring, bytes);
    slots = new long[1 + bytes / BYTES_A_SLOT];
    passed = 2L * bytes + used;
    for (long began : before) {
      if (began >= roundBegan) {
        int at = (int) (began - roundBegan);
        slots[slotOf(BigEndian.getLong(ring, at), BigEndian.getInt(ring, at + Long.BYTES))] =
            2L * bytes + at;
      }
    }
  }

  private int slotOf(Version version) {
    return slotOf(version.modRevision(), version.sub());
  }

  /** Revisions that follow each other never share a slot. */
  private int slotOf(long revision, int sub) {
    return Math.floorMod(revision + sub * 0x9E3779B1L, slots.length);
  }
}
