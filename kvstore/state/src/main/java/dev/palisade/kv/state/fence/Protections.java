package dev.palisade.kv.state.fence;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Outcome.Unguarded;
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
import org.jspecify.annotations.Nullable;

/**
 * The prefixes below which every write needs a token of a fence. For nested prefixes, a write needs
 * the tokens of all. They are all in memory, since every write checks them, so their number and
 * size are limited. Each batch writes the changes. Not thread-safe.
 */
public final class Protections {
  private final StateHash hash;
  private final int most;
  private final long mostBytes;
  private long bytes;
  private final TreeMap<byte[], String> fences = new TreeMap<>(Arrays::compareUnsigned);
  private final TreeSet<byte[]> changed = new TreeSet<>(Arrays::compareUnsigned);

  /** The memory for a prefix in addition to its bytes and those of its fence's name. */
  private static final int OVERHEAD_BYTES = 128;

  /** Allows as many prefixes, and as many bytes of them, as the limits say. */
  public Protections(StateHash hash, Bounds bounds) {
    this.hash = hash;
    most = bounds.fences();
    mostBytes = bounds.protectionBytes();
  }

  /** How much a protected prefix counts towards the limit in bytes. */
  static long costOf(byte[] prefix, String fence) {
    return (long) prefix.length + fence.getBytes(StandardCharsets.UTF_8).length + OVERHEAD_BYTES;
  }

  /** Reads all protections of the store. */
  public void load(Store store) {
    byte[] from = {Layout.PROTECTIONS};
    try (Store.Cursor rows =
        store.scan(from, Layout.endOf(Layout.PROTECTIONS), Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        String fence = new String(rows.value(), StandardCharsets.UTF_8);
        byte[] prefix = Layout.rest(rows.key());
        fences.put(prefix, fence);
        bytes += costOf(prefix, fence);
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
    for (Map.Entry<byte[], String> entry : fences.entrySet()) {
      if (found.add(entry.getValue())) {
        known.requireExists(entry.getValue(), entry.getKey());
      }
    }
  }

  /** The fence that protects exactly this prefix, or null. */
  public @Nullable String fenceOf(byte[] prefix) {
    return fences.get(prefix);
  }

  /** A copy of the names of all fences that protect a prefix. */
  public Set<String> fences() {
    return new TreeSet<>(fences.values());
  }

  /** The first prefix that this fence protects, or null. */
  public byte @Nullable [] prefixOf(String fence) {
    for (Map.Entry<byte[], String> entry : fences.entrySet()) {
      if (entry.getValue().equals(fence)) {
        return entry.getKey();
      }
    }
    return null;
  }

  /** How much of its limits is used. */
  public List<Usage.Used> usage() {
    return List.of(
        new Usage.Used(Usage.Limit.PREFIXES, fences.size(), most),
        new Usage.Used(Usage.Limit.PREFIX_BYTES, bytes, mostBytes));
  }

  /** Why there is no room for one more, or null if there is. */
  public @Nullable String refusalOf(byte[] prefix, String fence) {
    if (fences.size() >= most) {
      return String.format(
          Locale.ROOT, "limit of %,d protected prefixes reached; unprotect one first", most);
    }
    long cost = costOf(prefix, fence);
    return cost > mostBytes - bytes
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

  /** The protection for which a write of this key has no token, or null. */
  public @Nullable Unguarded missingFor(byte[] key, List<Guard> guards) {
    // Each step continues with the longest prefix of the key that can still be protected.
    byte[] probe = key;
    for (Map.Entry<byte[], String> entry = floor(probe); entry != null; entry = floor(probe)) {
      byte[] prefix = entry.getKey();
      int difference = Arrays.mismatch(prefix, key);
      boolean covers = difference < 0 || difference == prefix.length;
      if (covers && !isNamed(entry.getValue(), guards)) {
        return new Unguarded(key, prefix, entry.getValue());
      }
      probe = Arrays.copyOf(key, covers ? prefix.length - 1 : difference);
    }
    return null;
  }

  /** The protection for which a deletion of this range has no token, or null. */
  public @Nullable Unguarded missingFor(KeyRange range, List<Guard> guards) {
    if (fences.isEmpty() || Keys.isEmpty(range)) {
      return null;
    }
    Unguarded missing = missingFor(range.from(), guards);
    if (missing != null) {
      return missing;
    }
    byte[] toExclusive = range.toExclusive();
    Map<byte[], String> within =
        toExclusive == null
            ? fences.tailMap(range.from(), true)
            : fences.subMap(range.from(), true, toExclusive, false);
    for (Map.Entry<byte[], String> entry : within.entrySet()) {
      if (!isNamed(entry.getValue(), guards)) {
        return new Unguarded(entry.getKey(), entry.getKey(), entry.getValue());
      }
    }
    return null;
  }

  public void protect(byte[] prefix, String fence) {
    fences.put(prefix, fence);
    bytes += costOf(prefix, fence);
    hash.add(Layout.PROTECTIONS, keyOf(prefix), rowOf(fence));
    changed.add(prefix);
  }

  public void unprotect(byte[] prefix) {
    String fence = fences.remove(prefix);
    if (fence != null) {
      bytes -= costOf(prefix, fence);
      hash.subtract(Layout.PROTECTIONS, keyOf(prefix), rowOf(fence));
      changed.add(prefix);
    }
  }

  /** Adds the changes since the last batch. */
  public void write(Batch batch) {
    for (byte[] prefix : changed) {
      String fence = fences.get(prefix);
      if (fence == null) {
        batch.delete(keyOf(prefix));
      } else {
        batch.put(keyOf(prefix), rowOf(fence));
      }
    }
    changed.clear();
  }

  private Map.@Nullable Entry<byte[], String> floor(byte[] probe) {
    return fences.isEmpty() ? null : fences.floorEntry(probe);
  }

  /** All guards are known to be live, so it is enough that one names the fence. */
  private static boolean isNamed(String fence, List<Guard> guards) {
    for (Guard guard : guards) {
      if (guard.fence().equals(fence)) {
        return true;
      }
    }
    return false;
  }

  static byte[] keyOf(byte[] prefix) {
    return Layout.key(Layout.PROTECTIONS, prefix);
  }

  private static byte[] rowOf(String fence) {
    return fence.getBytes(StandardCharsets.UTF_8);
  }
}
