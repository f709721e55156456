package dev.palisade.kv.state.store;

import org.jspecify.annotations.Nullable;

/**
 * The content of the store is not what was written: bytes have changed, a row is missing, or rows
 * contradict each other. The state can no longer be trusted. The replica stops serving it, and
 * fetches it from the other nodes again.
 */
public final class StateDamagedException extends StoreException {
  private static final long serialVersionUID = 1L;

  /** The message describes the damage. */
  public StateDamagedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
