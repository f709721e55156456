package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.keys.LockHolder.Rank;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Rules;
import dev.palisade.kv.state.store.Store;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One search for the locks and elections that clients build from keys, for operators. Nothing marks
 * such a key, so it goes by the recipes of etcd's clients: a key with a lease belongs to a lock if
 * it ends with the id of that lease (Go, Java, etcdctl), begins with {@code /locks/} (Python), or
 * ends with {@code /leader} (Patroni). The elections of Node have that id in decimal. Its work and
 * its memory are limited. Not thread-safe.
 */
public final class KeyLocks {
  private static final int MOST_ROWS = 250_000;
  private static final int MOST_ROWS_OF_A_QUEUE = 20_000;

  /** After so many other keys it skips the rest of a lease, such as one for Kubernetes' events. */
  private static final int MOST_OTHER_KEYS = 128;

  private static final int MOST_NAME_BYTES = 2 << 20;
  private static final int NAME_OVERHEAD_BYTES = 80;
  private static final int MOST_VALUE_BYTES = 4_096;

  /**
   * A key of a lock.
   *
   * @param value empty if it is too long for a name
   */
  public record Member(long lease, byte[] value, long hlc) {}

  /**
   * A lock that is held or awaited.
   *
   * @param first the holder if there is one, then the first waiters
   * @param blockedBy the key for which all wait, although it is not the lock's; empty if one holds
   */
  public record Queue(byte[] name, List<Member> first, long waiting, byte[] blockedBy) {}

  private final Store store;
  private final Keyspace keyspace;
  private final Rules rules;
  private final TreeMap<byte[], Integer> keysByName = new TreeMap<>(Arrays::compareUnsigned);
  private long nameBytes;
  private int rowsLeft;
  private boolean isPartial;

  public KeyLocks(Store store, Keyspace keyspace, Rules rules) {
    this.store = store;
    this.keyspace = keyspace;
    this.rules = rules;
  }

  /**
   * The locks with the most waiters.
   *
   * @param known locks whatever their keys look like, since they protect a prefix
   */
  public List<Queue> find(List<LockKeys> known, int mostLocks, int mostMembers) {
    known.forEach(lock -> keysByName.put(lock.key(), 1));
    rowsLeft = MOST_ROWS;
    for (byte[] from = {Layout.LEASED_KEYS}; from.length > 0; ) {
      from = collectNames(from);
    }
    rowsLeft = MOST_ROWS;
    List<Map.Entry<byte[], Integer>> names = new ArrayList<>(keysByName.entrySet());
    names.sort(Comparator.comparingInt(name -> -name.getValue()));
    List<Queue> found = new ArrayList<>();
    for (Map.Entry<byte[], Integer> name : names) {
      if (found.size() == mostLocks || rowsLeft <= 0) {
        isPartial = true;
        break;
      }
      queueOf(new LockKeys(name.getKey()), mostMembers).ifPresent(found::add);
    }
    return found;
  }

  /** Whether a limit has made the search leave locks out. */
  public boolean isPartial() {
    return isPartial;
  }

  /** Returns the row at which to continue; empty at the end. */
  private byte[] collectNames(byte[] from) {
    long lastLease = 0;
    int otherKeys = 0;
    try (Store.Cursor rows =
        store.scan(from, Layout.endOf(Layout.LEASED_KEYS), Store.Direction.ASCENDING)) {
      for (; rows.valid() && rowsLeft-- > 0; rows.next()) {
        byte[] row = rows.key();
        long lease = BigEndian.getLong(row, 1);
        otherKeys = lease == lastLease ? otherKeys : 0;
        lastLease = lease;
        byte[] name = lockOf(Layout.restAfterNumber(row), lease);
        if (name.length > 0) {
          count(name);
        } else if (++otherKeys == MOST_OTHER_KEYS && lease != -1) { // The last id is -1.
          return Layout.key(Layout.LEASED_KEYS, lease + 1);
        }
      }
      isPartial |= rows.valid();
    }
    return new byte[0];
  }

  /**
   * Whether a key with this lease belongs to a lock. The state machine asks too, so another answer
   * needs a new feature level.
   */
  public static boolean followsRecipe(byte[] key, long lease) {
    return lockOf(key, lease).length > 0;
  }

  /** Empty if the key follows no recipe. */
  private static byte[] lockOf(byte[] key, long lease) {
    String text = new String(key, StandardCharsets.ISO_8859_1);
    if (isOfAQueue(key, lease)) {
      return Arrays.copyOf(key, text.lastIndexOf('/'));
    }
    return text.startsWith("/locks/") || text.endsWith("/leader") ? key : new byte[0];
  }

  /** Such a client waits for every older key beside its own, whoever has made that key. */
  private static boolean isOfAQueue(byte[] key, long lease) {
    String text = new String(key, StandardCharsets.ISO_8859_1);
    return lease != 0
        && (text.endsWith("/" + Long.toString(lease, 16))
            || (text.contains("election/") && text.endsWith("/" + lease)));
  }

  private void count(byte[] name) {
    if (nameBytes >= MOST_NAME_BYTES && !keysByName.containsKey(name)) {
      isPartial = true;
    } else if (keysByName.merge(name, 1, Integer::sum) == 1) {
      nameBytes += name.length + NAME_OVERHEAD_BYTES;
    }
  }

  /** Follows {@link LockHolder}. Leaves a lock out rather than guess from a part of its keys. */
  private Optional<Queue> queueOf(LockKeys lock, int mostMembers) {
    Version own = keyspace.find(lock.key());
    TreeSet<Version> first =
        new TreeSet<>(
            Comparator.comparingLong(Version::createRevision)
                .thenComparing(Version::key, Arrays::compareUnsigned));
    long members = 0;
    Version oldest = null;
    Rank best = own == null ? Rank.NONE : LockHolder.rankOf(lock, own, rules);
    if (best != Rank.OWN_KEY) {
      int limit = rowsLeft - MOST_ROWS_OF_A_QUEUE;
      try (VersionScan scan = keyspace.scan(lock.queue(), Store.Direction.ASCENDING)) {
        for (Version key = scan.next(); key != null; key = scan.next()) {
          if (--rowsLeft < limit) {
            isPartial = true;
            return Optional.empty();
          }
          oldest = oldest == null || key.createRevision() < oldest.createRevision() ? key : oldest;
          Rank rank = LockHolder.rankOf(lock, key, rules);
          if (rank.compareTo(best) < 0) {
            best = rank;
            first.clear();
            members = 0;
          }
          if (rank == best && rank != Rank.NONE && first.add(key) && ++members > mostMembers) {
            first.removeLast();
          }
        }
      }
    }
    if (best == Rank.AFTER_SLASHES && isFoundByFullName(first.first())) {
      return Optional.empty();
    }
    if (oldest == null || members == 0) {
      return Optional.ofNullable(own)
          .map(key -> new Queue(lock.key(), List.of(memberOf(key)), 0, new byte[0]));
    }
    Version next = first.first();
    boolean waits =
        best == Rank.IN_QUEUE
            && isOfAQueue(next.key(), next.lease())
            && oldest.createRevision() < next.createRevision();
    return Optional.of(
        new Queue(
            lock.key(),
            first.stream().map(this::memberOf).toList(),
            waits ? members : members - 1,
            waits ? oldest.key() : new byte[0]));
  }

  /** The mutex {@code job/} is shown once, although it also holds the lock {@code job}. */
  private boolean isFoundByFullName(Version holder) {
    int nameEnd = new String(holder.key(), StandardCharsets.ISO_8859_1).lastIndexOf('/');
    return keysByName.containsKey(Arrays.copyOf(holder.key(), nameEnd));
  }

  private Member memberOf(Version key) {
    byte[] value = key.valueBytes() > MOST_VALUE_BYTES ? Version.NO_VALUE : keyspace.valueOf(key);
    return new Member(key.lease(), value, key.hlc());
  }
}
