package dev.palisade.client;

import org.jspecify.annotations.Nullable;

/**
 * A fencing token. A write carries it: {@code WriteOptions.fencedBy(token)}. Pass all parts to
 * every process that writes on the holder's behalf.
 *
 * @param fence name of the fence, 1 to 256 bytes of UTF-8
 * @param token at least 1
 * @param cluster the identity of the cluster that granted it, so that every other cluster refuses
 *     it; 0 if it is unknown, and for an external fence. It does not count for {@link #equals}
 */
public record FenceToken(String fence, long token, long cluster) {
  public FenceToken {
    Utf8.checked("fence name", fence);
    if (fence.isEmpty() || token < 1) {
      throw new IllegalArgumentException(
          "a fencing token needs a fence's name and a number of at least 1, was '"
              + fence
              + "' and "
              + token);
    }
  }

  /** A token of an external fence, or one whose cluster is unknown. */
  public FenceToken(String fence, long token) {
    this(fence, token, Origins.UNKNOWN);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FenceToken that && fence.equals(that.fence) && token == that.token;
  }

  @Override
  public int hashCode() {
    return 31 * fence.hashCode() + Long.hashCode(token);
  }

  /** As {@code name#token}. */
  @Override
  public String toString() {
    return fence + "#" + token;
  }
}
