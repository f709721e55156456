package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.store.Rules;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the key that holds a lock of keys: the oldest of the best {@link Rank}. Other data may lie
 * below the lock's name, so a key there counts only if it looks like one of etcd's clients.
 */
public final class LockHolder {
  /**
   * The forms of the keys of the lock {@code job}, best first. A new form comes after the others,
   * so that a rise of the feature level deposes no holder.
   */
  enum Rank {
    /** {@code job} with a lease. */
    OWN_KEY,
    /** {@code job/ID} with a lease. */
    IN_QUEUE,
    OWN_KEY_WITHOUT_LEASE,
    /** {@code job//ID} with a lease: the name of the mutex ends with one or more slashes. */
    AFTER_SLASHES,
    /** Never the holder, such as a setting or a key of the lock {@code job/part}. */
    NONE
  }

  private final LockKeys lock;
  private final Rules rules;
  private Rank best = Rank.NONE;
  private @Nullable Version oldest;

  private LockHolder(LockKeys lock, Rules rules) {
    this.lock = lock;
    this.rules = rules;
  }

  /**
   * The key whose compare proves the lock; empty if none does.
   *
   * @param restoredAt the revision of the last restore. An older key proves nothing: the cluster of
   *     the backup may have deposed its holder since
   */
  public static byte[] of(LockKeys lock, KeyReader reader, long restoredAt, Rules rules) {
    LockHolder search = new LockHolder(lock, rules);
    Version holder = search.find(reader);
    return holder != null && holder.createRevision() > restoredAt ? holder.key() : new byte[0];
  }

  /** If the budget ends the search, the caller refuses the whole transaction. */
  private @Nullable Version find(KeyReader reader) {
    reader.allMatch(Command.KeyRange.ofKey(lock.key()), this::offer);
    if (best != Rank.OWN_KEY) {
      reader.allMatch(lock.queue(), this::offer);
    }
    return oldest;
  }

  private boolean offer(Version version) {
    Rank rank = rankOf(lock, version, rules);
    boolean isOlder = oldest != null && version.createRevision() < oldest.createRevision();
    if (rank.compareTo(best) < 0 || (rank == best && isOlder)) {
      best = rank;
      oldest = version;
    }
    return true;
  }

  /** The rank of the lock's own key, or of a key in {@link LockKeys#queue}. */
  static Rank rankOf(LockKeys lock, Version version, Rules rules) {
    return rankOf(lock, version.key(), version.lease() != 0, rules);
  }

  /** Whether the lock's own key, or a key in {@link LockKeys#queue}, can ever be the holder's. */
  static boolean canHold(LockKeys lock, byte[] key, boolean hasLease) {
    return rankOf(lock, key, hasLease, Rules.NEWEST) != Rank.NONE;
  }

  private static Rank rankOf(LockKeys lock, byte[] key, boolean hasLease, Rules rules) {
    int nameEnd = lock.key().length;
    if (key.length == nameEnd) {
      return hasLease ? Rank.OWN_KEY : Rank.OWN_KEY_WITHOUT_LEASE;
    }
    int idStart = nameEnd;
    while (idStart < key.length && key[idStart] == '/') {
      idStart++;
    }
    if (!hasLease || IntStream.range(idStart, key.length).anyMatch(at -> key[at] == '/')) {
      return Rank.NONE;
    }
    if (idStart == nameEnd + 1) {
      return Rank.IN_QUEUE;
    }
    return rules.ranksKeysAfterSlashes() ? Rank.AFTER_SLASHES : Rank.NONE;
  }
}
