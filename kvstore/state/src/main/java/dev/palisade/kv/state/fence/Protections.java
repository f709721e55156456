package dev.palisade.kv.state.fence;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Refused;
import dev.palisade.kv.state.command.Outcome.Unguarded;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.command.Usage;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The prefixes below which every write needs a token of a fence, or must come from the holder of a
 * lock of keys. For nested prefixes, a write must satisfy all. They are all in memory, since every
 * write checks them, so their number and size are limited. Each batch writes the changes. Not
 * thread-safe.
 */
public final class Protections {
  private final StateHash hash;
  private final int most;
  private final long mostBytes;
  private long bytes;
  private final TreeMap<byte[], Protector> protectors = new TreeMap<>(Arrays::compareUnsigned);
  private final TreeSet<byte[]> changed = new TreeSet<>(Arrays::compareUnsigned);

  /** The memory for a prefix in addition to its bytes and those of its fence's name. */
  private static final int OVERHEAD_BYTES = 128;

  /** Begins the row of a lock. On disk: never change. No name in UTF-8 has this byte. */
  private static final byte LOCK_MARK = (byte) 0xFF;

  /** The same for a lock that requires a revision. */
  private static final byte REVISION_MARK = (byte) 0xFE;

  /** Allows as many prefixes, and as many bytes of them, as the limits say. */
  public Protections(StateHash hash, Bounds bounds) {
    this.hash = hash;
    most = bounds.fences();
    mostBytes = bounds.protectionBytes();
  }

  /** How much a protected prefix counts towards the limit in bytes. */
  static long costOf(byte[] prefix, Protector by) {
    return (long) prefix.length + rowOf(by).length + OVERHEAD_BYTES;
  }

  /** Reads all protections of the store. */
  public void load(Store store) {
    byte[] from = {Layout.PROTECTIONS};
    try (Store.Cursor rows =
        store.scan(from, Layout.endOf(Layout.PROTECTIONS), Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        Protector by = ofRow(rows.value());
        byte[] prefix = Layout.rest(rows.key());
        protectors.put(prefix, by);
        bytes += costOf(prefix, by);
      }
    }
  }

  /**
   * Checks that every fence that protects a prefix exists.
   *
   * @throws StateDamagedException if one is missing
   */
  public void requireFences(Fences known) {
    TreeSet<String> found = new TreeSet<>();
    for (Map.Entry<byte[], Protector> entry : protectors.entrySet()) {
      if (entry.getValue() instanceof Protector.Fence(var fence) && found.add(fence)) {
        known.requireExists(fence, entry.getKey());
      }
    }
  }

  public boolean isEmpty() {
    return protectors.isEmpty();
  }

  /** What protects exactly this prefix, or null. */
  public @Nullable Protector protectorOf(byte[] prefix) {
    return protectors.get(prefix);
  }

  /** A copy of the names of all fences that protect a prefix. */
  public Set<String> fences() {
    Set<String> names = new TreeSet<>();
    for (Protector by : protectors.values()) {
      if (by instanceof Protector.Fence(var fence)) {
        names.add(fence);
      }
    }
    return names;
  }

  /** The first prefix that this fence protects, or null. */
  public byte @Nullable [] prefixOf(String fence) {
    for (Map.Entry<byte[], Protector> entry : protectors.entrySet()) {
      if (entry.getValue() instanceof Protector.Fence(var name) && name.equals(fence)) {
        return entry.getKey();
      }
    }
    return null;
  }

  /** How much of its limits is used. */
  public List<Usage.Used> usage() {
    return List.of(
        new Usage.Used(Usage.Limit.PREFIXES, protectors.size(), most),
        new Usage.Used(Usage.Limit.PREFIX_BYTES, bytes, mostBytes));
  }

  /** Why there is no room for this protection in place of the prefix's present one, or null. */
  public @Nullable String refusalOf(byte[] prefix, Protector by) {
    Protector replaced = protectors.get(prefix);
    if (replaced == null && protectors.size() >= most) {
      return String.format(
          Locale.ROOT, "limit of %,d protected prefixes reached; unprotect one first", most);
    }
    long cost = costOf(prefix, by);
    long freed = replaced == null ? 0 : costOf(prefix, replaced);
    return cost - freed > mostBytes - bytes
        ? String.format(
            Locale.ROOT,
            "protecting %s takes %,d bytes, and all prefixes together take %,d of %,d; unprotect"
                + " some, or protect a shorter prefix that covers several",
            Keys.show(prefix),
            cost,
            bytes,
            mostBytes)
        : null;
  }

  /** The refusal by a protection that a write of this key does not pass, or null. */
  public @Nullable Refused missingFor(byte[] key, Predicate<Protector> passes) {
    // Each step continues with the longest prefix of the key that can still be protected.
    byte[] probe = key;
    for (Map.Entry<byte[], Protector> entry = floor(probe); entry != null; entry = floor(probe)) {
      byte[] prefix = entry.getKey();
      int difference = Arrays.mismatch(prefix, key);
      boolean covers = difference < 0 || difference == prefix.length;
      if (covers && !passes.test(entry.getValue())) {
        return refusal(key, prefix, entry.getValue());
      }
      probe = Arrays.copyOf(key, covers ? prefix.length - 1 : difference);
    }
    return null;
  }

  /** The same for the deletion of a range. */
  public @Nullable Refused missingFor(KeyRange range, Predicate<Protector> passes) {
    if (protectors.isEmpty() || Keys.isEmpty(range)) {
      return null;
    }
    Refused missing = missingFor(range.from(), passes);
    if (missing != null) {
      return missing;
    }
    byte[] toExclusive = range.toExclusive();
    Map<byte[], Protector> within =
        toExclusive == null
            ? protectors.tailMap(range.from(), true)
            : protectors.subMap(range.from(), true, toExclusive, false);
    for (Map.Entry<byte[], Protector> entry : within.entrySet()) {
      if (!passes.test(entry.getValue())) {
        return refusal(entry.getKey(), entry.getKey(), entry.getValue());
      }
    }
    return null;
  }

  private static Refused refusal(byte[] key, byte[] prefix, Protector by) {
    return switch (by) {
      case Protector.Fence(var fence) -> new Unguarded(key, prefix, fence);
      case LockKeys(var name, _) -> new Outcome.NotHolder(key, prefix, new LockKeys(name));
    };
  }

  /** Replaces the protection of this prefix, if it has one. */
  public void protect(byte[] prefix, Protector by) {
    unprotect(prefix);
    protectors.put(prefix, by);
    bytes += costOf(prefix, by);
    hash.add(Layout.PROTECTIONS, keyOf(prefix), rowOf(by));
    changed.add(prefix);
  }

  public void unprotect(byte[] prefix) {
    Protector by = protectors.remove(prefix);
    if (by != null) {
      bytes -= costOf(prefix, by);
      hash.subtract(Layout.PROTECTIONS, keyOf(prefix), rowOf(by));
      changed.add(prefix);
    }
  }

  /** Adds the changes since the last batch. */
  public void write(Batch batch) {
    for (byte[] prefix : changed) {
      Protector by = protectors.get(prefix);
      if (by == null) {
        batch.delete(keyOf(prefix));
      } else {
        batch.put(keyOf(prefix), rowOf(by));
      }
    }
    changed.clear();
  }

  private Map.@Nullable Entry<byte[], Protector> floor(byte[] probe) {
    return protectors.isEmpty() ? null : protectors.floorEntry(probe);
  }

  static byte[] keyOf(byte[] prefix) {
    return Layout.key(Layout.PROTECTIONS, prefix);
  }

  private static byte[] rowOf(Protector by) {
    return switch (by) {
      case Protector.Fence(var fence) -> fence.getBytes(StandardCharsets.UTF_8);
      case LockKeys lock ->
          Layout.key(lock.requiresRevision() ? REVISION_MARK : LOCK_MARK, lock.key());
    };
  }

  static Protector ofRow(byte[] row) {
    return row.length > 0 && (row[0] == LOCK_MARK || row[0] == REVISION_MARK)
        ? new LockKeys(Layout.rest(row), row[0] == REVISION_MARK)
        : new Protector.Fence(new String(row, StandardCharsets.UTF_8));
  }
}
