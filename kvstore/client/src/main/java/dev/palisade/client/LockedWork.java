package dev.palisade.client;

/**
 * Work that runs under a lock; see {@link Locks#run}.
 *
 * @param <E> what it may throw
 */
@FunctionalInterface
public interface LockedWork<E extends Exception> {
  /** Does the work, and gives the token of the handle to every write. */
  void run(LockHandle held) throws E;
}
