package dev.palisade.client;

/** The request is invalid. The message names the value, the reason, and what to do. */
public final class InvalidRequestException extends RefusedException {
  private static final long serialVersionUID = 1L;

  private final boolean isFutureRevision;

  InvalidRequestException(String message, boolean isFutureRevision) {
    super(message);
    this.isFutureRevision = isFutureRevision;
  }

  /** Whether a read names a revision that is higher than the newest. */
  public boolean isFutureRevision() {
    return isFutureRevision;
  }
}
