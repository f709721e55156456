package dev.palisade.kv.state.lease;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.palisade.kv.state.command.Limits;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the keys in the queue of an etcd lock. Such a key is {@code NAME/LEASE}, where LEASE
 * is the id of the key's own lease; other keys below {@code NAME/} are data.
 */
public final class QueueKeys {
  /** Of the lowest id in decimal. */
  private static final int MAX_ID_BYTES = 20;

  /** Hears of the keys while a command commits them, so it may only take notes. */
  public interface Listener {
    void entered(String name, long lease);

    void left(String name);
  }

  private QueueKeys() {}

  /** The lock in whose queue a key with this lease stands; null if it stands in none. */
  public static @Nullable String nameOf(byte[] key, long lease) {
    int slash = slashBeforeId(key, lease);
    if (slash <= 0 || slash > Limits.FENCE_NAME_BYTES) {
      return null;
    }
    byte[] bytes = Arrays.copyOf(key, slash);
    String name = new String(bytes, UTF_8);
    return Arrays.equals(name.getBytes(UTF_8), bytes) ? name : null;
  }

  /** Whether the key ends with a slash and the id of this lease, whatever its name is. */
  public static boolean endsWithLease(byte[] key, long lease) {
    return slashBeforeId(key, lease) > 0;
  }

  /** 0 if the key does not end so. */
  private static int slashBeforeId(byte[] key, long lease) {
    int slash = key.length - 1;
    while (slash > 0 && key[slash] != '/' && key.length - slash <= MAX_ID_BYTES) {
      slash--;
    }
    return lease != 0 && slash > 0 && key[slash] == '/' && isIdOf(lease, key, slash + 1)
        ? slash
        : 0;
  }

  /** Go writes an id in signed hexadecimal, etcdctl pads it with zeros, and Node writes decimal. */
  private static boolean isIdOf(long lease, byte[] key, int from) {
    int first = from;
    while (first < key.length && key[first] == '0') {
      first++;
    }
    String id = new String(key, first, key.length - first, ISO_8859_1);
    return id.equals(Long.toString(lease, 16))
        || id.equals(Long.toHexString(lease))
        || id.equals(Long.toString(lease));
  }
}
