package dev.palisade.kv.rocks;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.raft.Invariant;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Changes that RocksDB does not have yet. They are appended to one array, which a hash table
 * indexes. So a change costs a copy and one access to the index, whatever the number of rows. The
 * order of the keys is computed only for scans, and once when the table is written to a file.
 *
 * <p>One thread at a time adds batches, any thread reads. Readers see the entries below a limit
 * that {@link #end} returned, so they see complete batches only.
 */
final class Memtable {
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Its key is secret, so that no client can choose keys that collide. */
  private static final HashFunction KEYED_HASH =
      Hashing.sipHash24(RANDOM.nextLong(), RANDOM.nextLong());

  /** The result of {@link #find} for a key without a change. */
  static final int NONE = 0;

  // An entry is the offset of the next older entry in its bucket, the hash of the key, the lengths
  // of key and value, the key and the value. Offsets begin above NONE.
  private static final int HASH = 4;
  private static final int KEY_LENGTH = 8;
  private static final int VALUE_LENGTH = 12;
  private static final int KEY = 16;
  static final int FIRST = 8;

  /** The length of the value of a deletion. */
  private static final int DELETED = -1;

  /** Few keys share a bucket when the table is full of small rows. */
  private static final int BYTES_A_BUCKET = 128;

  /** The first byte of a key names its table in the state. */
  static final int TABLES = 256;

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle ORDERED =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle BUCKETS = MethodHandles.arrayElementVarHandle(int[].class);

  private static final int FIRST_BYTES = 256 << 10;

  /**
   * A write to RocksDB needs a copy of its rows, so a large table takes several. Most tables of
   * short rows take one, which is cheaper.
   */
  static final int PART_BYTES = 8 << 20;

  private final int capacity;

  /** Grows by copies, so an earlier array stays valid for the entries that it had. */
  private volatile byte[] entries;

  /** The newest entry of each bucket; its writes and reads order those of the entry. */
  private final int[] buckets;

  private final AtomicReferenceArray<@Nullable SortedEntries> sorted =
      new AtomicReferenceArray<>(TABLES);
  private final AtomicInteger readers = new AtomicInteger();
  private final List<Integer> cuts = new ArrayList<>();

  /** Where the next entry begins; only the thread that adds uses it. */
  private int next = FIRST;

  /** Only the thread that adds uses it. */
  private int changes;

  private volatile int versionBytes;

  /** Everything below is complete. */
  private volatile int end = FIRST;

  /**
   * Creates an empty table.
   *
   * @param bytes the room for changes; each takes 16 bytes in addition to its key and value
   */
  Memtable(int bytes) {
    capacity = bytes;
    entries = new byte[FIRST + Math.min(bytes, FIRST_BYTES)];
    buckets = new int[Math.max(16, Integer.highestOneBit(bytes / BYTES_A_BUCKET))];
  }

  /** The room that a batch needs. */
  static long bytesOf(Batch batch) {
    return batch.bytes() + (long) KEY * batch.changes().size();
  }

  static int hashOf(byte[] key) {
    return KEYED_HASH.hashBytes(key).asInt();
  }

  int capacity() {
    return capacity;
  }

  int allocatedBytes() {
    return entries.length - FIRST;
  }

  boolean isEmpty() {
    return end == FIRST;
  }

  int usedBytes() {
    return end - FIRST;
  }

  int changes() {
    return changes;
  }

  boolean hasRoomFor(long bytes) {
    return bytes <= FIRST + capacity - next;
  }

  /**
   * Adds a batch, for which there is room. Readers see all of it or nothing. Returns whether it
   * drops versions of keys.
   */
  boolean add(Batch batch) {
    long bytes = bytesOf(batch);
    growTo(next - FIRST + bytes);
    int partBytes = next - (cuts.isEmpty() ? FIRST : cuts.getLast());
    if (bytes > 0 && partBytes > 0 && partBytes + bytes > PART_BYTES) {
      cuts.add(next);
    }
    int versions = versionBytes;
    boolean dropsVersions = false;
    for (Batch.Change change : batch.changes()) {
      switch (change) {
        case Batch.Change.Put(var key, var value) -> {
          add(key, value);
          versions += isVersion(key) ? key.length + value.length : 0;
        }
        case Batch.Change.Delete(var key) -> {
          add(key, null);
          dropsVersions |= isVersion(key);
        }
      }
    }
    versionBytes = versions;
    changes += batch.changes().size();
    end = next;
    return dropsVersions;
  }

  /**
   * The last step is large, so that both arrays together exceed the capacity by a third at most.
   */
  private void growTo(long bytes) {
    if (bytes > allocatedBytes()) {
      long grown = bytes + bytes / 2;
      entries = Arrays.copyOf(entries, FIRST + (grown > capacity / 3 ? capacity : (int) grown));
    }
  }

  private static boolean isVersion(byte[] key) {
    return key.length > 0 && key[0] == Layout.HISTORY;
  }

  /** The size of its rows that are versions of keys. */
  int versionBytes() {
    return versionBytes;
  }

  private void add(byte[] key, byte @Nullable [] value) {
    byte[] entries = this.entries;
    int entry = next;
    int hash = hashOf(key);
    int bucket = hash & (buckets.length - 1);
    INTS.set(entries, entry, buckets[bucket]);
    INTS.set(entries, entry + HASH, hash);
    INTS.set(entries, entry + KEY_LENGTH, key.length);
    INTS.set(entries, entry + VALUE_LENGTH, value == null ? DELETED : value.length);
    System.arraycopy(key, 0, entries, entry + KEY, key.length);
    next = entry + KEY + key.length;
    if (value != null) {
      System.arraycopy(value, 0, entries, next, value.length);
      next += value.length;
    }
    BUCKETS.setRelease(buckets, bucket, entry);
    int table = key.length == 0 ? 0 : Byte.toUnsignedInt(key[0]);
    SortedEntries order = sorted.get(table);
    if (order == null) {
      order = new SortedEntries(this);
      sorted.set(table, order);
    }
    order.added(entry);
  }

  /** The limit for readers that want to see everything up to now. */
  int end() {
    return end;
  }

  /** The newest change of a key below the limit, or {@link #NONE}. */
  int find(byte[] key, int hash, int limit) {
    int entry = (int) BUCKETS.getAcquire(buckets, hash & (buckets.length - 1));
    while (entry != NONE
        && (entry >= limit
            || (int) INTS.get(entries, entry + HASH) != hash
            || !hasKey(entry, key))) {
      entry = (int) INTS.get(entries, entry);
    }
    return entry;
  }

  private boolean hasKey(int entry, byte[] key) {
    return Arrays.equals(entries, entry + KEY, endOfKey(entry), key, 0, key.length);
  }

  /** The newest change of the same key below the limit, or {@link #NONE}. */
  int asOf(int entry, int limit) {
    if (entry < limit) {
      return entry; // Most are, and this touches no memory.
    }
    int hash = (int) INTS.get(entries, entry + HASH);
    int older = entry;
    while (older != NONE
        && (older >= limit
            || (int) INTS.get(entries, older + HASH) != hash
            || compare(older, entry) != 0)) {
      older = (int) INTS.get(entries, older);
    }
    return older;
  }

  boolean isDeletion(int entry) {
    return (int) INTS.get(entries, entry + VALUE_LENGTH) == DELETED;
  }

  /** The value of a change that is not a deletion. */
  byte[] value(int entry) {
    int from = endOfKey(entry);
    return Arrays.copyOfRange(entries, from, from + (int) INTS.get(entries, entry + VALUE_LENGTH));
  }

  /** Adds a change to a batch for RocksDB. */
  void copyTo(int entry, NativeBatch batch) throws RocksDBException {
    int value = endOfKey(entry);
    int valueBytes = (int) INTS.get(entries, entry + VALUE_LENGTH);
    int key = startOfKey(entry);
    if (valueBytes == DELETED) {
      batch.delete(entries, key, value - key);
    } else {
      batch.put(entries, key, value - key, value, valueBytes);
    }
  }

  /**
   * Ends of batches that divide it into parts of at most {@link #PART_BYTES}, or of one batch; no
   * further batch may be added.
   */
  IntStream cuts() {
    return cuts.stream().mapToInt(Integer::intValue);
  }

  /** The array in which the keys are. */
  byte[] entries() {
    return entries;
  }

  int startOfKey(int entry) {
    return entry + KEY;
  }

  int endOfKey(int entry) {
    return entry + KEY + (int) INTS.get(entries, entry + KEY_LENGTH);
  }

  /** Compares the keys of two entries. */
  int compare(int entry, int other) {
    byte[] entries = this.entries;
    return Arrays.compareUnsigned(
        entries, entry + KEY, endOfKey(entry), entries, other + KEY, endOfKey(other));
  }

  /** Compares the key of an entry with another key. */
  int compare(int entry, byte[] key) {
    return Arrays.compareUnsigned(entries, entry + KEY, endOfKey(entry), key, 0, key.length);
  }

  /** The number of bytes with which the keys of all these entries begin. */
  int commonBytes(int[] some) {
    int from = startOfKey(some[0]);
    int to = endOfKey(some[0]);
    for (int entry : some) {
      int same = Arrays.mismatch(entries, from, to, entries, startOfKey(entry), endOfKey(entry));
      to = same < 0 ? to : from + same;
    }
    return to - from;
  }

  /** The bytes of a key from an offset on, as a number; zeros follow the end of the key. */
  long eightBytes(int entry, int offset) {
    int from = startOfKey(entry) + offset;
    int bytes = endOfKey(entry) - from;
    if (bytes >= Long.BYTES) {
      return (long) ORDERED.get(entries, from);
    }
    long number = 0;
    for (int i = 0; i < Long.BYTES; i++) {
      number = number << 8 | (i < bytes ? Byte.toUnsignedLong(entries[from + i]) : 0);
    }
    return number;
  }

  /**
   * The changed keys of one table of the state. Each array is in the order of the keys and has the
   * newest change of each at the time of the call. A key that is in several arrays changed last in
   * the first one of them.
   *
   * @param table the first byte of the keys
   */
  int[][] sorted(int table) {
    int limit = end;
    // Written before the end that was just read, if the table had entries by then.
    SortedEntries order = sorted.get(table);
    return order == null ? SortedEntries.EMPTY : order.upTo(limit);
  }

  /** All changed keys of one table of the state; no further batch may be added. */
  int[] allSorted(int table) {
    SortedEntries order = sorted.get(table);
    return order == null ? new int[0] : order.all(end);
  }

  /** Prevents the table from being reused for other entries. */
  void beginRead() {
    readers.getAndIncrement();
  }

  void endRead() {
    int left = readers.decrementAndGet();
    Invariant.check(left >= 0, () -> "a read of a memtable ends once, but " + left + " are left");
  }

  boolean isRead() {
    return readers.get() != 0;
  }

  /** Empties the table, which nobody reads. */
  void clear() {
    Arrays.fill(buckets, NONE);
    for (int table = 0; table < TABLES; table++) {
      SortedEntries order = sorted.get(table);
      if (order != null) {
        order.clear();
      }
    }
    cuts.clear();
    changes = 0;
    versionBytes = 0;
    next = FIRST;
    end = FIRST;
  }
}
