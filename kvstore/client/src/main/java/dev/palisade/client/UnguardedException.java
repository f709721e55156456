package dev.palisade.client;

import java.util.Optional;

/**
 * A write below a protected prefix has no token of its fence, or only a reader's, or is not from
 * the holder of its lock.
 */
public final class UnguardedException extends RefusedException {
  private static final long serialVersionUID = 1L;

  private final transient Bytes key;
  private final transient Bytes prefix;
  private final String fence;
  private final transient Bytes lockKey;

  UnguardedException(String message, Bytes key, Bytes prefix, String fence, Bytes lockKey) {
    super(message);
    this.key = key;
    this.prefix = prefix;
    this.fence = fence;
    this.lockKey = lockKey;
  }

  /** The key that was written. */
  public Bytes key() {
    return key;
  }

  /** The protected prefix that contains the key. */
  public Bytes prefix() {
    return prefix;
  }

  /** The fence whose token the write must carry. */
  public String fence() {
    return fence;
  }

  /** The key of the lock that the writer must hold; empty if a fence protects the prefix. */
  public Optional<Bytes> lockKey() {
    return Optional.ofNullable(lockKey).filter(key -> !key.content().isEmpty());
  }
}
