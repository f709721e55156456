package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Outcome.OverQuota;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The quotas, and how much of each is used. They are all in memory, since every write changes the
 * usage. Each batch writes the changes. Not thread-safe.
 *
 * <p>Q1: the usage of a quota is the sum of {@link Quota#bytesOf} over the keys that it has
 * counted. {@code Scrub} checks this.
 */
public final class Quotas {
  private final StateHash hash;
  private final TreeMap<byte[], Quota> quotas = new TreeMap<>(Arrays::compareUnsigned);

  /** The rows in the store that differ from the quotas by now; null for a new quota. */
  private final TreeMap<byte[], byte @Nullable []> outdated =
      new TreeMap<>(Arrays::compareUnsigned);

  public Quotas(StateHash hash) {
    this.hash = hash;
  }

  /**
   * Reads all quotas of the store.
   *
   * @throws StateDamagedException if a row is malformed
   */
  public void load(Store store) {
    byte[] from = {Layout.QUOTAS};
    try (Store.Cursor rows =
        store.scan(from, Layout.endOf(Layout.QUOTAS), Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        byte[] prefix = Layout.rest(rows.key());
        quotas.put(prefix, Quota.ofRow(prefix, rows.value()));
      }
    }
  }

  /** All quotas, by prefix. */
  public List<Quota> all() {
    return List.copyOf(quotas.values());
  }

  @Nullable Quota find(byte[] prefix) {
    return quotas.get(prefix);
  }

  /** How many quotas would count some key if this prefix had one too. */
  int depthWith(byte[] prefix) {
    int deepest = covering(prefix).size();
    for (byte[] other : quotas.tailMap(prefix, true).keySet()) {
      if (!Keys.isPrefix(prefix, other)) {
        break;
      }
      deepest = Math.max(deepest, covering(other).size());
    }
    return deepest + 1;
  }

  public int size() {
    return quotas.size();
  }

  void set(Quota quota) {
    replace(quota.prefix(), quota);
  }

  void remove(byte[] prefix) {
    replace(prefix, null);
  }

  private void replace(byte[] prefix, @Nullable Quota quota) {
    Quota before = quota == null ? quotas.remove(prefix) : quotas.put(prefix, quota);
    if (!outdated.containsKey(prefix)) {
      outdated.put(prefix, before == null ? null : before.row());
    }
  }

  /**
   * The first quota that these changes would exceed, or null. A command that adds nothing below a
   * prefix always fits, even if the limit was lowered below the usage.
   *
   * @param superseded the live version that each change replaces; null for none
   * @param freed the growth by deletions that are not among the changes
   */
  @Nullable OverQuota refusalOf(
      List<Version> changes, List<@Nullable Version> superseded, Map<byte[], Growth> freed) {
    if (quotas.isEmpty()) {
      return null;
    }
    for (Growth each : growthBy(changes, superseded).values()) {
      Quota quota = each.quota();
      Growth less = freed.get(quota.prefix());
      long added = each.bytes() + (less == null ? 0 : less.bytes());
      boolean fits = quota.usedBytes() + added <= quota.limitBytes();
      if (quota.isCounted() && added > 0 && !fits) {
        return new OverQuota(quota.prefix(), quota.usedBytes(), quota.limitBytes(), added);
      }
    }
    return null;
  }

  /** Counts changes that are certain. Keeps Q1. */
  void count(List<Version> changes, List<@Nullable Version> superseded) {
    if (quotas.isEmpty()) {
      return;
    }
    count(growthBy(changes, superseded));
  }

  /** The same for what {@link #add} has collected since the last count. */
  void count(Map<byte[], Growth> growth) {
    for (Growth each : growth.values()) {
      if (each.bytes() != 0) {
        set(each.quota().grown(each.bytes()));
      }
    }
  }

  private TreeMap<byte[], Growth> growthBy(
      List<Version> changes, List<@Nullable Version> superseded) {
    TreeMap<byte[], Growth> growth = new TreeMap<>(Arrays::compareUnsigned);
    for (int i = 0; i < changes.size(); i++) {
      Version change = changes.get(i);
      add(change.key(), Quota.bytesOf(change) - Quota.bytesOf(superseded.get(i)), growth);
    }
    return growth;
  }

  /** By how many bytes the keys grow that a quota counts. */
  public record Growth(Quota quota, long bytes) {
    Growth and(Growth more) {
      return new Growth(quota, bytes + more.bytes);
    }
  }

  /** Adds bytes of a key to the growth of each quota that counts it. */
  public void add(byte[] key, long bytes, Map<byte[], Growth> growth) {
    for (Quota quota : covering(key)) {
      if (quota.counts(key)) {
        growth.merge(quota.prefix(), new Growth(quota, bytes), Growth::and);
      }
    }
  }

  /** The quotas whose prefix the key has, the longest first. */
  private List<Quota> covering(byte[] key) {
    List<Quota> found = new ArrayList<>(1);
    // Each step continues with the longest prefix of the key that can still have a quota.
    byte[] probe = key;
    for (var entry = quotas.floorEntry(probe); entry != null; entry = quotas.floorEntry(probe)) {
      byte[] prefix = entry.getKey();
      int difference = Arrays.mismatch(prefix, key);
      boolean covers = difference < 0 || difference == prefix.length;
      if (covers) {
        found.add(entry.getValue());
      }
      if (prefix.length == 0) {
        break;
      }
      probe = Arrays.copyOf(key, covers ? prefix.length - 1 : difference);
    }
    return found;
  }

  /** Adds the changes since the last batch. */
  public void write(Batch batch) {
    outdated.forEach(
        (prefix, before) -> {
          byte[] key = Layout.key(Layout.QUOTAS, prefix);
          if (before != null) {
            hash.subtract(Layout.QUOTAS, key, before);
          }
          Quota now = quotas.get(prefix);
          if (now == null) {
            batch.delete(key);
          } else {
            byte[] row = now.row();
            hash.add(Layout.QUOTAS, key, row);
            batch.put(key, row);
          }
        });
    outdated.clear();
  }
}
