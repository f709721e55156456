package dev.palisade.client;

import org.jspecify.annotations.Nullable;

/**
 * A call failed. Either it was refused and never will be applied ({@link RefusedException}), or its
 * outcome is unknown ({@link UnknownOutcomeException}). A caller that handles these two types
 * handles every failure.
 *
 * <p>The exception of a blocking call has the stack trace of its caller. An exception in a future
 * has none, because the client's own thread creates it.
 */
public abstract sealed class PalisadeException extends RuntimeException
    permits RefusedException, UnknownOutcomeException {
  private static final long serialVersionUID = 1L;

  private boolean isWrongPort;

  PalisadeException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Does nothing: the stack of the client's own thread says nothing about the caller. */
  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }

  /**
   * Whether the same call may succeed later, and is safe to repeat: the store was busy or out of
   * reach, or a lock was taken. False for an {@link UnknownOutcomeException}, because only the
   * caller knows whether its write may be applied twice.
   */
  public final boolean isRetryable() {
    return Refusals.isTemporary(this)
        || (this instanceof FencedException fenced
            && fenced.reason() == FencedException.Reason.HELD);
  }

  /**
   * Whether an endpoint does not seem to be a node's client port, or has TLS on only one side, and
   * no node has answered. The message says which.
   */
  public final boolean isWrongPort() {
    return isWrongPort || (getCause() instanceof PalisadeException cause && cause.isWrongPort());
  }

  final PalisadeException atWrongPort(boolean isWrong) {
    isWrongPort = isWrong;
    return this;
  }

  final PalisadeException withStackOfCaller() {
    setStackTrace(new Throwable().getStackTrace());
    return this;
  }
}
