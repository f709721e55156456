package dev.palisade.client;

import org.jspecify.annotations.Nullable;

/**
 * A fencing token. A write carries it: {@code WriteOptions.fencedBy(token)}. Pass all parts to
 * every process that writes on the holder's behalf.
 *
 * @param fence name of the fence, 1 to 256 bytes of UTF-8
 * @param token at least 1
 * @param cluster the identity of the cluster that granted it, so that every other cluster refuses
 *     it; 0 if it is unknown, and for an external fence. It does not count for {@link #equals}. The
 *     token of an etcd lock has the negated id of its lease here, which is no cluster's identity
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

  /**
   * The token of the holder of {@linkplain AcquireOptions#etcd an etcd lock}, whose key is the
   * name, a slash and the lease in hexadecimal. It never passes for the native fence of that name.
   *
   * @param createRevision of that key, as the holder learned it when it took the lock
   */
  public static FenceToken ofEtcdLock(String lock, long lease, long createRevision) {
    if (lease < 1) {
      throw new IllegalArgumentException("the id of a lease must be at least 1, was " + lease);
    }
    return new FenceToken(lock, createRevision, -lease);
  }

  /** Whether it proves the key of an etcd lock, and not a native fence. */
  public boolean isOfEtcdLock() {
    return cluster < 0;
  }

  long etcdLease() {
    return -cluster;
  }

  /** This token, for a call that only a fence can judge. */
  FenceToken requireNative() {
    if (isOfEtcdLock()) {
      throw new IllegalArgumentException(
          "this call needs the token of a native fence, but '"
              + fence
              + "' is an etcd lock; its token guards only puts, deletions, transactions, gets and ranges");
    }
    return this;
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
