package dev.palisade.kv.state.store;

/** A {@link Scratch} has no room; there may be some once other reads have ended. */
public final class ScratchFullException extends StoreException {
  private static final long serialVersionUID = 1L;

  public ScratchFullException(String message) {
    super(message, null);
  }
}
