package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Command.KeyRange;
import java.util.Arrays;

/**
 * The keys of a lock that clients build from keys, as those of etcd do: one key, or a key for each
 * holder and waiter below that key and a slash. The key that was created first is the holder's.
 *
 * @param requiresRevision whether no value proves the lock; from feature level 16 on, none does
 *     anyway
 */
public record LockKeys(byte[] key, boolean requiresRevision) implements Protector {

  /** A lock that its value proves too, below feature level 16. */
  public LockKeys(byte[] key) {
    this(key, false);
  }

  /** The keys below the lock's key and a slash. */
  public KeyRange queue() {
    return new KeyRange(followedBy('/'), followedBy('/' + 1));
  }

  /** Whether the range can have no other keys than those of the lock. */
  public boolean covers(KeyRange range) {
    if (Keys.isSingleKey(range) && Arrays.equals(range.from(), key)) {
      return true;
    }
    byte[] toExclusive = range.toExclusive();
    return toExclusive != null
        && Keys.contains(queue(), range.from())
        && Arrays.compareUnsigned(toExclusive, followedBy('/' + 1)) <= 0;
  }

  private byte[] followedBy(int octet) {
    byte[] longer = Arrays.copyOf(key, key.length + 1);
    longer[key.length] = (byte) octet;
    return longer;
  }
}
