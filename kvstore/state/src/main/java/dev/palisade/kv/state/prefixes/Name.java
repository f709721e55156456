package dev.palisade.kv.state.prefixes;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One step in the tree: a part of a key up to and including the next slash. Below {@code app/}, the
 * key {@code app/jobs/7} belongs to the child {@code jobs/}, and {@code app/config} is a child by
 * itself. A leading slash ends no step, so {@code /registry/} is one. A step also ends after
 * {@value #MOST_BYTES} bytes, so that long keys need no more memory.
 */
public final class Name implements Comparable<Name> {
  static final int MOST_BYTES = 128;
  static final Name EMPTY = new Name(new byte[0]);

  private final byte[] bytes;

  private Name(byte[] bytes) {
    this.bytes = bytes;
  }

  /** The step of a key that begins at this offset. */
  static Name in(byte[] key, int from) {
    int limit = Math.min(key.length, from + MOST_BYTES);
    int end = from;
    while (end < limit && (key[end] != '/' || end == from)) {
      end++;
    }
    return new Name(Arrays.copyOfRange(key, from, Math.min(end + 1, limit)));
  }

  /** Whether it stands for all keys that begin with it, or else for one key. */
  public boolean isPrefix() {
    return bytes.length == MOST_BYTES || (bytes.length > 1 && bytes[bytes.length - 1] == '/');
  }

  /** The parent's prefix, followed by this name. */
  public byte[] after(byte[] parent) {
    byte[] whole = Arrays.copyOf(parent, parent.length + bytes.length);
    System.arraycopy(bytes, 0, whole, parent.length, bytes.length);
    return whole;
  }

  /** Whether {@link #in} would return this name. */
  boolean isIn(byte[] key, int from) {
    int end = isPrefix() ? Math.min(key.length, from + bytes.length) : key.length;
    return Arrays.equals(bytes, 0, bytes.length, key, from, end);
  }

  int length() {
    return bytes.length;
  }

  @Override
  public int compareTo(Name other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Name name && Arrays.equals(bytes, name.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }
}
