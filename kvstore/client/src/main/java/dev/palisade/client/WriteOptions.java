package dev.palisade.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The fencing tokens of a write, what it returns, and how long its caller waits. Immutable. */
public final class WriteOptions {
  /** A lease, and the cluster that granted it. */
  private record Attachment(long id, long cluster) {
    static final Attachment NONE = new Attachment(0, Origins.UNKNOWN);
  }

  /** What a put leaves as it is. */
  private record Kept(boolean value, boolean lease) {
    static final Kept NOTHING = new Kept(false, false);
  }

  private static final WriteOptions NONE =
      new WriteOptions(List.of(), Attachment.NONE, Kept.NOTHING, false, null);

  private final List<FenceToken> tokens;
  private final Attachment lease;
  private final Kept kept;
  private final boolean returnPrevious;
  private final @Nullable Duration timeout;

  private WriteOptions(
      List<FenceToken> tokens,
      Attachment lease,
      Kept kept,
      boolean returnPrevious,
      @Nullable Duration timeout) {
    this.tokens = tokens;
    this.lease = lease;
    this.kept = kept;
    this.returnPrevious = returnPrevious;
    this.timeout = timeout;
  }

  /** No token, no previous version, and the client's timeout. */
  public static WriteOptions none() {
    return NONE;
  }

  /** Adds a fencing token; the store refuses the write if it is not live. */
  public static WriteOptions fencedBy(FenceToken token) {
    return NONE.andFencedBy(token);
  }

  /** The store refuses the write unless this lock is still held. */
  public static WriteOptions fencedBy(LockHandle held) {
    return fencedBy(held.token());
  }

  /**
   * Adds another fencing token; the store refuses the write if any is not live. At most 16 tokens.
   */
  public WriteOptions andFencedBy(FenceToken token) {
    List<FenceToken> more = new ArrayList<>(tokens);
    more.add(token);
    return new WriteOptions(List.copyOf(more), lease, kept, returnPrevious, timeout);
  }

  /** The key is deleted when the lease ends. Only for a put. */
  public WriteOptions attachedTo(Lease lease) {
    return new WriteOptions(
        tokens, new Attachment(lease.id(), lease.cluster()), kept, returnPrevious, timeout);
  }

  /** The key is deleted when the lease with this id ends. Only for a put. */
  public WriteOptions attachedTo(long lease) {
    return new WriteOptions(
        tokens, new Attachment(lease, Origins.UNKNOWN), kept, returnPrevious, timeout);
  }

  /**
   * The key keeps its value, for example to get another lease; etcd calls this "ignore value". Only
   * for a put, whose own value must be empty. The store refuses it if the key does not exist.
   */
  public WriteOptions keepingValue() {
    return new WriteOptions(tokens, lease, new Kept(true, kept.lease()), returnPrevious, timeout);
  }

  /**
   * The key keeps its lease, from which a put otherwise detaches it; etcd calls this "ignore
   * lease". Only for a put. The store refuses it if the key does not exist.
   */
  public WriteOptions keepingLease() {
    return new WriteOptions(tokens, lease, new Kept(kept.value(), true), returnPrevious, timeout);
  }

  /** Also returns the versions that the write replaced or deleted. */
  public WriteOptions returningPrevious() {
    return new WriteOptions(tokens, lease, kept, true, timeout);
  }

  /** Replaces the client's timeout for this call. */
  public WriteOptions withTimeout(Duration timeout) {
    return new WriteOptions(tokens, lease, kept, returnPrevious, Timeouts.requirePositive(timeout));
  }

  List<FenceToken> tokens() {
    return tokens;
  }

  /** 0 for none. */
  long lease() {
    return lease.id();
  }

  long leaseCluster() {
    return lease.cluster();
  }

  boolean keepsValue() {
    return kept.value();
  }

  boolean keepsLease() {
    return kept.lease();
  }

  /** The same options, unless they ask for what only a put can do. */
  WriteOptions forDelete() {
    if (lease.id() != 0) {
      throw new IllegalArgumentException(
          "a delete cannot attach a key to a lease; use put with attachedTo(lease)");
    }
    if (!kept.equals(Kept.NOTHING)) {
      throw new IllegalArgumentException("a delete cannot keep a value or a lease; use put");
    }
    return this;
  }

  boolean returnsPrevious() {
    return returnPrevious;
  }

  Optional<Duration> timeout() {
    return Optional.ofNullable(timeout);
  }
}
