package dev.palisade.kv.state.store;

import org.jspecify.annotations.Nullable;

/**
 * A store failed, and its content after the last flush is unknown. The replica stops; no code may
 * catch this and continue.
 */
public class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The message names the path of the store and the failed operation. */
  public StoreException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
