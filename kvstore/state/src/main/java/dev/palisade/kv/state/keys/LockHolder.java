package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.LockKeys;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the key that holds a lock of keys. Other data may lie below the lock's name, so a key there
 * is in its queue only if it looks like one of etcd's clients: it has a lease, and no further
 * slash.
 */
public final class LockHolder {
  private final LockKeys lock;
  private @Nullable Version own;
  private @Nullable Version firstInQueue;

  private LockHolder(LockKeys lock) {
    this.lock = lock;
  }

  /**
   * The key whose compare proves the lock; empty if none does.
   *
   * @param restoredAt the revision of the last restore. An older key proves nothing: the cluster of
   *     the backup may have deposed its holder since
   */
  public static byte[] of(LockKeys lock, KeyReader reader, long restoredAt) {
    LockHolder search = new LockHolder(lock);
    Version holder = search.find(reader);
    return holder != null && holder.createRevision() > restoredAt ? holder.key() : new byte[0];
  }

  /** If the budget ends the search, the caller refuses the whole transaction. */
  private @Nullable Version find(KeyReader reader) {
    reader.allMatch(Command.KeyRange.ofKey(lock.key()), this::offer);
    if (own == null || own.lease() == 0) {
      reader.allMatch(lock.queue(), this::offer);
    }
    return firstInQueue != null ? firstInQueue : own;
  }

  private boolean offer(Version version) {
    if (version.key().length == lock.key().length) {
      own = version;
    } else if (isInQueue(lock, version)
        && (firstInQueue == null || version.createRevision() < firstInQueue.createRevision())) {
      firstInQueue = version;
    }
    return true;
  }

  static boolean isInQueue(LockKeys lock, Version version) {
    byte[] key = version.key();
    return version.lease() != 0
        && IntStream.range(lock.key().length + 1, key.length).noneMatch(at -> key[at] == '/');
  }
}
