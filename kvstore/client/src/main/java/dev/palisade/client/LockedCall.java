package dev.palisade.client;

import org.jspecify.annotations.Nullable;

/**
 * Work with a result that runs under a lock; see {@link Locks#call}.
 *
 * @param <T> its result
 * @param <E> what it may throw
 */
@FunctionalInterface
public interface LockedCall<T extends @Nullable Object, E extends Exception> {
  /** Does the work, and gives the token of the handle to every write. */
  T call(LockHandle held) throws E;
}
