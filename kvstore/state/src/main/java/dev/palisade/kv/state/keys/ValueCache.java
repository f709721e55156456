package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.store.BigEndian;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The short values that were read last. A version never changes, so no entry becomes wrong. The
 * entries are in one ring, where the newest overwrite the oldest. Not thread-safe.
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

  private final int mostBytes;
  private byte[] ring = {};

  /** How many bytes had passed when each entry began. */
  private long[] slots = {};

  /** Begins more than one round after 0, so that an empty slot counts as overwritten. */
  private long passed;

  /** From its first entry on, it takes this many bytes, and an eighth more for the index. */
  ValueCache(int mostBytes) {
    this.mostBytes = mostBytes;
    passed = 2L * mostBytes;
  }

  /** A copy of the value; null if it is not here. */
  byte @Nullable [] get(Version version) {
    if (ring.length == 0) {
      return null;
    }
    long began = slots[slotOf(version)];
    int at = (int) (began % mostBytes);
    byte[] key = version.key();
    int atValue = at + AT_KEY + key.length;
    boolean isHere =
        passed - began <= mostBytes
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
    if (ring.length == 0) {
      ring = new byte[mostBytes];
      slots = new long[1 + mostBytes / BYTES_A_SLOT];
    }
    long left = mostBytes - passed % mostBytes;
    passed += left < bytes ? left : 0;
    int at = (int) (passed % mostBytes);
    BigEndian.putLong(ring, at, version.modRevision());
    BigEndian.putInt(ring, at + Long.BYTES, version.sub());
    BigEndian.putInt(ring, at + AT_KEY_LENGTH, key.length);
    System.arraycopy(key, 0, ring, at + AT_KEY, key.length);
    System.arraycopy(value, 0, ring, at + AT_KEY + key.length, value.length);
    slots[slotOf(version)] = passed;
    passed += bytes;
  }

  /** Revisions that follow each other never share a slot. */
  private int slotOf(Version version) {
    return Math.floorMod(version.modRevision() + version.sub() * 0x9E3779B1L, slots.length);
  }
}
