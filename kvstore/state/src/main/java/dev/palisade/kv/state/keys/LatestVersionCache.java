package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.raft.Invariant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the newest versions of recently used keys, without their values; a tombstone means
 * that the key does not exist. Not thread-safe.
 *
 * <p>The entries are in one array that is used as a ring: the oldest one makes room, unless it was
 * used since it was last written; then it is written again. So there are not a hundred thousand
 * objects that the garbage collector would have to visit. An index with open addressing has the
 * position of each key. Both grow on demand.
 *
 * <p>Clients can choose keys that collide in the index. A key without a slot near its own is not
 * cached, so that no search takes long.
 */
final class LatestVersionCache {
  // Offsets in an entry: the key's hash, its length, whether it was used, the row of the latest
  // versions, the key.
  private static final int AT_LENGTH = Integer.BYTES;
  private static final int AT_USED = AT_LENGTH + Short.BYTES;
  private static final int AT_ROW = AT_USED + 1;
  private static final int AT_KEY = AT_ROW + Version.LATEST_BYTES;

  private static final int FIRST_BYTES = 1 << 10;
  private static final int FIRST_SLOTS = 1 << 4;

  /** A key is in one of this many slots, from that of its hash on. */
  private static final int NEAR_SLOTS = 64;

  private static final int NO_SLOT = -1;

  private final int mostBytes;
  private byte[] ring;

  /**
   * The positions of the entries, plus one; 0 for none. Its length is a power of two, and it is at
   * most half full.
   */
  private int[] slots = new int[FIRST_SLOTS];

  private int count;

  /** The oldest entry. */
  private int tail;

  /** The position after the newest. */
  private int head;

  /**
   * Whether the ring has wrapped: the older entries are in [tail, limit), and the newer ones in [0,
   * head).
   */
  private boolean wrapped;

  private int limit;

  /** Uses at most this many bytes for entries, and at most an eighth of that for the index. */
  LatestVersionCache(int mostBytes) {
    this.mostBytes = mostBytes;
    ring = new byte[Math.min(mostBytes, FIRST_BYTES)];
  }

  /** The newest version; null if it is not in the cache. */
  @Nullable Version get(byte[] key) {
    int entry = positionOf(key, hashOf(key)) - 1;
    if (entry < 0) {
      return null;
    }
    ring[entry + AT_USED] = 1;
    return Version.ofLatestRow(key, ring, entry + AT_ROW);
  }

  void clear() {
    Arrays.fill(slots, 0);
    count = 0;
    tail = 0;
    head = 0;
    wrapped = false;
  }

  /** Whether {@link #get} would find it. */
  boolean knows(byte[] key) {
    return positionOf(key, hashOf(key)) != 0;
  }

  /** Adds the newest version of a key, which may be a tombstone, without its value. */
  void put(Version version) {
    byte[] key = version.key();
    int hash = hashOf(key);
    int known = positionOf(key, hash);
    if (known != 0) {
      ring[known - 1 + AT_USED] = 1;
      version.putLatestRow(ring, known - 1 + AT_ROW);
      return;
    }
    int bytes = AT_KEY + key.length;
    if (bytes > mostBytes) {
      return;
    }
    makeRoom(bytes);
    if (2 * (count + 1) > slots.length) {
      growIndex();
      Invariant.check(
          2 * (count + 1) <= slots.length,
          "the index of the cache is at most half full: %d entries, %d slots",
          count + 1,
          slots.length);
    }
    int slot = slotOf(key, hash);
    if (slot == NO_SLOT) {
      return;
    }
    BigEndian.putInt(ring, head, hash);
    BigEndian.putShort(ring, head + AT_LENGTH, key.length);
    ring[head + AT_USED] = 0;
    version.putLatestRow(ring, head + AT_ROW);
    System.arraycopy(key, 0, ring, head + AT_KEY, key.length);
    slots[slot] = head + 1;
    head += bytes;
    count++;
  }

  /** Makes room until this many bytes are free at the head. */
  private void makeRoom(int bytes) {
    while (head + bytes > (wrapped ? tail : ring.length)) {
      if (wrapped) {
        passOldest();
      } else if (ring.length < mostBytes) {
        long grown = Math.max(2L * ring.length, head + bytes);
        ring = Arrays.copyOf(ring, (int) Math.min(grown, mostBytes));
      } else {
        wrapped = true;
        limit = head;
        head = 0;
      }
    }
  }

  /** Drops the oldest entry, or writes it again if it was used. Only while the ring is wrapped. */
  private void passOldest() {
    int entry = tail;
    int bytes = bytesOf(entry);
    int slot = slotOfEntry(entry);
    tail += bytes;
    if (ring[entry + AT_USED] != 0) {
      ring[entry + AT_USED] = 0;
      System.arraycopy(ring, entry, ring, head, bytes);
      slots[slot] = head + 1;
      head += bytes;
    } else {
      remove(slot);
      count--;
    }
    if (tail == limit) {
      tail = 0;
      wrapped = false;
    }
  }

  private int bytesOf(int entry) {
    return AT_KEY + BigEndian.getUnsignedShort(ring, entry + AT_LENGTH);
  }

  private static int hashOf(byte[] key) {
    int hash = Arrays.hashCode(key) * 0x9E3779B9;
    return hash ^ (hash >>> 16);
  }

  /** The position of the key's entry, plus one; 0 for none. */
  private int positionOf(byte[] key, int hash) {
    int slot = slotOf(key, hash);
    return slot == NO_SLOT ? 0 : slots[slot];
  }

  /** The slot of the key, or the free slot for it, or {@link #NO_SLOT}. */
  private int slotOf(byte[] key, int hash) {
    for (int distance = 0; distance < NEAR_SLOTS; distance++) {
      int slot = (hash + distance) & (slots.length - 1);
      int at = slots[slot];
      if (at == 0 || (BigEndian.getInt(ring, at - 1) == hash && holds(at - 1, key))) {
        return slot;
      }
    }
    return NO_SLOT;
  }

  private boolean holds(int entry, byte[] key) {
    int from = entry + AT_KEY;
    return bytesOf(entry) == AT_KEY + key.length
        && Arrays.equals(ring, from, from + key.length, key, 0, key.length);
  }

  private int slotOfEntry(int entry) {
    int mask = slots.length - 1;
    int slot = BigEndian.getInt(ring, entry) & mask;
    while (slots[slot] != entry + 1) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  /** Empties a slot, and closes the gap that this leaves in the probe sequences. */
  private void remove(int slot) {
    int mask = slots.length - 1;
    int gap = slot;
    for (int next = (gap + 1) & mask;
        slots[next] != 0 && ((next - gap) & mask) < NEAR_SLOTS;
        next = (next + 1) & mask) {
      int home = BigEndian.getInt(ring, slots[next] - 1) & mask;
      if (((next - home) & mask) >= ((next - gap) & mask)) {
        slots[gap] = slots[next];
        gap = next;
      }
    }
    slots[gap] = 0;
  }

  /** Keeps the order within each run of slots, so that no key ends further from its own. */
  private void growIndex() {
    int[] before = slots;
    slots = new int[2 * before.length];
    int mask = slots.length - 1;
    int free = 0;
    while (before[free] != 0) {
      free++;
    }
    for (int i = 0; i < before.length; i++) {
      int at = before[(free + i) & (before.length - 1)];
      if (at != 0) {
        int slot = BigEndian.getInt(ring, at - 1) & mask;
        while (slots[slot] != 0) {
          slot = (slot + 1) & mask;
        }
        slots[slot] = at;
      }
    }
  }
}
