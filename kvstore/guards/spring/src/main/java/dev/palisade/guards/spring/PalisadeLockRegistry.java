package dev.palisade.guards.spring;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.PalisadeClient;
import java.time.Duration;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/**
 * Lets Spring Integration keep its locks in Palisade. The client renews a lock as long as its
 * thread lives, so there is no need to call {@link #renewLock}. Safe for many threads.
 */
public final class PalisadeLockRegistry implements RenewableLockRegistry<PalisadeLock> {
  private final PalisadeClient client;
  private final String prefix;
  private final AcquireOptions options;

  /** Locks are named {@code spring/} and their key, with a TTL of 10 s. */
  public PalisadeLockRegistry(PalisadeClient client) {
    this(client, "spring/", AcquireOptions.standard());
  }

  /** With another prefix before the key, and other options; the client stays open. */
  public PalisadeLockRegistry(PalisadeClient client, String prefix, AcquireOptions options) {
    this.client = client;
    this.prefix = prefix;
    this.options = options;
  }

  /**
   * The lock of a key.
   *
   * @param lockKey its text names the lock; if the name would exceed 256 bytes, a hash replaces its
   *     end
   * @throws IllegalArgumentException if the class of the key has no {@code toString} of its own
   */
  @Override
  public PalisadeLock obtain(Object lockKey) {
    return new PalisadeLock(
        client.locks().get(LockNames.of(prefix, LockNames.textOf(lockKey)), options));
  }

  /**
   * Makes sure that the current thread still holds a lock, which is renewed in any case.
   *
   * @throws IllegalStateException if it does not
   */
  @Override
  public void renewLock(Object lockKey) {
    if (!obtain(lockKey).isHeldByCurrentThread()) {
      throw new IllegalStateException(
          "lock '" + prefix + lockKey + "' is not held by this thread, or was lost");
    }
  }

  /** As {@link #renewLock(Object)}: a lock keeps the time to live that it was taken with. */
  @Override
  public void renewLock(Object lockKey, Duration ttl) {
    renewLock(lockKey);
  }
}
