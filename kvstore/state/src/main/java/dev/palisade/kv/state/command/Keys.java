package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Command.KeyRange;
import java.util.Arrays;

/** Operations on keys, which are ordered as unsigned bytes. */
public final class Keys {
  private static final int SHOWN_BYTES = 64;

  private Keys() {}

  public static boolean isPrefix(byte[] prefix, byte[] key) {
    return prefix.length <= key.length
        && Arrays.equals(prefix, 0, prefix.length, key, 0, prefix.length);
  }

  public static boolean contains(KeyRange range, byte[] key) {
    byte[] toExclusive = range.toExclusive();
    return Arrays.compareUnsigned(range.from(), key) <= 0
        && (toExclusive == null || Arrays.compareUnsigned(key, toExclusive) < 0);
  }

  public static boolean isEmpty(KeyRange range) {
    byte[] toExclusive = range.toExclusive();
    return toExclusive != null && Arrays.compareUnsigned(range.from(), toExclusive) >= 0;
  }

  /** Whether the range can have only one key, its start. */
  public static boolean isSingleKey(KeyRange range) {
    byte[] from = range.from();
    byte[] toExclusive = range.toExclusive();
    return toExclusive != null
        && toExclusive.length == from.length + 1
        && toExclusive[from.length] == 0
        && isPrefix(from, toExclusive);
  }

  /** The key for messages: printable ASCII unchanged, the rest as \xNN, shortened. */
  public static String show(byte[] key) {
    StringBuilder text = new StringBuilder("'");
    for (int i = 0; i < Math.min(key.length, SHOWN_BYTES); i++) {
      int octet = Byte.toUnsignedInt(key[i]);
      if (octet >= ' ' && octet < 0x7F && octet != '\\') {
        text.append((char) octet);
      } else {
        text.append("\\x")
            .append(Character.forDigit(octet >> 4, 16))
            .append(Character.forDigit(octet & 15, 16));
      }
    }
    return text.append(key.length > SHOWN_BYTES ? "…'" : "'").toString();
  }
}
